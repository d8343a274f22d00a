package dev.synod.claim;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The wait for a set of locks. All methods run on the event loop of the session.
 *
 * <ol>
 *   <li>It acquires one lock after the other in the {@link LockOrder}, within one wait.
 *   <li>It never waits for room at the sidecar while it holds a lock, because those that wait for this lock
 *   may have all the room. After such a refusal it releases all, and starts again when the {@link SetQueue}
 *   gives it a turn.
 * </ol>
 */
public final class SetAcquisition {
    /** Asks for the single locks, and receives the result. Each method may call the acquisition. */
    public interface Owner {
        /**
         * Asks for one lock, with a claim that does not {@linkplain ClaimOwner#waitsForRoom wait for room}.
         *
         * @param index the position of the lock in the set; the set holds all earlier ones
         * @param waitNanos as for {@link Claim#request}
         */
        void acquire(int index, long waitNanos);

        /** Ends the request, and releases the locks, before the set starts again. */
        void releaseAll();

        /** The set holds all its locks. */
        void acquired();

        /**
         * The wait has ended between two attempts, so the set holds nothing.
         *
         * @param refusal why the sidecar had no room; null if a lock was lost instead
         */
        void timedOut(@Nullable CallError refusal);
    }

    private final ClaimSession session;
    private final SetQueue queue;
    private final Owner owner;
    private final int size;
    private final long waitNanos;
    private long number;
    private long beganNanos;
    private int held;
    private Runnable cancelDeadline = () -> {};
    private boolean isOver;

    /**
     * Asks for nothing before {@link #begin}.
     *
     * @param names the result of {@link LockOrder#of}
     * @param waitNanos the wait for all locks together, as for {@link Claim#request}
     */
    public SetAcquisition(ClaimSession session, SetQueue queue, List<String> names, long waitNanos,
            Owner owner) {
        this.session = session;
        this.queue = queue;
        this.owner = owner;
        this.size = names.size();
        this.waitNanos = waitNanos;
    }

    /** Asks for the first lock. A new set does not queue, because there may be room for its locks. */
    public void begin() {
        number = queue.nextNumber();
        beganNanos = session.nowNanos();
        acquireNext();
    }

    /** The requested lock was granted. */
    public void granted() {
        if (++held < size) {
            acquireNext();
        } else {
            end();
            owner.acquired();
        }
    }

    /**
     * The request was refused.
     *
     * @return false if the error is final; then the owner must call {@link #end}
     */
    public boolean refused(CallError error) {
        if (!error.lacksRoom()) {
            return false;
        }
        releaseAll();
        if (isOver) {
            return true; // a release has ended the session
        }
        if (waitNanos != Claim.UNLIMITED) {
            long limitNanos = waitNanos == 0 ? session.callNanos() : waitNanos;
            cancelDeadline = session.schedule(leftNanos(limitNanos), () -> timeOut(error));
        }
        queue.add(number, () -> {
            cancelDeadline.run();
            acquireNext();
        });
        return true;
    }

    /** Starts again, because a lock was lost during the wait for a later one. */
    public void lost() {
        releaseAll();
        if (leftNanos(waitNanos) == 0) {
            timeOut(null);
        } else {
            acquireNext();
        }
    }

    /** Ends the wait. The owner ends its request, and releases the locks. */
    public void end() {
        if (!isOver) {
            isOver = true;
            cancelDeadline.run();
            queue.ended(number);
        }
    }

    private void acquireNext() {
        owner.acquire(held, leftNanos(waitNanos));
    }

    private void releaseAll() {
        held = 0;
        owner.releaseAll();
    }

    private void timeOut(@Nullable CallError refusal) {
        end();
        owner.timedOut(refusal);
    }

    private long leftNanos(long limitNanos) {
        return limitNanos == Claim.UNLIMITED
                ? Claim.UNLIMITED
                : Math.max(0, limitNanos - (session.nowNanos() - beganNanos));
    }
}
