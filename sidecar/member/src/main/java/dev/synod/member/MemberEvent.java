package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotRef;
import dev.synod.state.Command;
import dev.synod.state.StateMachine;
import java.util.List;
import java.util.UUID;

/**
 * An event for a member. All events since the last step are passed to {@link Member#step} together, in the
 * order in which they happened. Requests, reads, claims and watches share one sequence of ids, and no id is
 * used twice in one run of the process.
 */
public sealed interface MemberEvent {
    // The world.

    /** Time passed; due at {@link Member#nextDeadlineNanos()}. */
    record Tick() implements MemberEvent {}

    /** A frame arrived; it may contain any bytes. */
    @SuppressWarnings("ArrayRecordComponent") // frames are passed on, never compared
    record Received(byte[] frame) implements MemberEvent {}

    /** Every batch up to {@code sequence} is durable. Reported in order. */
    record Durable(long sequence) implements MemberEvent {}

    /** The peer closed its connection: it counts as silent at once. */
    record LinkClosed(UUID peer) implements MemberEvent {}

    /** The disk is full, or is no longer full. */
    record DiskFull(boolean full, long spaceBytes) implements MemberEvent {
        /** A full disk has no space at all. */
        public DiskFull(boolean full) {
            this(full, 0);
        }
    }

    /** Answer to {@link MemberEffects.WriteSnapshot}: it is complete and durable. */
    record SnapshotWritten(Snapshot snapshot, long base) implements MemberEvent {}

    /** Answer to {@link MemberEffects.WriteSnapshot}: there was no space, or it is too large. */
    record SnapshotNotWritten() implements MemberEvent {}

    /** The snapshot whose chunks were stored is complete, verified and durable. */
    record SnapshotStaged(Snapshot snapshot) implements MemberEvent {}

    /** The snapshot whose chunks were stored is invalid and was deleted. */
    record StagingFailed(SnapshotRef snapshot) implements MemberEvent {}

    /** Answer to {@code SnapshotAction.ReadChunk}; empty when the snapshot is gone. */
    record ChunkRead(UUID peer, SnapshotRef snapshot, long offsetBytes, Bytes data) implements MemberEvent {}

    /** Answer to {@code SnapshotAction.Restore}: the state in the snapshot. */
    record StateRestored(Snapshot snapshot, StateMachine state) implements MemberEvent {}

    // Clients.

    /**
     * A command, answered by {@link Answer.Replied}. A command whose reply the session remembers is repeated
     * until its outcome is known or the time runs out; others are not repeated.
     *
     * @param id the id of the request
     * @param command not a claim: see {@link Acquire} and {@link Stand}
     * @param timeoutNanos how long its caller waits for the answer
     */
    record Submit(long id, Command command, long timeoutNanos) implements MemberEvent {}

    /**
     * Opens a session or attaches to one, and keeps it alive from here on; answered by {@link Answer.Replied}
     * with {@link dev.synod.state.Reply.Attached}. From then on {@link MemberEffects.SessionNotice} reports
     * its status.
     *
     * @param id the id of the request
     * @param command {@link Command.OpenSession} or {@link Command.AttachSession}
     * @param timeoutNanos how long its caller waits for the answer
     * @param limitNanos how long it waits instead while a leader has the command
     */
    record Attach(long id, Command command, long timeoutNanos, long limitNanos) implements MemberEvent {
        /** For a caller that does not wait longer for slow disks. */
        public Attach(long id, Command command, long timeoutNanos) {
            this(id, command, timeoutNanos, timeoutNanos);
        }
    }

    /**
     * The application left without closing its session: the client closed the stream, which also happens at
     * once when its process dies.
     *
     * @param session its id
     * @param attachGeneration the attach generation of the attachment that ended; another one stays
     * @param graceNanos how long the application may be absent before the session is ended
     */
    record Detach(long session, long attachGeneration, long graceNanos) implements MemberEvent {}

