package dev.synod.spring;

import dev.synod.client.LockHandle;
import dev.synod.shedlock.JobRun;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A job that returns a publisher. Spring calls such a method once, and subscribes at each tick. So each
 * subscription takes the lock, calls the method, and holds the lock until the publisher ends. A loss cancels
 * it. Spring presents a suspend function of Kotlin to interceptors as a publisher, too.
 */
final class ReactiveJob {
    /** A publisher does not report when it has stopped after a cancellation, so it gets this time. */
    private static final int STOP_SECONDS = 1;

    private final MethodInterceptor shedLock;
    private final ProxyMethodInvocation invocation;
    private final ReactiveAdapter adapter;

    ReactiveJob(MethodInterceptor shedLock, ProxyMethodInvocation invocation) {
        this.shedLock = shedLock;
        this.invocation = invocation;
        Class<?> type = new MethodParameter(invocation.getMethod(), -1).getParameterType();
        if (KotlinDetector.isSuspendingFunction(invocation.getMethod())) {
            type = type.getName().equals("kotlinx.coroutines.flow.Flow") ? Flux.class : Mono.class;
        }
        adapter = Objects.requireNonNull(ReactiveAdapterRegistry.getSharedInstance().getAdapter(type));
    }

    /** Returns what the caller of the method gets. It is empty if the job is not due. */
    Object result() {
        Flux<Object> runs = Flux.from((Publisher<Object>) this::run)
                .subscribeOn(Schedulers.boundedElastic(), false);
        // Otherwise the adapter would cancel the job after its only value.
        return adapter.fromPublisher(adapter.isMultiValue() ? runs : runs.singleOrEmpty());
    }

    /** Subscribes inside the call of ShedLock, so that steps on this thread find the current lock. */
    private void run(Subscriber<? super Object> subscriber) {
        AtomicBoolean subscribed = new AtomicBoolean();
        Flux<Object> otherwise = Flux.empty();
        try {
            shedLock.invoke(new JobCall(invocation.invocableClone(), call -> {
                JobRun run = JobRun.current().orElseThrow();
                Flux<Object> work = locked(Flux.defer(() -> workOf(call)), run);
                subscribed.set(true);
                try {
                    work.subscribe(subscriber);
                } catch (RuntimeException | Error fatal) { // Reactor throws these, and never ends the work
                    run.lock().revoke("its job failed");
                    throw fatal;
                }
                return null;
            }));
        } catch (Throwable failure) {
            if (subscribed.get()) {
                throw Exceptions.propagate(failure);
            }
            otherwise = Flux.error(failure);
        }
        if (!subscribed.get()) {
            otherwise.subscribe(subscriber);
        }
    }

    private Publisher<Object> workOf(MethodInvocation call) {
        try {
            // Aspects look for the call on the current thread.
            return adapter.toPublisher(ExposeInvocationInterceptor.INSTANCE.invoke(call));
        } catch (Throwable failure) {
            return Flux.error(failure);
        }
    }

    /** The result ends after the release, so that a subscriber that repeats the job finds the lock free. */
    private static Flux<Object> locked(Flux<Object> work, JobRun run) {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        run.holdUntil(stopped);
        LockHandle lock = run.lock();
        Runnable cancelled = () -> {
            lock.revoke("its job was cancelled");
            stopped.completeOnTimeout(true, STOP_SECONDS, TimeUnit.SECONDS);
        };
        Mono<Object> released = Mono.create(sink -> run.ended().thenRun(sink::success));
        return work.takeUntilOther(Mono.create(sink -> lock.onLost(sink::success)))
                .doOnError(stopped::completeExceptionally) // not earlier: its signal would hide the error
                .concatWith(Mono.fromRunnable(lock::ensureHeld))
                .doOnComplete(() -> stopped.complete(true))
                .doOnError(failure -> cancelled.run()).doOnCancel(cancelled)
                .onErrorResume(failure -> released.then(Mono.error(failure))).concatWith(released);
    }
}
