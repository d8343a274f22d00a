package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.shedlock.JobRun;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;
import net.javacrumbs.shedlock.core.ClockProvider;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AbstractPointcutAdvisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.PriorityOrdered;

/**
 * Wraps the interceptor of ShedLock, which unlocks when a method returns. With this one, the lock lasts as
 * long as the work that the method returns, each tick runs once, a job that fails gets its signal, and a job
 * that ends after its signal fails. Jobs of other providers are left to ShedLock.
 */
final class JobInterceptor implements MethodInterceptor {
    private final MethodInterceptor shedLock;
    private final ConfigurableBeanFactory beans;
    private final Map<JobMethod, Ticks> ticks = new ConcurrentHashMap<>();

    private JobInterceptor(MethodInterceptor shedLock, ConfigurableBeanFactory beans) {
        this.shedLock = shedLock;
        this.beans = beans;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        JobMethod job =
                new JobMethod(Objects.requireNonNull(invocation.getThis()).getClass(),
                        invocation.getMethod());
        BiPredicate<JobRun, Instant> starts = Ticks.isTick(job) ? ticksOf(job)::claim : (run, asked) -> true;
        if (job.isReactive() && job.isLockedBySynod(beans)) {
            return new ReactiveJob(shedLock, (ProxyMethodInvocation) invocation, starts,
                    beans.getBean(Coordination.class)).result();
        }
        Optional<JobRun> outer = JobRun.current();
        Instant asked = ClockProvider.now();
        return shedLock.invoke(new JobCall(invocation, call -> {
            Optional<JobRun> run = JobRun.current();
            if (run.equals(outer)) { // with another provider, or if this thread already has the lock
                return call.proceed();
            }
            return starts.test(run.orElseThrow(), asked) ? run(call, run.orElseThrow()) : null;
        }));
    }

    private Ticks ticksOf(JobMethod job) {
        return ticks.computeIfAbsent(job, key -> new Ticks(key, new EmbeddedValueResolver(beans)));
    }

    private static @Nullable Object run(MethodInvocation call, JobRun run) throws Throwable {
        Object result;
        try {
            result = call.proceed();
        } catch (Throwable failure) {
            run.lock().signal("its job failed");
            throw failure;
        }
        CompletionStage<?> work;
        if (result instanceof CompletionStage<?> stage) {
            work = stage;
        } else if (result instanceof Future<?> future) {
            work = CompletableFuture.supplyAsync(() -> await(future), Daemons.named("synod-job-future"));
        } else {
            run.ensureComplete();
            return result;
        }
        CompletableFuture<?> released = afterRelease(work, run);
        return call.getMethod().getReturnType().isInstance(released) ? released : result;
    }

    /** Cancelling a future does not stop its work. So that is only a signal, and the lock stays. */
    private static CompletableFuture<?> afterRelease(CompletionStage<?> work, JobRun run) {
        CompletionStage<?> complete = work.thenApply(value -> {
            run.ensureComplete();
            return value;
        });
        run.holdUntil(complete);
        CompletableFuture<?> result = run.ended().thenCompose(nothing -> complete).toCompletableFuture();
        result.whenComplete((value, failure) -> run.lock().signal("its job was cancelled"));
        return result;
    }

    private static @Nullable Object await(Future<?> work) {
        try {
            return work.get();
        } catch (ExecutionException failure) {
            throw new CompletionException(failure.getCause());
        } catch (InterruptedException never) { // no other code knows this thread
            throw new CompletionException(never);
        }
    }

    /** Replaces the advisor of ShedLock. It has priority, because advisors are created very early. */
    static final class Installer implements BeanPostProcessor, PriorityOrdered {
        private static final String ADVISOR =
                "net.javacrumbs.shedlock.spring.aop.MethodProxyScheduledLockAdvisor";

        private final ConfigurableBeanFactory beans;
        private volatile boolean installed;

        Installer(ConfigurableBeanFactory beans) {
            this.beans = beans;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof AbstractPointcutAdvisor advisor
                    && bean.getClass().getName().equals(ADVISOR)) {
                var wrapped = new DefaultPointcutAdvisor(advisor.getPointcut(),
                        new JobInterceptor((MethodInterceptor) advisor.getAdvice(), beans));
                wrapped.setOrder(advisor.getOrder());
                installed = true;
                return wrapped;
            }
            return bean;
        }

        /** Returns false if ShedLock intercepts the scheduler instead of the methods. */
        boolean isInstalled() {
            return installed;
        }

        @Override
        public int getOrder() {
            return LOWEST_PRECEDENCE;
        }
    }
}