    /**
     * Acquires a lock, waiting for it if requested; answered once: {@link Answer.Replied} with Granted, Busy
     * or Refused, or {@link Failure#WAIT_TIMED_OUT}, {@link Failure#CLAIM_LOST}. A grant is answered only
     * while the session is {@link SessionStatus#ACTIVE}.
     *
     * @param id the id of the claim; {@link GiveBack} ends it
     * @param command the command; {@code queue} is set if the claim waits
     * @param waitNanos how long to stay in the queue; {@link Long#MAX_VALUE} for ever
     * @param timeoutNanos how long its caller waits until the claim is granted, queued or refused. While a
     *     leader has the command, it waits for {@code waitNanos} if that is longer
     */
    record Acquire(long id, Command.AcquireLock command, long waitNanos, long timeoutNanos)
            implements MemberEvent {}

    /**
     * Stands in an election: {@link MemberEffects.ClaimNotice}s report its progress, {@link Answer.Failed} or
     * a Refused ends it. {@link Cancel} only stops the notifications.
     *
     * @param id the id of the claim
     * @param command the candidate
     * @param timeoutNanos how long its caller waits for the first notice, unless a leader has the command
     */
    record Stand(long id, Command.Campaign command, long timeoutNanos) implements MemberEvent {}

    /**
     * A read, answered by {@link Answer.MayRead}.
     *
     * @param id the id of the read
     * @param consistency the required consistency
     * @param timeoutNanos how long its caller waits
     */
    record Read(long id, Consistency consistency, long timeoutNanos) implements MemberEvent {}

    /**
     * A watch: {@link MemberEffects.WatchNotice}s until {@link MemberEffects.WatchNotice.Ended}.
     *
     * @param id the id of the watch; {@link Cancel} ends it
     * @param target what it reports
     */
    record Watch(long id, WatchTarget target) implements MemberEvent {}

    /**
     * The caller of an {@link Acquire} is gone: it leaves the queue, and a grant that it did not receive is
     * released. Its answer may come in the same step, so the caller need not know whether there was one.
     *
     * @param id the id of that claim
     * @param command the command of that claim
     */
    record GiveBack(long id, Command.AcquireLock command) implements MemberEvent {}

    /**
     * The connection of an {@link Acquire} has broken. It is given back like by {@link GiveBack}, unless its
     * claimant repeats it soon.
     *
     * @param id the id of that claim
     * @param command the command of that claim
     */
    record CutOff(long id, Command.AcquireLock command) implements MemberEvent {}

    /** The caller of a request, candidacy or watch is gone. */
    record Cancel(long id) implements MemberEvent {}

    /** An event for a {@link Part}. Each part defines its own. */
    non-sealed interface OfPart extends MemberEvent {}

    /**
     * The time of day. It is expected once a second, and as the first event after the machine slept: some
     * monotonic clocks stop meanwhile, so that a session would seem guaranteed for too long. Parts may write
     * it into the log.
     *
     * @param millis since 1970
     */
    record WallClock(long millis) implements MemberEvent {}

    // Operators. Answered by Changed, NotAllowed or Failed.

    /** The cluster's latch is set: this member may vote. */
    record Activate(long id) implements MemberEvent {}

    /** Change the voters, if the epoch is still {@code expectedEpoch}; only the leader does that. */
    record Reconfigure(long id, int expectedEpoch, List<UUID> voters) implements MemberEvent {}

    /** Add an observer. Idempotent by UUID; only the leader does that. */
    record AddObserver(long id, UUID uuid, String address) implements MemberEvent {}

    /** Remove an observer. Idempotent by UUID; only the leader does that. */
    record RemoveObserver(long id, UUID uuid) implements MemberEvent {}

    /**
     * Raise the level of the formats that all members share to {@code level}, or to the highest that every
     * member supports when it is 0. Nothing changes when the level is already that high; only the leader does
     * that.
     */
    record RaiseLevel(long id, int level) implements MemberEvent {}

    /** Hand leadership to this voter; answered when the hand-over has begun. */
    record TransferTo(long id, UUID target) implements MemberEvent {}
}
