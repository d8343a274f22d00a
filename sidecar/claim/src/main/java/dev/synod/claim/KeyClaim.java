package dev.synod.claim;

import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The claim to a key that is bound to the session. It makes one call at a time. All methods run on the event
 * loop of the session.
 *
 * <ol>
 *   <li>It stores the value. A put with an unknown outcome is repeated with its request id, also after a
 *   drop, because it could otherwise take effect after the deletion.
 *   <li>It watches the key, and ends at the first change. After a break it reads the key, and watches again.
 *   <li>A key that was stored is granted before it is reported as lost, however early it has changed.
 *   <li>After a drop it deletes the key, unless that has another revision and so belongs to another writer.
 *   <li>If the key may remain and cannot be deleted, it gives up the session.
 * </ol>
 */
public final class KeyClaim {
    /**
     * The time between a grant and its loss. A client that reads both at once may never hand the grant out.
     * It also slows down two clients that replace each other's key.
     */
    private static final long GRANTED_NANOS_MIN = 100_000_000;

    /**
     * Makes the calls for a key, and receives its events. Each call is sent once, and its method returns an
     * action that cancels it.
     */
    public interface Owner {
        /** Stores the value, bound to the session, and reports the revision. */
        Runnable put(long requestId, long ackedBelow, LongConsumer stored, Consumer<CallError> failed);

        /** Watches the key after this revision, and reports the first change in each message. */
        Runnable watch(long afterRevision, Consumer<Change> heard, Consumer<CallError> failed);

        /** Reads the key. The read is linearizable. */
        Runnable read(Consumer<Found> found, Consumer<CallError> failed);

        /** Deletes the key if it has this revision, and fails with {@code REVISION_MISMATCH} otherwise. */
        Runnable delete(long revision, Runnable deleted, Consumer<CallError> failed);

        /** The key was stored at this revision. */
        void granted(long revision);

        /** The last report. Nothing is left in the cluster, and no earlier call can take effect. */
        void ended(Ending ending);
    }

    /** What has happened to a key. */
    public enum Change {
        NONE,
        REPLACED,
        DELETED
    }

    /**
     * The result of a read.
     *
     * @param modRevision the revision of the key; 0 if it is missing
     * @param revision the revision of the state
     */
    public record Found(long modRevision, long revision) {}

    /** Why the claim has ended. */
    public sealed interface Ending {
        /** The owner has dropped it. */
        record Dropped() implements Ending {}

        /** Another write has changed the key. */
        record Lost(Change change) implements Ending {}

        /** A call has failed with a final error. */
        record Refused(CallError error) implements Ending {}
    }

    private final ClaimSession session;
    private final Owner owner;
    private final Backoff backoff = new Backoff();
    private final Refusals refusals;
    /** Cancels the current call or delay. */
    private Runnable cancel = () -> {};
    /** Counts the calls, so that the result of a cancelled one is ignored. */
    private long step;
    /** The id of the put, from when it is sent until its outcome is known; otherwise 0. */
    private long requestId;
    /** The revision of the put; 0 until it is known. */
    private long revision;
    private boolean isUncertain;
    private boolean isGranted;
    private long grantedNanos;
    private boolean isStopped;
    /** Reported when the key is gone; null while the owner wants it. */
    private @Nullable Ending ending;

    /** Stores nothing before {@link #begin}. */
    public KeyClaim(ClaimSession session, Owner owner) {
        this.session = session;
        this.owner = owner;
        this.refusals = new Refusals(session);
    }

    /** Stores the key. Call it once, before all other methods. */
    public void begin() {
        long own = ++step;
        LongConsumer start = id -> session.execute(() -> {
            if (step == own) {
                requestId = id;
                put();
            } else {
                session.window().end(id);
            }
        });
        cancel = () -> session.window().cancel(start);
        session.window().begin(RequestWindow.Kind.SHORT, start);
    }

    /** Deletes the key, or does not store it. */
    public void drop() {
        end(new Ending.Dropped());
    }

    /** Deletes the key if it has one of these revisions, whose keys the client may no longer have. */
    public void revoked(Set<Long> revisions, CallError denial) {
        if (revisions.contains(revision)) {
            end(new Ending.Refused(denial));
        }
    }

    /** Stops a claim whose session ends. This deletes nothing, and reports nothing. */
    public void stop() {
        isStopped = true;
        abandonCall();
    }

    // ---- the put ------------------------------------------------------------------------------------------

    private void put() {
        long own = ++step;
        sent(own, owner.put(requestId, session.window().ackedBelow(requestId),
                at -> ifCurrent(own, () -> stored(at)), error -> ifCurrent(own, () -> putFailed(error))));
    }

