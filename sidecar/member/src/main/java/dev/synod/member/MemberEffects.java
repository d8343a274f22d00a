package dev.synod.member;

import dev.synod.paxos.Configuration;
import dev.synod.paxos.Effects;
import dev.synod.paxos.Seal;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.WalRecord;
import dev.synod.state.Cause;
import dev.synod.state.StateEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The actions that a step requests from its driver. The driver must, in this order:
 *
 * <ol>
 *   <li>hand {@link #batches()} to the write-ahead log, in order, each durable whole or not at all; several
 *   may share one fsync; then report {@link MemberEvent.Durable};
 *   <li>carry out {@link #snapshotActions()} and {@link #writeSnapshot()} in order;
 *   <li>send each of {@link #outgoing()} whose {@code afterSequence} is durable, keep the others until it is;
 *   frames to one peer keep their order as far as they can;
 *   <li>pass on {@link #answers()}, {@link #claimNotices()}, {@link #watchNotices()},
 *   {@link #sessionNotices()} and {@link #partOutput()}, before the next step.
 * </ol>
 *
 * The driver clears and reuses one instance. A crash may come between any two of these.
 */
public final class MemberEffects {
    /**
     * Records of one batch.
     *
     * @param sequence the number of the batch, from 1 and without gaps
     * @param records the records, in order
     */
    public record Batch(long sequence, List<WalRecord> records) {}

    /**
     * Write a snapshot of the state: its chunks may be encoded on another thread.
     *
     * @param state the state to write
     * @param level the level of the state, which determines the format of the file
     * @param configuration the configuration after the entry of its index
     * @param seal the seal of that configuration's epoch
     * @param base handed back in {@link MemberEvent.SnapshotWritten}
     */
    public record WriteSnapshot(dev.synod.state.StateSnapshot state, int level, Configuration configuration,
            Seal seal, long base) {}

    /**
     * The answer to a request.
     *
     * @param id the id of the request
     * @param answer the only answer to it
     */
    public record Answered(long id, Answer answer) {}

    /** A notification about a {@link MemberEvent.Stand}. */
    public sealed interface ClaimNotice {
        /** The claim's. */
        long id();

        /**
         * The candidate waits in the queue.
         *
         * @param position its position at that time, from 1
         */
        record Queued(long id, int position) implements ClaimNotice {}

        /**
         * It leads.
         *
         * @param token the fencing token
         */
        record Granted(long id, long token) implements ClaimNotice {}

        /**
         * It no longer leads or stands; the last notice unless the cause is {@link Cause#TRANSFERRED}, which
         * queues it again.
         *
         * @param token the token of the grant that ended; 0 when it was only a candidate
         */
        record Left(long id, long token, Cause cause) implements ClaimNotice {}
    }

    /** A notification of a watch. */
    public sealed interface WatchNotice {
        /** The watch's. */
        long id();

        /**
         * The watch has begun: it sees everything that was acknowledged before it was requested. A watch of a
         * lock or election shows its state now, from {@link Member#state()}.
         *
         * @param revision no change above it was reported yet
         */
        record Started(long id, long revision) implements WatchNotice {}

        /**
         * Changes of whole revisions, in order.
         *
         * @param revision all changes up to it were reported
         * @param events the changes
         */
        record Changes(long id, long revision, List<StateEvent> events) implements WatchNotice {}

        /**
         * All changes up to a revision that a quorum confirmed were reported.
         *
         * @param revision at least as high as any before
         */
        record Bookmark(long id, long revision) implements WatchNotice {}

        /**
         * The watch has a state or history to report, whose size its client has chosen. It stays silent until
         * the driver calls {@link Member#report}, which the driver does when it is that client's turn. A
         * watch of a group may show any state from this notice on.
         */
        record Due(long id) implements WatchNotice {}

        /**
         * Events were skipped (a snapshot was installed), or a group has changed: the watch shows its state
         * again.
         */
        record Reset(long id, long revision) implements WatchNotice {}

        /**
         * It has ended.
         *
         * @param reason UNAVAILABLE: ask another member, from the last revision seen; COMPACTED; BUSY
         * @param current the lowest revision kept, when compacted
         */
        record Ended(long id, Failure reason, long current) implements WatchNotice {}
    }

    /** A notification for the application of an attached session. */
    public sealed interface SessionNotice {
        /** The session's id. */
        long session();

        /**
         * The status of the session changed. The time of its guarantee changes with every renewal, without a
         * notification: see {@link Member#guaranteedForNanos}.
         *
         * @param attachGeneration the attach generation of the attachment
         * @param guaranteedUntilNanos the end of the guarantee, by the clock of {@link Member#step}
         */
        record Status(long session, long attachGeneration, SessionStatus status, long guaranteedUntilNanos)
                implements SessionNotice {}

        /**
         * The session still exists but has lost a lock or leadership without a request of its own.
         *
         * @param election whether it was a leadership
         * @param name the name of the lock or election
         * @param owner the owner within the session
         * @param token the token of the grant that ended
         * @param reason the text given by the operator that broke it; otherwise empty
         */
        record ClaimLost(
                long session, boolean election, String name, String owner, long token, Cause cause,
                String reason)
                implements SessionNotice {}
    }

    private final ArrayList<Batch> batches = new ArrayList<>();
    private final ArrayList<SnapshotAction> snapshotActions = new ArrayList<>();
    private final ArrayList<Effects.Outgoing> outgoing = new ArrayList<>();
    private final ArrayList<Answered> answers = new ArrayList<>();
    private final ArrayList<ClaimNotice> claimNotices = new ArrayList<>();
    private final ArrayList<WatchNotice> watchNotices = new ArrayList<>();
    private final ArrayList<SessionNotice> sessionNotices = new ArrayList<>();
    private final ArrayList<Part.Output> partOutput = new ArrayList<>();
    private @Nullable WriteSnapshot writeSnapshot;
    private @Nullable String fault;
    private boolean isOutdated;
    private boolean isUsual = true;

    /** Forgets everything, for the next step. */
    public void clear() {
        batches.clear();
        outgoing.clear();
        answers.clear();
        if (isUsual) {
            return;
        }
        isUsual = true;
        snapshotActions.clear();
        claimNotices.clear();
        watchNotices.clear();
        sessionNotices.clear();
        partOutput.clear();
        writeSnapshot = null;
        fault = null;
        isOutdated = false;
    }

    /** Whether there are only batches, frames and answers, as in most steps. A driver may skip the rest. */
    public boolean isUsual() {
        return isUsual;
    }

    /** The records for the write-ahead log. */
    public List<Batch> batches() {
        return batches;
    }

    /** Work for the snapshot store; {@code SnapshotAction.Take} is never among it. */
    public List<SnapshotAction> snapshotActions() {
        return snapshotActions;
    }

    /** A snapshot to be written, or null; no other is requested until this one is answered. */
    public @Nullable WriteSnapshot writeSnapshot() {
        return writeSnapshot;
    }

    /** Frames for peers. */
    public List<Effects.Outgoing> outgoing() {
        return outgoing;
    }

    /** Answers to requests. */
    public List<Answered> answers() {
        return answers;
    }

    /** Notifications for candidates in elections. */
    public List<ClaimNotice> claimNotices() {
        return claimNotices;
    }

    /** Notifications for watches. */
    public List<WatchNotice> watchNotices() {
        return watchNotices;
    }

    /** Notifications for applications. */
    public List<SessionNotice> sessionNotices() {
        return sessionNotices;
    }

    /** Everything for the clients of parts, in the order in which they must receive it. */
    public List<Part.Output> partOutput() {
        return partOutput;
    }

    /**
     * Why the member became FAULTY in this step, else null: it is silent from here on, frames that wait for a
     * batch are dropped, and it must be replaced.
     */
    public @Nullable String fault() {
        return fault;
    }

    /**
     * Whether the only {@link #fault()} is that this release is too old: the volume is intact, and a later
     * release can continue with it.
     */
    public boolean isOutdated() {
        return isOutdated;
    }

    void write(Batch batch) {
        batches.add(batch);
    }

    void act(SnapshotAction action) {
        isUsual = false;
        snapshotActions.add(action);
    }

    void write(WriteSnapshot snapshot) {
        isUsual = false;
        writeSnapshot = snapshot;
    }

    void send(Effects.Outgoing frame) {
        outgoing.add(frame);
    }

    void answer(long id, Answer answer) {
        answers.add(new Answered(id, answer));
    }

    void tell(ClaimNotice notice) {
        isUsual = false;
        claimNotices.add(notice);
    }

    void tell(WatchNotice notice) {
        isUsual = false;
        watchNotices.add(notice);
    }

    void tell(SessionNotice notice) {
        isUsual = false;
        sessionNotices.add(notice);
    }

    void tell(Part.Output output) {
        isUsual = false;
        partOutput.add(output);
    }

    void outdated() {
        isUsual = false;
        isOutdated = true;
    }

    void faulty(String why) {
        isUsual = false;
        fault = why;
    }
}
