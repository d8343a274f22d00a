package dev.synod.spring;

import dev.synod.client.Coordination;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Makes a shutdown wait for the work that holds locks, on whatever thread it runs.
 *
 * <ol>
 *   <li>When the context begins to close, no further job starts.
 *   <li>In the phase of Spring's schedulers, before any bean is destroyed, Spring waits for the work, at most
 *   for the {@link ShutdownTime}.
 *   <li>The executors are destroyed, and may wait for their tasks.
 *   <li>The client is closed. It signals the remaining work, and waits for it at most one TTL. Work that
 *   continues keeps its lock.
 * </ol>
 */
final class LockedWork implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(LockedWork.class);

    private final ConfigurableApplicationContext context;
    private final Set<Work> open = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Thread closer;
    private volatile boolean running;

    private record Work(String name, BooleanSupplier isOnCurrentThread, CompletableFuture<Void> ended) {}

    LockedWork(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Registers work. The result ends it, and may be run more than once. */
    Runnable begin(String name, BooleanSupplier isOnCurrentThread) {
        Work work = new Work(name, isOnCurrentThread, new CompletableFuture<>());
        open.add(work);
        return () -> {
            open.remove(work);
            work.ended.complete(null);
        };
    }

    /** The closing thread itself may still run a job, for example in a destroy method. */
    boolean isClosedByAnotherThread() {
        return closer != null && closer != Thread.currentThread();
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() != context) {
            return;
        }
        closer = Thread.currentThread();
        // Only now, so that the order in which beans are created stays the same.
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String client : beans.getBeanNamesForType(Coordination.class, false, false)) {
            Stream.of(Executor.class, TaskScheduler.class, SchedulingConfigurer.class)
                    .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                    .forEach(executor -> beans.registerDependentBean(client, executor));
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void start() {
        ShutdownTime.configure(context, getPhase());
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    /** Does not wait for the work of this thread, nor in a context that only pauses and keeps its locks. */
    @Override
    public void stop(Runnable done) {
        stop();
        List<Work> awaited = open.stream()
                .filter(work -> closer != null && !work.isOnCurrentThread.getAsBoolean()).toList();
        awaited.forEach(work -> LOG.info("the shutdown waits for {}", work.name));
        CompletableFuture.allOf(awaited.stream().map(Work::ended).toArray(CompletableFuture<?>[]::new))
                .thenRun(done);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return ExecutorConfigurationSupport.DEFAULT_PHASE;
    }
}
