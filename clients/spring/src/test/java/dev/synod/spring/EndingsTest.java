package dev.synod.spring;

import static dev.synod.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.client.Coordination;
import dev.synod.shedlock.SynodLockProvider;
import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.time.Duration;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Each way to end a hold, against each kind of work that ignores its signal for three TTLs. */
@SynodTest
@Tag("slow")
final class EndingsTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    /** The name of the lock and of the election. */
    private static final String NAME = "shedlock/job";

    private final Applications applications = new Applications();
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Object> signal = new CompletableFuture<>();
    private final CompletableFuture<String> end = new CompletableFuture<>();
    private final CompletableFuture<Context> role = new CompletableFuture<>();

    enum Work {
        METHOD,
        STAGE,
        FUTURE,
        PUBLISHER,
        REGISTRY_LOCK,
        GRANTED_LISTENER,
        REVOKED_LISTENER;

        boolean leads() {
            return this == GRANTED_LISTENER || this == REVOKED_LISTENER;
        }
    }

    enum Ending {
        SHUTDOWN,
        CLOSE_OF_CLIENT,
        CANCEL,
        YIELD;

        EnumSet<Work> kinds() {
            return switch (this) {
                case SHUTDOWN, CLOSE_OF_CLIENT -> EnumSet.allOf(Work.class);
                case CANCEL -> EnumSet.range(Work.STAGE, Work.PUBLISHER);
                case YIELD -> EnumSet.of(Work.GRANTED_LISTENER, Work.REVOKED_LISTENER);
            };
        }
    }

    static class Jobs {
        @SchedulerLock(name = "job")
        public void method(Runnable body) {
            body.run();
        }

        @SchedulerLock(name = "job")
        public Future<String> future(Supplier<Future<String>> body) {
            return body.get();
        }

        @SchedulerLock(name = "job")
        public Mono<String> publisher(Supplier<Mono<String>> body) {
            return body.get();
        }
    }

    static Stream<Arguments> table() {
        return Stream.of(Ending.values())
                .flatMap(ending -> ending.kinds().stream().map(work -> Arguments.of(ending, work)));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("table")
    void workKeepsItsHoldUntilItEnds(Ending ending, Work work, TestCluster cluster) throws Exception {
        Coordination other = applications.connect(cluster);
        ConfigurableApplicationContext application = applications
                .at(cluster.member(0).endpoint(), Jobs.class, LifecycleAutoConfiguration.class)
                .listeners(event -> listen(work, event))
                .run("--synod.ttl=" + TTL, "--synod.leader.roles=" + (work.leads() ? NAME : ""),
                        "--spring.lifecycle.timeout-per-shutdown-phase=100ms");
        try {
            Future<?> result = begin(work, application);
            assertThat(started).succeedsWithin(PATIENCE);
            Future<?> next = waitElsewhere(work, other);

            Future<?> ended = inBackground(() -> end(ending, application, result));

            assertThat(signal).as("the signal").succeedsWithin(PATIENCE);
            assertThat(next).as("the next holder").failsWithin(TTL.multipliedBy(3)).withThrowableThat()
                    .isInstanceOf(TimeoutException.class);
            assertThat(ended).as("the call that ends the hold").succeedsWithin(PATIENCE);
            end.complete("done");
            assertThat(next).as("the next holder").succeedsWithin(PATIENCE);
        } finally {
            end.complete("done");
            other.forceClose();
            application.close();
        }
    }

    private Future<?> begin(Work work, ConfigurableApplicationContext application) {
        Jobs jobs = application.getBean(Jobs.class);
        return switch (work) {
            case METHOD -> inBackground(() -> jobs.method(this::ignoreInterrupt));
            case STAGE -> jobs.future(() -> listening(end));
            case FUTURE -> jobs.future(() -> {
                FutureTask<String> task = new FutureTask<>(this::block);
                Thread.startVirtualThread(task);
                return listening(task);
            });
            case PUBLISHER -> jobs.publisher(
                    () -> listening(Mono.fromCallable(this::block).subscribeOn(Schedulers.boundedElastic())))
                    .toFuture();
            case REGISTRY_LOCK -> inBackground(() -> {
                Lock lock = application.getBean(SynodLockRegistry.class).obtain(NAME);
                lock.lock();
                try {
                    ignoreInterrupt();
                } finally {
                    lock.unlock();
                }
            });
            case GRANTED_LISTENER, REVOKED_LISTENER -> role;
        };
    }

    private void listen(Work work, ApplicationEvent event) {
        if (event instanceof OnGrantedEvent granted && role.complete(granted.getContext())) {
            if (work == Work.GRANTED_LISTENER) {
                ignoreInterrupt();
            }
            started.complete(null);
        } else if (event instanceof OnRevokedEvent && work == Work.REVOKED_LISTENER) {
            signal.complete(event);
            end.join();
        }
    }

    private void end(Ending ending, ConfigurableApplicationContext application, Future<?> result) {
        switch (ending) {
            case SHUTDOWN -> application.close();
            case CLOSE_OF_CLIENT -> application.getBean(Coordination.class).close();
            case CANCEL -> result.cancel(true);
            case YIELD -> role.join().yield();
        }
    }

    private void ignoreInterrupt() {
        started.complete(null);
        Applications.awaitInterrupt();
        signal.complete("interrupt");
        end.join();
    }

    private String block() {
        return end.join();
    }

    private <T> T listening(T result) {
        SynodLockProvider.currentLock().onLost(signal::complete);
        started.complete(null);
        return result;
    }

    private static Future<?> waitElsewhere(Work work, Coordination other) {
        FutureTask<?> task = new FutureTask<>(() -> work.leads()
                ? other.election(NAME).candidate("other").start().await(PATIENCE.multipliedBy(3))
                        .orElseThrow()
                : other.lock(NAME).acquire());
        Thread.startVirtualThread(task);
        return task;
    }

    private static Future<?> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, Thread::startVirtualThread);
    }
}
