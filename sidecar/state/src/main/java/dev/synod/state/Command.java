package dev.synod.state;

import static dev.synod.state.Field.ANY_REQUEST;
import static dev.synod.state.Field.ATTACH_GENERATION;
import static dev.synod.state.Field.CANDIDATE;
import static dev.synod.state.Field.CLUSTER_ID;
import static dev.synod.state.Field.ELECTION;
import static dev.synod.state.Field.FLAG;
import static dev.synod.state.Field.HOLDERS_MAX;
import static dev.synod.state.Field.IDENTITY;
import static dev.synod.state.Field.LABELS;
import static dev.synod.state.Field.LOCK;
import static dev.synod.state.Field.MODE;
import static dev.synod.state.Field.OWNER;
import static dev.synod.state.Field.REASON;
import static dev.synod.state.Field.REQUEST;
import static dev.synod.state.Field.REVISION;
import static dev.synod.state.Field.SECRET_HASH;
import static dev.synod.state.Field.SESSION;
import static dev.synod.state.Field.TERM;
import static dev.synod.state.Field.TOKEN;
import static dev.synod.state.Field.TTL_MILLIS;
import static dev.synod.state.Field.TYPE;
import static dev.synod.state.Field.VALUE;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A command for the state machine. Commands reach it only through the log.
 *
 * <p>Each command describes itself. It has a line in {@link CommandType}; a constructor that reads it; and
 * {@link #list}, from which {@link CommandCodec} writes it, {@link Validity} checks it and {@link #names}
 * finds its names. It says what it {@link #growth adds} to the state, or is an {@link AddsNothing}.
 */
public sealed interface Command extends Decoded, Fields.Listed {

    /**
     * An estimate of what the command would add to the state; null if it adds nothing. Such a command is
     * accepted even when the state is full; otherwise a full state could never be emptied.
     */
    @Nullable
    Growth growth(Quota quota);

    /** The names of locks, elections and values in the command, each with its namespace. */
    default List<String> names() {
        return Names.in(this);
    }

    /** A command that never adds anything to the state. */
    sealed interface AddsNothing extends Command {
        @Override
        default @Nullable Growth growth(Quota quota) {
            return null;
        }
    }

    /** A command that a client may safely repeat, because its reply is stored with the session. */
    sealed interface OfClient extends Command {
        /** The request of the client; may be {@link Request#NONE} for a command that needs no session. */
        Request request();
    }

    // Sessions.

    /**
     * Opens a session, which is then attached, at generation 1. A repeated command opens another session,
     * which expires after its TTL.
     *
     * @param ttlMillis {@value Limits#TTL_MILLIS_MIN} to {@value Limits#TTL_MILLIS_MAX}
     * @param identity free text
     * @param labels strictly ascending by key
     * @param secretHash SHA-256 of the secret that attaching needs; the secret itself never enters the log
     */
    record OpenSession(int ttlMillis, String identity, List<Label> labels, Bytes secretHash)
            implements Command {
        OpenSession(ByteReader r) {
            this(TTL_MILLIS.read(r), IDENTITY.read(r), LABELS.read(r), SECRET_HASH.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.OPEN_SESSION).add(TTL_MILLIS, ttlMillis).add(IDENTITY, identity)
                    .add(LABELS, labels).add(SECRET_HASH, secretHash);
        }

        @Override
        public Growth growth(Quota quota) {
            var session = new Session(0, 0, identity, labels, secretHash, 0, 0);
            return new Growth(Request.NONE, List.of(), Growth.Kind.KEEPS_ALIVE, Footprint.ofSession(session),
                    session.team());
        }
    }

    /**
     * Attaches to an existing session. Every earlier {@link ExpireSession} for it then has no effect.
     *
     * @param session number of the session
     * @param secretHash SHA-256 of the secret that the client presented
     */
    record AttachSession(long session, Bytes secretHash) implements AddsNothing {
        AttachSession(ByteReader r) {
            this(SESSION.read(r), SECRET_HASH.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.ATTACH_SESSION).add(SESSION, session).add(SECRET_HASH, secretHash);
        }
    }

    /**
     * Ends a session, and releases and deletes everything that belongs to it.
     *
     * @param session number of the session
     */
    record CloseSession(long session) implements AddsNothing {
        CloseSession(ByteReader r) {
            this(SESSION.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.CLOSE_SESSION).add(SESSION, session);
        }
    }

    /**
     * Ends a session that the leader has not heard from for its TTL. It has no effect if the session was
     * attached since, or another leader was established: the command may be decided long after it was
     * proposed (etcd#15247).
     *
     * @param session number of the session
     * @param attachGeneration the generation that the leader knew when it proposed the command
     * @param term the term of that leader
     */
    record ExpireSession(long session, long attachGeneration, Ballot term) implements AddsNothing {
        ExpireSession(ByteReader r) {
            this(SESSION.read(r), ATTACH_GENERATION.read(r), TERM.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.EXPIRE_SESSION).add(SESSION, session)
                    .add(ATTACH_GENERATION, attachGeneration).add(TERM, term);
        }
    }

    /**
     * The first command of a leader. Every {@link ExpireSession} of earlier leaders then has no effect.
     *
     * @param term the term of the new leader
     */
    record LeaderEstablished(Ballot term) implements AddsNothing {
        LeaderEstablished(ByteReader r) {
            this(TERM.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.LEADER_ESTABLISHED).add(TERM, term);
        }
    }

    // Locks.

    /**
     * Acquires a lock, or joins its queue. A claimant that already holds the lock gets the same token again.
     *
     * @param request the request of the client
     * @param name name of the lock
     * @param owner name of the claimant within the session
     * @param mode how the lock will be held
     * @param holdersMax see {@link Claim#holdersMax}
     * @param queue whether to wait in the queue if the lock is not free
     */
    record AcquireLock(
            Request request, String name, String owner, LockMode mode, int holdersMax, boolean queue)
            implements OfClient {
        AcquireLock(ByteReader r) {
            this(REQUEST.read(r), LOCK.read(r), OWNER.read(r), MODE.read(r), HOLDERS_MAX.read(r),
                    FLAG.read(r));
        }

        /** {@code queue} stays the last field, for {@link CommandCodec#digest}. */
        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.ACQUIRE_LOCK).add(REQUEST, request).add(LOCK, name).add(OWNER, owner)
                    .add(MODE, mode).add(HOLDERS_MAX, holdersMax).add(FLAG, queue)
                    .check(this, c -> Validity.holders(c.mode, c.holdersMax));
        }

        @Override
        public @Nullable Growth growth(Quota quota) {
            return quota.ofLockClaim(request, name, owner);
        }
    }

    /**
     * Leaves the queue of a lock. If the lock was granted in the meantime, it stays granted: the reply has
     * the token, and the client must release the lock.
     *
     * @param request the request of the client
     * @param name name of the lock
     * @param owner name of the claimant within the session
     */
    record CancelLock(Request request, String name, String owner) implements OfClient, AddsNothing {
        CancelLock(ByteReader r) {
            this(REQUEST.read(r), LOCK.read(r), OWNER.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.CANCEL_LOCK).add(REQUEST, request).add(LOCK, name).add(OWNER, owner);
        }
    }

    /**
     * Releases a lock, which is then granted to the next claim in its queue.
     *
     * @param request the request of the client
     * @param name name of the lock
     * @param owner name of the claimant within the session
     * @param token token of the grant; 0 for any
     */
    record ReleaseLock(Request request, String name, String owner, long token)
            implements OfClient, AddsNothing {
        ReleaseLock(ByteReader r) {
            this(REQUEST.read(r), LOCK.read(r), OWNER.read(r), TOKEN.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.RELEASE_LOCK).add(REQUEST, request).add(LOCK, name).add(OWNER, owner)
                    .add(TOKEN, token);
        }
    }

    /**
     * Removes the claim of a client that no longer waits for the lock. It has no effect if the session was
     * attached since: this command may be late, and the application may have asked for the lock again.
     *
     * @param session number of the session that has the claim
     * @param attachGeneration the generation that the member knew when it proposed the command
     * @param name name of the lock
     * @param owner name of the claimant within the session
     * @param token token of the grant to release; 0 to leave the queue, and to get the token if the lock was
     *     granted in the meantime
     */
    record WithdrawLock(long session, long attachGeneration, String name, String owner, long token)
            implements AddsNothing {
        WithdrawLock(ByteReader r) {
            this(SESSION.read(r), ATTACH_GENERATION.read(r), LOCK.read(r), OWNER.read(r), TOKEN.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.WITHDRAW_LOCK).add(SESSION, session)
                    .add(ATTACH_GENERATION, attachGeneration).add(LOCK, name).add(OWNER, owner)
                    .add(TOKEN, token);
        }
    }

    /**
     * Releases a lock without asking its holders.
     *
     * @param request the request of the client; needs no session
     * @param name name of the lock
     * @param token token of the grant; 0 for all grants
     * @param reason a text for the holders
     */
    record BreakLock(Request request, String name, long token, String reason)
            implements OfClient, AddsNothing {
        BreakLock(ByteReader r) {
            this(ANY_REQUEST.read(r), LOCK.read(r), TOKEN.read(r), REASON.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.BREAK_LOCK).add(ANY_REQUEST, request).add(LOCK, name)
                    .add(TOKEN, token)
                    .add(REASON, reason);
        }
    }

    // Elections.

    /**
     * Stands in an election: the candidate leads if there is no other one, and waits in the queue otherwise.
     * A candidate that already leads gets the same token again.
     *
     * @param request the request of the client
     * @param name name of the election
     * @param candidate name of the candidate within the session
     * @param value the value that it proclaims once it leads
     */
    record Campaign(Request request, String name, String candidate, Bytes value) implements OfClient {
        Campaign(ByteReader r) {
            this(REQUEST.read(r), ELECTION.read(r), CANDIDATE.read(r), VALUE.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.CAMPAIGN).add(REQUEST, request).add(ELECTION, name)
                    .add(CANDIDATE, candidate).add(VALUE, value);
        }

        @Override
        public @Nullable Growth growth(Quota quota) {
            return quota.ofCandidacy(request, name, candidate, value);
        }
    }

    /**
     * Changes the value that the leader proclaims.
     *
     * @param request the request of the client
     * @param name name of the election
     * @param candidate name of the leader within the session
     * @param token token of the grant; 0 for any
     * @param value the new value
     */
    record Proclaim(Request request, String name, String candidate, long token, Bytes value)
            implements OfClient {
        Proclaim(ByteReader r) {
            this(REQUEST.read(r), ELECTION.read(r), CANDIDATE.read(r), TOKEN.read(r), VALUE.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.PROCLAIM).add(REQUEST, request).add(ELECTION, name)
                    .add(CANDIDATE, candidate).add(TOKEN, token).add(VALUE, value);
        }

        @Override
        public Growth growth(Quota quota) {
            return Quota.ofClaim(request, name, candidate, value);
        }
    }

    /**
     * Leaves an election. If the leader leaves, the next candidate leads.
     *
     * @param request the request of the client
     * @param name name of the election
     * @param candidate name of the candidate that leaves, within the session
     */
    record Resign(Request request, String name, String candidate) implements OfClient, AddsNothing {
        Resign(ByteReader r) {
            this(REQUEST.read(r), ELECTION.read(r), CANDIDATE.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.RESIGN).add(REQUEST, request).add(ELECTION, name).add(CANDIDATE,
                    candidate);
        }
    }

    /**
     * Transfers leadership to another candidate. The previous leader moves to the end of the queue.
     *
     * @param request the request of the client; needs no session
     * @param name name of the election
     * @param candidate name of the new leader; of several candidates with that name, the one that has waited
     *     longest
     * @param token token of the leader to replace; 0 for any
     */
    record TransferLeadership(Request request, String name, String candidate, long token)
            implements OfClient, AddsNothing {
        TransferLeadership(ByteReader r) {
            this(ANY_REQUEST.read(r), ELECTION.read(r), CANDIDATE.read(r), TOKEN.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.TRANSFER_LEADERSHIP).add(ANY_REQUEST, request).add(ELECTION, name)
                    .add(CANDIDATE, candidate).add(TOKEN, token);
        }
    }

    // Values.

    /**
     * Evaluates compares, and then carries out one of two lists of operations, all of them at one revision.
     *
     * @param request the request of the client; needs no session
     * @param compares conditions, all of which must hold for {@code success}
     * @param success the operations if all compares hold
     * @param failure the operations otherwise
     * @param fences tokens that must be valid, or nothing is done at all
     */
    record Commit(
            Request request, List<Compare> compares, List<Operation> success, List<Operation> failure,
            List<Fence> fences)
            implements OfClient {
        Commit(ByteReader r) {
            this(ANY_REQUEST.read(r), Forms.readList(r, Compare.BYTES_MIN, Compare::read),
                    Forms.readList(r, Operation.BYTES_MIN, Operation::read),
                    Forms.readList(r, Operation.BYTES_MIN, Operation::read),
                    Forms.readList(r, Fence.BYTES_MIN, Fence::new));
        }

        /** A commit that always carries out {@code operations}. */
        public static Commit of(Request request, Operation... operations) {
            return new Commit(request, List.of(), List.of(operations), List.of(), List.of());
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.COMMIT).add(ANY_REQUEST, request).addAll(compares).addAll(success)
                    .addAll(failure).addAll(fences).check(success, Validity::branch)
                    .check(failure, Validity::branch);
        }

        @Override
        public @Nullable Growth growth(Quota quota) {
            return quota.ofCommit(this);
        }
    }

    /**
     * Deletes the history that only reads below {@code revision} need.
     *
     * @param revision the lowest revision that can be read afterwards
     */
    record Compact(long revision) implements AddsNothing {
        Compact(ByteReader r) {
            this(REVISION.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.COMPACT).add(REVISION, revision);
        }
    }

    // Stores and the cluster.

    /**
     * A command for a {@link Store}.
     *
     * @param command the command, which only its store understands
     */
    record OfStore(StoreCommand command) implements Command {
        @Override
        public void list(Fields fields) {
            command.list(fields.add(TYPE, command.type()));
        }

        @Override
        public @Nullable Growth growth(Quota quota) {
            return command.growth();
        }
    }

    /**
     * Starts a new era with a state that was recovered or restored, and may lack the latest commands. The
     * revision and the session numbers leap, so that no fencing token and no session number is ever issued
     * twice; history is compacted, so that no watch resumes across the gap; terms start again.
     *
     * @param clusterId the new id of the cluster; a repeated command changes nothing
     */
    record NewEra(UUID clusterId) implements AddsNothing {
        /** How far the revision and the session numbers leap. */
        public static final long LEAP = 1_000_000_000L;

        NewEra(ByteReader r) {
            this(CLUSTER_ID.read(r));
        }

        @Override
        public void list(Fields fields) {
            fields.add(TYPE, CommandType.NEW_ERA).add(CLUSTER_ID, clusterId);
        }
    }
}
