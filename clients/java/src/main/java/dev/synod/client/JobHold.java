package dev.synod.client;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request for a run. It is asked for, granted, dropped and ended, in this order. */
final class JobHold {
    final HoldRequest.Hold request;
    /** Completed when the sidecar was asked, or never will be. */
    final CompletableFuture<Void> asked = new CompletableFuture<>();
    final CompletableFuture<Run> granted = new CompletableFuture<>();
    final CompletableFuture<Loss> lost = new CompletableFuture<>();
    /** The last answer of the sidecar: empty if it has confirmed the drop. */
    final CompletableFuture<Optional<CoordinationException>> ended = new CompletableFuture<>();
    /** Completed when the hold is both dropped and ended. */
    final CompletableFuture<Void> removed = new CompletableFuture<>();
    /** The thread that works in the run, which must not wait for its end. */
    volatile @Nullable Thread worker;

    // On the loop:
    long id;
    HoldResponse.@Nullable Granted grant;
    boolean dropped;

    private final Client client;
    private final Callbacks.Queue listeners;
    private final AtomicReference<JobOutcome> outcome =
            new AtomicReference<>(JobOutcome.JOB_OUTCOME_RUNNING);
    private volatile @Nullable JobStream stream;

    JobHold(Client client, HoldRequest.Hold request) {
        this.client = client;
        this.request = request;
        listeners = client.callbacks().newQueue();
    }

    String name() {
        return request.getJob().getName();
    }

    /** Call on the loop. */
    void enter(JobStream entered) {
        stream = entered;
        entered.add(this);
    }

    /** Whether the application has got the run. */
    boolean isGranted() {
        return granted.isDone() && !granted.isCompletedExceptionally();
    }

    boolean isRunning() {
        return isGranted() && outcome.get() == JobOutcome.JOB_OUTCOME_RUNNING;
    }

    /** Whether the drop has to wait for the current thread. */
    boolean isInside() {
        return listeners.isCurrent() || isRunning() && Thread.currentThread().equals(worker);
    }

    /** Returns what a drop reports. Work that has outlasted its signal by one TTL is lost. */
    JobOutcome outcome() {
        return !isGranted()
                ? JobOutcome.JOB_OUTCOME_NOT_STARTED
                : isRunning() ? JobOutcome.JOB_OUTCOME_LOST : outcome.get();
    }

    /** Returns the remaining guarantee of the run, and notices if it has ended. */
    long leftNanos() {
        JobStream own = stream;
        if (own == null || !isRunning()) {
            return 0;
        }
        long leftNanos = own.leftNanos();
        if (leftNanos <= 0) {
            signal(Loss.GUARANTEE_ENDED);
        }
        return lost.isDone() ? 0 : leftNanos;
    }

    synchronized void onLost(Consumer<Loss> listener) {
        Futures.whenDone(lost, (loss, never) -> listeners.add(() -> listener.accept(lost.join())));
    }

    /** Notifies the work, which then keeps the lock for at most one TTL. */
    synchronized void signal(Loss loss) {
        JobStream own = stream;
        if (own != null && isRunning() && lost.complete(loss)) {
            Future<?> overdue = client.loop().schedule(this::drop, own.ttlNanos);
            Futures.whenDone(removed, (nothing, never) -> overdue.cancel(false));
        }
    }

    /** Drops the hold when its listeners have returned. Only the first outcome counts. */
    synchronized void end(JobOutcome reported) {
        if (!outcome.compareAndSet(JobOutcome.JOB_OUTCOME_RUNNING, reported)) {
            return;
        }
        if (lost.isDone() && !listeners.isCurrent()) {
            listeners.add(() -> client.loop().execute(this::drop));
        } else {
            client.loop().execute(this::drop);
        }
    }

    /** Handles the last answer, or the end of the stream. Call on the loop. */
    void fail(CoordinationException why, Loss loss) {
        granted.completeExceptionally(why);
        signal(loss);
        ended.complete(Optional.of(why));
        asked.complete(null);
    }

    /** Waits for the last answer. An interrupt does not end this short wait, because it saves the outcome. */
    Optional<CoordinationException> awaitEnded() {
        return ended.copy().orTimeout(client.callNanos(), TimeUnit.NANOSECONDS)
                .exceptionally(late -> Optional
                        .of(Failures.of(Status.DEADLINE_EXCEEDED.asRuntimeException(), "Hold", false)))
                .join();
    }

    private void drop() {
        JobStream own = stream;
        if (own != null) {
            own.drop(this);
        }
    }
}
