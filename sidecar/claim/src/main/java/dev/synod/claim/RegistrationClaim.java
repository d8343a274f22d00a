package dev.synod.claim;

import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a key bound to the session, with the latest value of its client. It makes one call at a time. All
 * methods run on the event loop of the session.
 *
 * <ol>
 *   <li>Each write and deletion names the revision that the key must have. So a late call of this claim, or
 *   of a previous session of its client, cannot undo the write of another process.
 *   <li>A new registration takes the key from anybody, once. After that it writes only a key that is its own,
 *   missing, or bound to no session. So the process that registers last keeps the key. When another owner
 *   loses the key, that owner gets half a second to write it again.
 *   <li>A watch causes each read, also while another process has the key. Without a watch, it reads every
 *   second.
 *   <li>While the key is not wanted, as in a pod that is not ready, it deletes its key, and only records new
 *   values. It answers them all the same, because the readiness of the pod may wait for that.
 *   <li>A write with an unknown outcome is repeated with its request id, also after a drop, because it could
 *   otherwise take effect after the deletion. If the key may remain and cannot be deleted, it gives up the
 *   session.
 *   <li>A refusal ends the claim only before its first answer. Later ones are reported, and it tries again.
 * </ol>
 *
 * @param <V> the type of the value
 */
public final class RegistrationClaim<V> {
    /** Stands for a write without a condition. */
    public static final long ANY_REVISION = -1;
    /** No key has it, so a write with this condition only checks the name and the rights, and reads. */
    private static final long NO_REVISION = Long.MAX_VALUE;
    /** An owner that changes its value without a pause would win against each conditional write. */
    private static final int CONDITIONAL_TAKES_MAX = 3;
    private static final long PAUSE_NANOS = 1_000_000_000;
    /** An owner whose key was deleted or overwritten needs a read and a write to restore it. */
    private static final long OWNER_FIRST_NANOS = 500_000_000;
    private static final Found MISSING = new Found(0, 0, 0);

    /** Makes the calls for the key, and receives the events. Each call is sent once. */
    public interface Owner<V> extends KeyWatches.Source {
        /** Whether the key should exist now. */
        boolean isWanted();

        /**
         * Stores a value, bound to the session, and reports the revision. If the key has another revision
         * than the write names, it reports the key instead.
         */
        Runnable write(Write<V> write, LongConsumer stored, Consumer<Found> found,
                Consumer<CallError> failed);

        /** Reads the key. The read is linearizable. */
        Runnable read(Consumer<Found> found, Consumer<CallError> failed);

        /** Deletes the key if it has this revision, and fails with {@code REVISION_MISMATCH} otherwise. */
        Runnable delete(long revision, Runnable deleted, Consumer<CallError> failed);

        /** The status has changed. */
        void changed(Status status);

        /**
         * The last report. The claim has left no key, and no earlier write can take effect.
         *
         * @param refusal null after a drop
         */
        void ended(@Nullable CallError refusal);
    }

    /**
     * One write.
     *
     * @param revision that which the key must have: 0 if it must be missing, or {@link #ANY_REVISION}
     */
    public record Write<V>(long requestId, long ackedBelow, long revision, V value) {}

    /**
     * The key at one moment.
     *
     * @param modRevision the revision of the key; 0 if it is missing
     * @param session the session to which it is bound; 0 for none
     * @param revision the revision of the state
     */
    public record Found(long modRevision, long session, long revision) {}

    /** What is known of the key. */
    public enum State {
        /** It is bound to this session. */
        STORED,
        /** It should exist, and the claim is writing it. */
        MISSING,
        /** Another owner has it. */
        STANDING_BY,
        /** It should not exist now. */
        UNWANTED
    }

    /**
     * What the client must know.
     *
     * @param version the latest value that is answered: stored, recorded for later, or refused; 0 for none
     * @param error why the latest call has failed; null after a success
     */
    public record Status(State state, long version, @Nullable CallError error) {}

    private final ClaimSession session;
    private final Owner<V> owner;
    private final KeyWatches.Follower follower;
    private final EventQueue events = new EventQueue(this::proceed);
    private final Backoff backoff = new Backoff();
    private final Refusals refusals;
    /** The previous sessions of the client that may have the key for this registration. */
    private final Set<Long> previousSessions;
    private V value;
    private long version;
    /** Whether it may still take the key from another owner. */
    private boolean takes;
    private int failedTakes;

