package dev.synod.client;

import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a {@link Group}, which this replica holds while its task runs. The client signals the task
 * with an interrupt and {@link #onLost}. After a move, the shard stays held until the task has ended, so that
 * it can store its position. A loss is final, but the client still keeps others out until the task has
 * ended, for as long as its session exists.
 *
 * <p>All methods may be called on any thread.
 */
public final class Shard implements Location {
    private static final System.Logger LOG = System.getLogger("dev.synod.client");
    private static final Loss ENDED = new Loss(Loss.Kind.RELEASED, "its task has ended");

    private final String group;
    private final StreamHold hold;
    private final HoldResponse.Granted grant;
    /** Changes together with an interrupt, so that a task which has seen a move is not interrupted later. */
    private @Nullable Loss signal;
    private final Object signalLock = new Object();

    Shard(String group, StreamHold hold, HoldResponse.Granted grant) {
        this.group = group;
        this.hold = hold;
        this.grant = grant;
    }

    /** The namespace of its client. */
    String namespace() {
        return hold.namespace();
    }

    /** Returns the number of this shard, from 0. */
    public int number() {
        return grant.getShard();
    }

    /** Returns the name of the lock of this shard, for a fence in another process. */
    public String lock() {
        return grant.getLock();
    }

    /** Returns the fencing token, which is larger than those of all earlier owners. */
    public FencingToken fencingToken() {
        return new FencingToken(grant.getFencingToken());
    }

    /** Returns how long no other replica can get this shard; zero if it is lost or its task has ended. */
    public Duration guaranteedFor() {
        return Duration.ofNanos(hold.leftNanos());
    }

    /**
     * Returns how long no other replica can get the shard after it was lost, while its task still runs. The
     * client renews this time. It is zero before the loss, and when the shard is free.
     */
    public Duration stoppingFor() {
        return Duration.ofNanos(hold.stoppingNanos());
    }

    /** Returns whether the shard is still guaranteed, by the clock of this process; also during a move. */
    public boolean isHeld() {
        return hold.leftNanos() > 0;
    }

    /** Throws a {@link LockLostException} unless {@link #isHeld} is true. */
    public void ensureHeld() {
        if (!isHeld()) {
            throw new LockLostException(toString(), hold.lost.getNow(ENDED));
        }
    }

    /**
     * Returns whether the task was signalled because of a move, and the shard is still held. A thread that is
     * interrupted cannot call the cluster, so clear that with {@link Thread#interrupted} before a last write.
     */
    public boolean isMoving() {
        return lastSignal() != null && isHeld();
    }

    /**
     * Calls {@code listener} once, on a separate thread, if the shard is lost, if its task ends, or with
     * {@link Loss.Kind#MOVED} if it moves. A loss during a move only interrupts the task again.
     */
    public Shard onLost(Consumer<Loss> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        hold.onLost(listener);
        return this;
    }

    /**
     * Waits for the signal, and clears the interrupt that comes with it. Call this in a task whose work runs
     * on other threads.
     *
     * @return the reason, which has the kind {@link Loss.Kind#MOVED} for a move
     * @throws InterruptedException if something other than the client has interrupted the thread
     */
    public Loss awaitSignal() throws InterruptedException {
        synchronized (signalLock) {
            while (signal == null) {
                try {
                    signalLock.wait();
                } catch (InterruptedException interrupted) {
                    if (signal == null || !Thread.currentThread().equals(hold.worker)) {
                        throw interrupted;
                    }
                }
            }
            if (Thread.currentThread().equals(hold.worker)) {
                Thread.interrupted();
            }
            return signal;
        }
    }

    @Override
    public String toString() {
        return "the shard %s of the group %s".formatted(number(), group);
    }

    /**
     * Starts the task. Virtual threads are not preempted, so on them a few busy tasks would keep the others
     * from starting.
     */
    void start(Client client, ShardTask task) {
        var thread = new Thread(() -> perform(task), "synod-shard-%s-%s".formatted(group, number()));
        thread.setDaemon(true);
        hold.worker = thread;
        hold.onLost(why -> interrupt(thread, why));
        // A listener of the move may still block the queue of the hold.
        Futures.whenDone(hold.lost,
                (loss, never) -> client.callbacks().execute(() -> interrupt(thread, hold.lost.join())));
        try {
            thread.start();
        } catch (OutOfMemoryError noThread) {
            client.warn("%s has no thread; set maxShards, or allow more threads".formatted(this));
            hold.end(JobOutcome.JOB_OUTCOME_FAILED, StreamHold.textOf(noThread), false);
        }
    }

    private void interrupt(Thread thread, Loss why) {
        synchronized (signalLock) {
            if (signal == null || signal.kind() == Loss.Kind.MOVED && why.kind() != Loss.Kind.MOVED) {
                signal = why;
                thread.interrupt();
                signalLock.notifyAll();
            }
        }
    }

    private @Nullable Loss lastSignal() {
        synchronized (signalLock) {
            return signal;
        }
    }

    /** Returns whether requests may use this shard. */
    boolean isServing() {
        return !isMoving() && isHeld();
    }

    private void perform(ShardTask task) {
        if (!isHeld() || lastSignal() != null) {
            hold.end(JobOutcome.JOB_OUTCOME_NOT_STARTED);
            return;
        }
        try {
            task.run(this);
        } catch (Throwable thrown) { // a failed task never ends the replica
            if (!reportsSignal(thrown)) {
                fail(thrown);
                return;
            }
        }
        JobOutcome outcome = isHeld() ? JobOutcome.JOB_OUTCOME_SUCCEEDED : JobOutcome.JOB_OUTCOME_LOST;
        hold.giveNotice(ENDED); // a request or a thread may outlast the task
        hold.end(outcome);
    }

    private void fail(Throwable thrown) {
        JobOutcome outcome = isHeld() ? JobOutcome.JOB_OUTCOME_FAILED : JobOutcome.JOB_OUTCOME_LOST;
        try {
            LOG.log(Level.ERROR, "the task of %s ended with an exception".formatted(this), thrown);
        } finally {
            hold.signal(new Loss(Loss.Kind.RELEASED, "its task has failed")); // for work that it started
            hold.end(outcome, StreamHold.textOf(thrown), false);
        }
    }

    private boolean reportsSignal(Throwable thrown) {
        return (lastSignal() != null || !isHeld()) && TaskWrites.withCauses(thrown)
                .anyMatch(cause -> cause instanceof InterruptedException
                        || cause instanceof InterruptedIOException
                        || cause instanceof ClosedByInterruptException
                        || cause instanceof CancellationException || cause instanceof LockLostException);
    }
}
