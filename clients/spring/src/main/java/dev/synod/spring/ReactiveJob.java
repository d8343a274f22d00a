package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.LockLostException;
import dev.synod.client.Session;
import dev.synod.shedlock.JobRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import net.javacrumbs.shedlock.core.ClockProvider;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.Exceptions;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A job that returns a publisher. Spring calls such a method once, and subscribes at each tick. So each
 * subscription takes the lock, calls the method, and holds the lock until the publisher ends. Spring presents
 * a suspend function of Kotlin to interceptors as a publisher, too.
 *
 * <p>A cancelled publisher never reports its end, although a step that blocks may continue for any time. So
 * the publisher is cancelled only if the lock cannot be kept. Any other signal reaches only the handle.
 */
final class ReactiveJob {
    /** The time that a cancelled publisher gets, in case its session recovers and still has the lock. */
    private static final int STOP_SECONDS = 1;
    /** Less than the margin by which the client shortens each guarantee. */
    private static final Duration POLL = Duration.ofMillis(40);

    private final MethodInterceptor shedLock;
    private final ProxyMethodInvocation invocation;
    private final BiPredicate<JobRun, Instant> starts;
    private final Coordination client;
    private final ReactiveAdapter adapter;

    /** @param starts whether a run starts that has asked for its lock at the given time */
    ReactiveJob(MethodInterceptor shedLock, ProxyMethodInvocation invocation,
            BiPredicate<JobRun, Instant> starts, Coordination client) {
        this.shedLock = shedLock;
        this.invocation = invocation;
        this.starts = starts;
        this.client = client;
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
        Instant asked = ClockProvider.now();
        try {
            shedLock.invoke(new JobCall(invocation.invocableClone(), call -> {
                JobRun run = JobRun.current().orElseThrow();
                if (starts.test(run, asked)) {
                    subscribed.set(true);
                    subscribe(Flux.defer(() -> workOf(call)), run, subscriber);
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

    /** The subscriber gets the end after the release, so that it can repeat the job at once. */
    private void subscribe(Flux<Object> work, JobRun run, Subscriber<? super Object> subscriber) {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        run.holdUntil(stopped);
        Mono<Object> released = Mono.create(sink -> run.ended().thenRun(sink::success));
        CompletableFuture<Object> loss = new CompletableFuture<>();
        Flux<Object> locked = work.concatWith(Mono.fromRunnable(run::ensureComplete))
                .doOnError(stopped::completeExceptionally).doOnComplete(() -> stopped.complete(true))
                .takeUntilOther(whenGone(run.lock()).doOnNext(lost -> {
                    loss.completeExceptionally(lost);
                    stopped.completeOnTimeout(true, STOP_SECONDS, TimeUnit.SECONDS);
                }))
                .concatWith(Mono.defer(() -> loss.isDone() ? Mono.fromFuture(loss) : Mono.empty()))
                .onErrorResume(failure -> released.then(Mono.error(failure))).concatWith(released);
        try {
            Flux.create(sink -> {
                if (sink.isCancelled()) {
                    stopped.complete(true);
                } else {
                    locked.contextWrite(sink.contextView()).subscribe(new Relay(sink, run.lock()));
                }
            }).subscribe(subscriber);
        } catch (RuntimeException | Error fatal) { // Reactor throws these, and never ends the work
            stopped.completeExceptionally(fatal);
            throw fatal;
        }
    }

    /** A handle signals only once, so a loss after another signal must be polled for. */
    private Mono<LockLostException> whenGone(LockHandle lock) {
        Session session = client.session();
        return Mono.create(sink -> lock.onLost(sink::success)).thenMany(Flux.interval(Duration.ZERO, POLL))
                .flatMap(poll -> Mono.justOrEmpty(lossOf(lock))).filter(lost -> isGone(lost, session))
                .next();
    }

    private static Optional<LockLostException> lossOf(LockHandle lock) {
        try {
            lock.ensureHeld();
            return Optional.empty();
        } catch (LockLostException lost) {
            return Optional.of(lost);
        }
    }

    private boolean isGone(LockLostException lost, Session session) {
        return switch (lost.loss().kind()) {
            case RELEASED -> false;
            // A closed client keeps its session and the lock. A session that was closed by force is replaced.
            case SESSION_CLOSED -> client.session() != session;
            default -> true;
        };
    }

    /** Passes the work on to its subscriber. If that cancels, the work gets its signal and continues. */
    private static final class Relay extends BaseSubscriber<Object> {
        private final FluxSink<Object> sink;
        private final LockHandle lock;

        Relay(FluxSink<Object> sink, LockHandle lock) {
            this.sink = sink;
            this.lock = lock;
        }

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            sink.onCancel(() -> {
                lock.signal("its job was cancelled");
                // The remaining steps may block, which the thread that cancels does not expect.
                Daemons.named("synod-job-cancelled").execute(this::requestUnbounded);
            });
            sink.onRequest(this::request);
        }

        @Override
        protected void hookOnNext(Object value) {
            sink.next(value);
        }

        @Override
        protected void hookOnComplete() {
            sink.complete();
        }

        @Override
        protected void hookOnError(Throwable failure) {
            if (!sink.isCancelled() || !(failure instanceof LockLostException)) {
                sink.error(failure); // after a cancellation, Reactor logs it
            }
        }
    }
}