    /** Null until the first write has an answer. */
    private @Nullable Found known;
    /** The revision and the version of its latest write that was stored. */
    private long ownRevision;
    private long ownVersion;
    /** The latest change that the watch has reported since a call was last sent. */
    private long changedRevision;
    private long readNanos;

    /** Cancels the current call or pause; null if there is none. */
    private @Nullable Runnable cancel;
    /** Counts the calls, so that the result of a cancelled one is ignored. */
    private long step;
    /** Whether a write was sent whose outcome is not known yet. */
    private boolean isWriting;
    private boolean isRevoked;
    private boolean isDropped;
    private long answeredVersion;
    private @Nullable CallError error;
    private Status reported = new Status(State.MISSING, 0, null);

    /**
     * Stores nothing before {@link #begin}.
     *
     * @param version the number of the value, above 0
     * @param continues whether the registration has stored the key in a previous session
     */
    public RegistrationClaim(ClaimSession session, KeyWatches watches, Owner<V> owner, V value, long version,
            boolean continues, Set<Long> previousSessions) {
        this.session = session;
        this.owner = owner;
        this.refusals = new Refusals(session);
        this.follower = watches.follower(owner,
                revision -> events.handle(() -> changedRevision = Math.max(changedRevision, revision)));
        this.value = value;
        this.version = version;
        this.takes = !continues;
        this.previousSessions = previousSessions;
    }

    /** Call it once, before all other methods. */
    public void begin() {
        events.handle(follower::renew);
    }

    /** Changes the value. Its version is above all earlier ones. */
    public void set(V next, long nextVersion) {
        events.handle(() -> {
            value = next;
            version = nextVersion;
        });
    }

    /** Looks whether the key is wanted, and repairs the watch. Call it at least every second. */
    public void check() {
        events.handle(() -> {
            follower.renew();
            if (!follower.isWatching() && session.nowNanos() - readNanos >= PAUSE_NANOS) {
                changedRevision = KeyWatches.UNKNOWN_REVISION;
            }
        });
    }

    /** Deletes the key if it has one of these revisions, whose keys the client may no longer have. */
    public void revoked(Set<Long> revisions) {
        events.handle(() -> isRevoked |= isStored() && revisions.contains(ownRevision));
    }

    /** Deletes the key, unless another write has replaced it. A write that has not ended continues first. */
    public void drop() {
        events.handle(() -> {
            if (!isDropped && !isWriting) {
                abandonCall();
            }
            isDropped = true;
        });
    }

    /** Stops a claim whose session ends. This deletes nothing, and reports nothing. */
    public void stop() {
        events.stop();
        abandonCall();
        follower.leave();
    }

    // ---- decisions ----------------------------------------------------------------------------------------

    private void proceed() {
        if (cancel == null) {
            decide();
        }
        var status = new Status(state(), answeredVersion, error);
        boolean isNew = status.state != reported.state || status.version != reported.version
                || !reasonOf(status).equals(reasonOf(reported));
        if (isNew && !isDropped && !events.isStopped()) {
            reported = status;
            owner.changed(status);
        }
    }

    private void decide() {
        Found key = known;
        boolean isWanted = !isDropped && !isRevoked && owner.isWanted();
        if (key != null && isOwn(key) && !isWanted) {
            delete(key.modRevision);
        } else if (isDropped) {
            finish(null);
        } else if (key == null) {
            write(isWanted ? 0 : NO_REVISION);
        } else if (isWanted && !(isStored() && ownVersion == version) && mayWrite(key)) {
            write(takes && failedTakes >= CONDITIONAL_TAKES_MAX ? ANY_REVISION : key.modRevision);
        } else if (changedRevision > key.revision) {
            read();
        } else {
            answeredVersion = version;
            error = null;
        }
    }

    private boolean mayWrite(Found key) {
        return takes || key.session == 0 || isOwn(key);
    }

    /** Another revision in the same session belongs to another hold of the client. */
    private boolean isOwn(Found key) {
        return isStored() || key.session != 0 && previousSessions.contains(key.session);
    }

    private boolean isStored() {
        return known != null && ownRevision != 0 && known.modRevision == ownRevision;
    }

    private State state() {
        if (isStored()) {
            return State.STORED;
        }
        if (!owner.isWanted()) {
            return State.UNWANTED;
        }
        return known == null || mayWrite(known) ? State.MISSING : State.STANDING_BY;
    }

    private static String reasonOf(Status status) {
        return status.error == null ? "" : status.error.code() + " " + status.error.reason();
    }

