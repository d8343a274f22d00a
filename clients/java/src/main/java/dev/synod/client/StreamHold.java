package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobSpec;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One hold of a {@link HoldStream}: a run, a place in a group, a shard, or a registration. It is asked for,
 * granted, dropped and ended, in this order. A registration gets reports instead of a grant.
 */
final class StreamHold {
    private static final int ERROR_LENGTH_MAX = 200;

    final HoldRequest.Hold request;
    /** Completed when the sidecar was asked, or never will be. */
    final CompletableFuture<Void> asked = new CompletableFuture<>();
    final CompletableFuture<HoldResponse.Granted> granted = new CompletableFuture<>();
    final CompletableFuture<Loss> lost = new CompletableFuture<>();
    /** The last answer of the sidecar: empty if it has confirmed the drop. */
    final CompletableFuture<Optional<CoordinationException>> ended = new CompletableFuture<>();
    /** Completed when the hold is both dropped and ended. */
    final CompletableFuture<Void> removed = new CompletableFuture<>();
    /** Completed when the work has ended and its listeners have returned, or the client has used force. */
    final CompletableFuture<Void> workEnded = new CompletableFuture<>();
    /** The thread that works under the hold, which must not wait for its end. */
    volatile @Nullable Thread worker;

    // On the loop:
    long id;
    /** The session in which the sidecar was asked. */
    HoldResponse.@Nullable Opened session;
    HoldResponse.@Nullable Granted grant;
    boolean dropped;
    /** How long the work may take after its signal before it counts as stuck, if that is more than a TTL. */
    long patienceNanos;
    /** Of a registration: the latest state that was not passed on yet, and its receiver. */
    HoldResponse.@Nullable Registered state;
    Consumer<HoldResponse.Registered> onState = ignored -> {};
    /** Of a registration: the latest value that was not sent yet. */
    HoldRequest.Set.@Nullable Builder unsent;

    private final Client client;
    private final Callbacks.Queue listeners;
    private final AtomicReference<JobOutcome> outcome =
            new AtomicReference<>(JobOutcome.JOB_OUTCOME_RUNNING);
    private volatile @Nullable HoldStream stream;
    private volatile String error = "";
    private volatile boolean graceful;
    /** Null until a run or a shard is granted. */
    private volatile @Nullable Work work;
    // Guarded by this:
    private final List<Consumer<Loss>> waitingListeners = new ArrayList<>();
    /** The first loss or move, which the listeners get. */
    private @Nullable Loss notice;

    StreamHold(Client client, HoldRequest.Hold request) {
        this.client = client;
        this.request = request;
        listeners = client.callbacks().newQueue();
    }

    /** The namespace of its client. */
    String namespace() {
        return client.namespace();
    }

    String name() {
        return request.getJob().getName();
    }

    boolean isRun() {
        return request.hasJob();
    }

    boolean isKey() {
        return request.hasRegistration();
    }

    /** Call on the loop. */
    void enter(HoldStream entered) {
        stream = entered;
        entered.add(this);
    }

    /** Changes the value of a registration. Call on the loop. */
    void set(HoldRequest.Set.Builder value) {
        unsent = value;
        HoldStream own = stream;
        if (own != null) {
            own.sendValue(this);
        }
    }

    /** Gives the grant to the application. Call on the loop. */
    void handOut(HoldResponse.Granted given) {
        HoldStream own = stream;
        if (own != null && session != null && (isRun() || request.hasShardOf())) {
            work = new Work(client, session.getSessionId(), Math.max(own.ttlNanos, patienceNanos),
                    isRun() ? Work.Kind.RUN : Work.Kind.LOCK, isRun() ? name() : given.getLock(),
                    given.getFencingToken());
        }
        granted.complete(given);
    }

    boolean hasWork() {
        return work != null && isGranted() && !workEnded.isDone();
    }

    /** Notes that the lock no longer blocks others, although the work may still run. */
    void noteFreed() {
        Work own = work;
        if (own != null) {
            own.noteFreed();
        }
    }

    void endWork() {
        Work own = work;
        if (own != null) {
            own.end();
        }
        workEnded.complete(null);
    }

    /** Whether the application has got the hold. */
    boolean isGranted() {
        return granted.isDone() && !granted.isCompletedExceptionally();
    }

    boolean isRunning() {
        return isGranted() && outcome.get() == JobOutcome.JOB_OUTCOME_RUNNING;
    }

    /** Whether the work has failed while the hold was valid. */
    boolean hasFailed() {
        return outcome.get() == JobOutcome.JOB_OUTCOME_FAILED;
    }

    /** Whether the drop has to wait for the current thread. */
    boolean isInside() {
        return listeners.isCurrent() || isRunning() && Thread.currentThread().equals(worker);
    }

    /** Whether the work has called {@code System.exit}, and so will never return. */
    boolean isExiting() {
        Thread thread = worker;
        return thread != null && Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }

    /** Ends work that will never return. Work that it has started gets the signal first. */
    void endByExit() {
        String why = "the task has called System.exit";
        signal(new Loss(Loss.Kind.RELEASED, why));
        end(JobOutcome.JOB_OUTCOME_FAILED, why, false);
    }

