package dev.synod.group;

import dev.synod.claim.Backoff;
import dev.synod.claim.CallError;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.RequestWindow;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the key of a replica equal to its record, with one write at a time. After a write with an unknown
 * outcome, the next one acknowledges it, so that a late copy cannot bring back a replica that has left.
 */
final class Registration {
    /** When many shards fail together, their changes share a write. */
    private static final long SPACING_NANOS = 50_000_000;

    private final ClaimSession session;
    private final GroupOwner owner;
    private final Consumer<Runnable> events;
    private final Consumer<CallError> refused;
    private final Backoff backoff = new Backoff();

    private @Nullable ReplicaRecord stored;
    private long storedRevision;
    /** Whether the key may differ from {@link #stored}, now or after a late write. */
    private boolean isUncertain;
    private long nextNanos;
    /** Cancels the current write; null if there is none. */
    private @Nullable Runnable cancel;

    /**
     * @param events runs the result of a call as an event of the replica
     * @param refused gets the errors that do not pass in a moment
     */
    Registration(ClaimSession session, GroupOwner owner, Consumer<Runnable> events,
            Consumer<CallError> refused) {
        this.session = session;
        this.owner = owner;
        this.events = events;
        this.refused = refused;
        this.nextNanos = session.nowNanos();
    }

    /** Looks for the key in a view, because anybody with the right to write can delete it. */
    void seen(long revision, boolean exists) {
        if (cancel == null && revision >= storedRevision && stored != null && !exists) {
            isUncertain = true;
        }
    }

    /** Starts a write if one is needed and due. Null deletes the key. */
    void keep(@Nullable ReplicaRecord wanted, Alarm alarm) {
        boolean differs = isUncertain || !Objects.equals(wanted, stored);
        if (cancel != null || !differs || !alarm.hasPassed(nextNanos)) {
            return;
        }
        LongConsumer start = id -> session.execute(() -> events.accept(() -> write(wanted, id)));
        cancel = () -> session.window().cancel(start);
        session.window().begin(isUncertain ? RequestWindow.Kind.WITHDRAWAL : RequestWindow.Kind.SHORT, start);
    }

    private void write(@Nullable ReplicaRecord record, long id) {
        var write =
                new GroupOwner.Write(record == null ? null : record.encode(), id,
                        session.window().ackedBelow(id));
        cancel = owner.write(write, revision -> events.accept(() -> {
            end(id, SPACING_NANOS);
            backoff.reset();
            stored = record;
            storedRevision = revision;
            isUncertain = false;
        }), error -> events.accept(() -> {
            end(id, backoff.nanos(session.random()));
            isUncertain |= error.hasUnknownOutcome();
            failed(record == null, error);
        }));
    }

    private void end(long id, long delayNanos) {
        cancel = null;
        nextNanos = session.nowNanos() + delayNanos;
        session.window().end(id);
    }

    private void failed(boolean wasDeletion, CallError error) {
        if (error.isTemporary()) {
            return;
        }
        if (wasDeletion && !error.needsRepair()) {
            session.giveUp(error); // only the end of the session can remove the key
        } else {
            refused.accept(error);
        }
    }

    /** Whether the key does not exist, and no earlier write can create it. */
    boolean isGone() {
        return cancel == null && stored == null && !isUncertain;
    }

    void stop() {
        if (cancel != null) {
            cancel.run();
        }
    }
}
