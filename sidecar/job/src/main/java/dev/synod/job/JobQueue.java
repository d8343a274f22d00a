package dev.synod.job;

import dev.synod.claim.ClaimSession;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the claims of one session act if many jobs are due together. All methods run on the
 * event loop of the session.
 *
 * <p>Only some claims act at a time, so that each replica finishes its first starts before it begins further
 * ones. The other replicas learn of these starts by their watches, and do not compete for those runs. Each
 * purpose gives way to the more urgent ones only for a limited time, so no claim waits forever.
 */
public final class JobQueue {
    /** Half of the request ids of a session, so that the check of a run does not wait for one. */
    public static final int ACTIVE_MAX = 64;
    private static final long SECOND_NANOS = 1_000_000_000;

    private final ClaimSession session;
    private final long createdNanos;
    private final TreeSet<Place> waiting = new TreeSet<>(Comparator
            .<Place>comparingLong(place -> place.deadlineNanos).thenComparingLong(place -> place.number));
    private int free;
    private long arrivals;
    /** A turn that ends at once must not begin the next one from within. */
    private boolean isServing;

    /** Why a claim needs a turn. */
    public enum Purpose {
        /** A run is due. */
        START(0),
        /** A run has ended. */
        END(1),
        /** The record has changed, or must be polled. */
        READ(2);

        private final long patienceNanos;

        Purpose(long patienceSeconds) {
            this.patienceNanos = patienceSeconds * SECOND_NANOS;
        }
    }

    record Read(JobRecord record, long revision) {}

    /** Creates a queue in which this number of claims can have a turn at the same time. */
    public JobQueue(ClaimSession session, int activeMax) {
        this.session = session;
        this.createdNanos = session.nowNanos();
        this.free = activeMax;
    }

    /** Returns a place that does not wait yet. */
    public Place place() {
        return new Place();
    }

    private void serve() {
        if (isServing) {
            return;
        }
        isServing = true;
        try {
            while (free > 0 && !waiting.isEmpty()) {
                waiting.removeFirst().beginTurn();
            }
        } finally {
            isServing = false;
        }
    }

    /** The part of one claim in the queue. */
    public final class Place {
        private Runnable atTurn = () -> {};
        /** Since the creation of the queue. */
        private long deadlineNanos;
        private long number;
        private boolean hasTurn;
        private @Nullable Read kept;

        private Place() {}

        /** Leaves, and runs {@code action} when the next turn begins. That lasts until {@link #leave}. */
        public void await(Purpose purpose, Runnable action) {
            giveUp();
            atTurn = action;
            deadlineNanos = session.nowNanos() - createdNanos + purpose.patienceNanos;
            number = ++arrivals;
            waiting.add(this);
            serve();
        }

        /** Ends the turn, or the wait for one. */
        public void leave() {
            giveUp();
            serve();
        }

        /** The same, but no other turn begins, because the session may be ending. */
        void giveUp() {
            waiting.remove(this);
            free += hasTurn ? 1 : 0;
            hasTurn = false;
            atTurn = () -> {};
            kept = null;
        }

        /** Keeps a record until the turn ends. Without a turn it keeps none, which limits the memory. */
        void keep(JobRecord record, long revision) {
            kept = hasTurn ? new Read(record, revision) : null;
        }

        boolean hasRecord() {
            return kept != null;
        }

        /** Returns the kept record, and forgets it. */
        @Nullable
        Read takeRecord() {
            Read taken = kept;
            kept = null;
            return taken;
        }

        private void beginTurn() {
            free--;
            hasTurn = true;
            atTurn.run();
        }
    }
}