    /** Returns what a drop reports. */
    HoldRequest.Drop report() {
        if (isKey()) {
            return HoldRequest.Drop.newBuilder().setId(id).build();
        }
        JobOutcome how = isGranted() ? outcome.get() : JobOutcome.JOB_OUTCOME_NOT_STARTED;
        return HoldRequest.Drop.newBuilder().setId(id).setOutcome(how).setError(error)
                .setGraceful(graceful && how == JobOutcome.JOB_OUTCOME_LOST).build();
    }

    static long finishNanos(JobSpec spec) {
        return Times.nanos(spec.getFinishWithin());
    }

    /**
     * Signals the work when its time to finish has passed, because its job or client is closed.
     *
     * @return completed when the outcome is stored, or the work has got that signal
     */
    CompletableFuture<Void> finish(Loss loss) {
        var over = new CompletableFuture<Void>();
        Runnable interrupt = () -> {
            interrupt(loss);
            over.complete(null);
        };
        long nanos = finishNanos(request.getJob());
        if (nanos == 0 || removed.isDone()) {
            interrupt.run();
        } else {
            Future<?> late = client.loop().schedule(interrupt, nanos);
            Futures.whenDone(removed, (nothing, never) -> {
                late.cancel(false);
                over.complete(null);
            });
        }
        return over;
    }

    /** Signals the work at once, because its job or client is closed. */
    synchronized void interrupt(Loss loss) {
        graceful |= isRunning() && !lost.isDone();
        signal(loss);
    }

    /** Handles a stop from the sidecar. Call on the loop. */
    void stop(HoldResponse.Stop stop) {
        String why = stop.getMessage();
        boolean isDenied = stop.getReason().equals("PERMISSION_DENIED");
        if (granted.completeExceptionally(new CoordinationException(Status.Code.ABORTED,
                ErrorReason.ERROR_REASON_CLAIM_LOST, why))) {
            end(JobOutcome.JOB_OUTCOME_NOT_STARTED);
        } else if (!isRun()) {
            // The hold stays valid until its work has ended.
            notifyListeners(new Loss(isDenied ? Loss.Kind.PERMISSION_DENIED : Loss.Kind.MOVED, why));
        } else {
            signal(new Loss(isDenied ? Loss.Kind.PERMISSION_DENIED : Loss.Kind.RELEASED, why));
        }
    }

    /** See {@link Run#stoppingFor}. */
    long stoppingNanos() {
        HoldStream own = stream;
        Work running = work;
        return own == null || running == null || running.isFreed() || !isRunning() || !lost.isDone()
                ? 0
                : Math.max(0, own.leftNanos());
    }

    /** As {@link #end(JobOutcome)}, with the details of {@link HoldRequest.Drop}. */
    synchronized void end(JobOutcome reported, String why, boolean isGraceful) {
        if (outcome.get() == JobOutcome.JOB_OUTCOME_RUNNING) {
            error = why.substring(0, Math.min(why.length(), ERROR_LENGTH_MAX));
            graceful |= isGraceful;
            end(reported);
        }
    }

    /** Returns the remaining guarantee of the hold, and notices if it has ended. */
    long leftNanos() {
        HoldStream own = stream;
        if (own == null || !isRunning()) {
            return 0;
        }
        long leftNanos = own.leftNanos();
        if (leftNanos <= 0) {
            signal(Loss.GUARANTEE_ENDED);
        }
        return lost.isDone() ? 0 : Math.max(0, leftNanos);
    }

    /** Adds a listener for the first loss or move. Listeners are called in the order of these calls. */
    synchronized void onLost(Consumer<Loss> listener) {
        Loss why = notice;
        if (why == null) {
            waitingListeners.add(listener);
        } else {
            listeners.add(() -> listener.accept(why));
        }
    }

    private synchronized void notifyListeners(Loss why) {
        if (isRunning()) {
            giveNotice(why);
        }
    }

    /** Calls the listeners, unless they have been called. It does not end the hold, or count as a loss. */
    synchronized void giveNotice(Loss why) {
        if (notice == null) {
            notice = why;
            waitingListeners.forEach(this::onLost);
            waitingListeners.clear();
            Work running = work;
            if (running != null) {
                running.signal();
            }
        }
    }

    /** Notifies the work, which keeps the lock until it ends. */
    synchronized void signal(Loss loss) {
        if (isRunning() && lost.complete(loss)) {
            notifyListeners(loss);
        }
    }

    /** Drops the hold when its listeners have returned. Only the first outcome counts. */
    synchronized void end(JobOutcome reported) {
        if (!outcome.compareAndSet(JobOutcome.JOB_OUTCOME_RUNNING, reported)) {
            return;
        }
        if (notice != null && !listeners.isCurrent()) {
            listeners.add(() -> client.loop().execute(this::drop));
        } else {
            client.loop().execute(this::drop);
        }
    }

    /** Drops a hold under which no work runs, so that no grant is handed out any more. Call on the loop. */
    void withdraw() {
        outcome.compareAndSet(JobOutcome.JOB_OUTCOME_RUNNING, JobOutcome.JOB_OUTCOME_NOT_STARTED);
        drop();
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

    /** Returns the error for the outcome FAILED. */
    static String textOf(Throwable thrown) {
        try {
            return String.valueOf(thrown.toString());
        } catch (RuntimeException inMessage) {
            return thrown.getClass().getName();
        }
    }

    private void drop() {
        HoldStream own = stream;
        if (own != null) {
            own.drop(this);
        }
    }
}