    private void stored(long at) {
        revision = at;
        answered();
        endRequestId();
        if (ending == null) {
            watch(revision);
        } else {
            delete();
        }
    }

    private void putFailed(CallError error) {
        isUncertain |= error.hasUnknownOutcome();
        if (isUncertain
                && (error.isTemporary() || mayPass(error) || error.needsRepair() && refusals.areRecent())) {
            later(this::put);
        } else if (isUncertain) {
            giveUp(error);
        } else {
            endRequestId(); // an open id would keep the releases of the session waiting
            if (error.isTemporary() && ending == null) {
                later(this::begin);
            } else {
                finish(new Ending.Refused(error));
            }
        }
    }

    private void endRequestId() {
        long id = requestId;
        requestId = 0;
        session.window().end(id);
    }

    // ---- while the key exists -----------------------------------------------------------------------------

    private void watch(long unchangedAt) {
        long own = ++step;
        sent(own, owner.watch(unchangedAt, change -> ifCurrent(own, () -> watched(change)),
                error -> ifCurrent(own, () -> readFailed(error))));
    }

    private void watched(Change change) {
        answered();
        grant();
        if (change != Change.NONE && isWanted()) {
            lose(change);
        }
    }

    private void read() {
        long own = ++step;
        sent(own, owner.read(found -> ifCurrent(own, () -> {
            if (found.modRevision() == revision) {
                watch(found.revision());
            } else {
                lose(found.modRevision() == 0 ? Change.DELETED : Change.REPLACED);
            }
        }), error -> ifCurrent(own, () -> readFailed(error))));
    }

    private void readFailed(CallError error) {
        if (error.isTemporary() || error.needsRepair() || error.reason().equals("REVISION_COMPACTED")) {
            refusals.reset();
            later(this::read);
            grant();
        } else if (isGranted && mayPass(error)) {
            later(this::read);
        } else {
            end(new Ending.Refused(error));
        }
    }

    /** This waits for the first answer of the watch, which is refused without the right to read. */
    private void grant() {
        if (!isGranted) {
            isGranted = true;
            grantedNanos = session.nowNanos();
            owner.granted(revision);
        }
    }

    private void lose(Change change) {
        abandonCall();
        long earlyNanos = GRANTED_NANOS_MIN - (session.nowNanos() - grantedNanos);
        if (earlyNanos > 0) {
            cancel = session.schedule(earlyNanos, () -> finish(new Ending.Lost(change)));
        } else {
            finish(new Ending.Lost(change));
        }
    }

    // ---- the end ------------------------------------------------------------------------------------------

    /** A put that has not ended continues, and its result decides whether there is a key to delete. */
    private void end(Ending why) {
        if (!isWanted()) {
            return;
        }
        ending = why;
        if (revision != 0) {
            abandonCall();
            delete();
        } else if (requestId == 0) {
            finish(why);
        }
    }

    private void delete() {
        long own = ++step;
        sent(own, owner.delete(revision, () -> ifCurrent(own, () -> finish(new Ending.Dropped())),
                error -> ifCurrent(own, () -> deleteFailed(error))));
    }

    private void deleteFailed(CallError error) {
        if (error.reason().equals("REVISION_MISMATCH")) {
            finish(new Ending.Dropped());
        } else if (error.isTemporary() || error.needsRepair()
                || error.kind() != CallError.Kind.DENIED && refusals.areRecent()) {
            later(this::delete);
        } else {
            giveUp(error);
        }
    }

    private void giveUp(CallError error) {
        stop();
        session.giveUp(error);
    }

    /** Nothing is left in the cluster. An earlier reason for the end counts. */
    private void finish(Ending why) {
        stop();
        owner.ended(ending == null ? why : ending);
    }

    // ---- calls --------------------------------------------------------------------------------------------

    private boolean isWanted() {
        return ending == null && !isStopped;
    }

    private boolean mayPass(CallError error) {
        return error.kind() == CallError.Kind.UNAUTHENTICATED && refusals.areRecent();
    }

    private void answered() {
        backoff.reset();
        refusals.reset();
    }

    /** A call may end before its method returns. The next step then has its own action. */
    private void sent(long own, Runnable cancelCall) {
        if (step == own) {
            cancel = cancelCall;
        } else {
            cancelCall.run();
        }
    }

    private void ifCurrent(long own, Runnable result) {
        if (step == own) {
            result.run();
        }
    }

    private void later(Runnable attempt) {
        step++;
        cancel = session.schedule(backoff.nanos(session.random()), attempt);
    }

    private void abandonCall() {
        step++;
        cancel.run();
        cancel = () -> {};
    }
}
