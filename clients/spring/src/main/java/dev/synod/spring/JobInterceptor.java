package dev.synod.spring;

import dev.synod.shedlock.JobRun;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AbstractPointcutAdvisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/**
 * Wraps the interceptor of ShedLock, which unlocks when a method returns. With this one, the lock lasts as
 * long as the work that the method returns, and a job that fails gets its signal. Jobs of other providers are
 * left to ShedLock.
 */
final class JobInterceptor implements MethodInterceptor {
    private final MethodInterceptor shedLock;
    private final BeanFactory beans;

    private JobInterceptor(MethodInterceptor shedLock, BeanFactory beans) {
        this.shedLock = shedLock;
        this.beans = beans;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        JobMethod job =
                new JobMethod(Objects.requireNonNull(invocation.getThis()).getClass(),
                        invocation.getMethod());
        if (job.isReactive() && job.isLockedBySynod(beans)) {
            return new ReactiveJob(shedLock, (ProxyMethodInvocation) invocation).result();
        }
        Optional<JobRun> outer = JobRun.current();
        return shedLock.invoke(new JobCall(invocation, call -> {
            Optional<JobRun> run = JobRun.current();
            // There is no new run with another provider, or if this thread already has the lock.
            return run.equals(outer) ? call.proceed() : run(call, run.orElseThrow());
        }));
    }

    private static @Nullable Object run(MethodInvocation call, JobRun run) throws Throwable {
        Object result;
        try {
            result = call.proceed();
        } catch (Throwable failure) {
            run.lock().revoke("its job failed");
            throw failure;
        }
        if (result instanceof CompletionStage<?> work) {
            run.holdUntil(work);
            if (call.getMethod().getReturnType().isAssignableFrom(CompletableFuture.class)) {
                return afterRelease(work, run);
            }
        } else if (result instanceof Future<?> work) {
            run.holdUntil(CompletableFuture.runAsync(() -> await(work),
                    work.isDone() ? Runnable::run : Daemons.named("synod-job-future")));
        }
        return result;
    }

    /** Cancelling a future does not stop its work. So that is only a signal, and the lock stays. */
    private static CompletableFuture<?> afterRelease(CompletionStage<?> work, JobRun run) {
        CompletableFuture<?> result = run.ended().thenCompose(nothing -> work).toCompletableFuture();
        result.whenComplete((value, failure) -> run.lock().revoke("its job was cancelled"));
        return result;
    }

    private static void await(Future<?> work) {
        try {
            work.get();
        } catch (ExecutionException | InterruptedException failure) {
            throw new CompletionException(failure);
        }
    }

    /** Replaces the advisor of ShedLock. It has priority, because advisors are created very early. */
    static final class Installer implements BeanPostProcessor, PriorityOrdered {
        private static final String ADVISOR =
                "net.javacrumbs.shedlock.spring.aop.MethodProxyScheduledLockAdvisor";

        private final BeanFactory beans;
        private volatile boolean installed;

        Installer(BeanFactory beans) {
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