    // ---- calls --------------------------------------------------------------------------------------------

    private void write(long revision) {
        LongConsumer start = id -> {
            isWriting = true;
            events.handle(() -> {
                sentRead();
                send(id, revision, value, version, false);
            });
        };
        cancel = () -> session.window().cancel(start);
        session.window().begin(RequestWindow.Kind.SHORT, start);
    }

    private void send(long id, long revision, V sent, long sentVersion, boolean wasUncertain) {
        long own = ++step;
        var write = new Write<>(id, session.window().ackedBelow(id), revision, sent);
        cancel = owner.write(write, at -> ifCurrent(own, () -> {
            endWrite(id);
            takes = false;
            ownRevision = at;
            ownVersion = sentVersion;
            answeredVersion = sentVersion;
            error = null;
            knows(new Found(at, 0, at));
        }), found -> ifCurrent(own, () -> {
            endWrite(id);
            failedTakes += takes && revision != NO_REVISION ? 1 : 0;
            knows(found);
        }), failure -> ifCurrent(own, () -> {
            if (!wasUncertain && !failure.hasUnknownOutcome()) {
                endWrite(id);
                failed(failure, sentVersion);
            } else if (mayPass(failure) || failure.kind() != CallError.Kind.DENIED && refusals.areRecent()) {
                error = failure;
                later(backoff.nanos(session.random()), () -> send(id, revision, sent, sentVersion, true));
            } else {
                giveUp(failure);
            }
        }));
    }

    /** An open id would keep the releases of the session waiting. */
    private void endWrite(long id) {
        isWriting = false;
        session.window().end(id);
    }

    private void read() {
        long own = ++step;
        long sentVersion = version;
        sentRead();
        cancel = owner.read(found -> ifCurrent(own, () -> knows(found)),
                failure -> ifCurrent(own, () -> failed(failure, sentVersion)));
    }

    /** The call is linearizable, so its answer shows all changes that were reported. */
    private void sentRead() {
        changedRevision = 0;
        readNanos = session.nowNanos();
    }

    private void delete(long revision) {
        long own = ++step;
        Runnable gone = () -> {
            isRevoked = false;
            changedRevision = KeyWatches.UNKNOWN_REVISION;
            knows(MISSING);
        };
        cancel = owner.delete(revision, () -> ifCurrent(own, gone), failure -> ifCurrent(own, () -> {
            if (failure.reason().equals("REVISION_MISMATCH")) {
                gone.run();
            } else if (!isDropped) {
                failed(failure, version);
            } else if (mayPass(failure) || failure.needsRepair()
                    || failure.kind() != CallError.Kind.DENIED && refusals.areRecent()) {
                later(backoff.nanos(session.random()), () -> {});
            } else {
                giveUp(failure);
            }
        }));
    }

    private void knows(Found key) {
        if (known != null && !mayWrite(known) && key.session == 0) {
            later(OWNER_FIRST_NANOS, () -> {});
        }
        known = key;
        isRevoked &= isStored();
        backoff.reset();
        refusals.reset();
    }

    /** A call has had no effect. The key is read after a pause, because refused writes show nothing of it. */
    private void failed(CallError failure, long sentVersion) {
        if (isDropped) {
            return;
        }
        boolean isFinal = !mayPass(failure);
        if (isFinal && answeredVersion == 0) {
            finish(failure);
            return;
        }
        error = failure;
        answeredVersion = isFinal ? sentVersion : answeredVersion;
        later(isFinal ? PAUSE_NANOS : backoff.nanos(session.random()), known == null ? () -> {} : this::read);
    }

    /** The stream reports the end of the session itself, and the client then asks again. */
    private static boolean mayPass(CallError failure) {
        return failure.isTemporary() || failure.reason().equals("SESSION_EXPIRED")
                || failure.reason().equals("SESSION_NOT_FOUND");
    }

    private void giveUp(CallError failure) {
        stop();
        session.giveUp(failure);
    }

    private void finish(@Nullable CallError refusal) {
        stop();
        owner.ended(refusal);
    }

    private void ifCurrent(long own, Runnable result) {
        events.handle(() -> {
            if (step == own) {
                cancel = null;
                result.run();
            }
        });
    }

    private void later(long nanos, Runnable attempt) {
        long own = ++step;
        cancel = session.schedule(nanos, () -> ifCurrent(own, attempt));
    }

    private void abandonCall() {
        Runnable current = cancel;
        step++;
        cancel = null;
        if (current != null) {
            current.run();
        }
    }
}
