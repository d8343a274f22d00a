package dev.synod.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Phase 1 of Paxos: how a candidate becomes leader. {@link LeaderElection} decides when a candidacy begins
 * and when it has failed.
 *
 * <ol>
 *   <li>The candidate sends Prepare for the whole open log ({@link Role#PREPARING}) while it writes its own
 *   promise.
 *   <li>When q1 voters have promised and its own promise is durable, it adopts the one log with the greatest
 *   (accepted ballot, last index), never a merge of several. If that log begins above the last entry of this
 *   member, the member fetches its snapshot first.
 *   <li>It writes the adopted log and LeaderStart in one batch, and leads ({@link Role#LEADER}).
 * </ol>
 */
final class Candidacy {
    /** First entry of the requested suffix when no entries are wanted. */
    private static final long BEYOND_EVERY_LOG = MessageValidation.NATURAL_MAX;

    private final Core core;
    private Ballot ballot = Ballot.BOTTOM;
    private @Nullable Ballot transferredBy;
    private final List<Vote> votes = new ArrayList<>();
    private LogPieces pieces = new LogPieces();

    Candidacy(Core core) {
        this.core = core;
    }

    Candidacy copy(Core copied) {
        Candidacy copy = new Candidacy(copied);
        copy.ballot = ballot;
        copy.transferredBy = transferredBy;
        for (Vote vote : votes) {
            copy.votes.add(vote.copy());
        }
        copy.pieces = pieces.copy();
        return copy;
    }

    /** The ballot of the last candidacy in this epoch, also after it was won or given up. */
    Ballot ballot() {
        return ballot;
    }

    void clear() {
        clearVotes();
        transferredBy = null;
    }

    void clearVotes() {
        pieces.keep(votes);
        votes.clear();
    }

    /** Called when another log was adopted, which makes the pieces useless. */
    void forgetPieces() {
        pieces.forget();
    }

    /** Called when an epoch was entered. */
    void entered() {
        forgetPieces();
        ballot = Ballot.bottomOf(core.epoch());
    }

    // ---- preparing ----------------------------------------------------------------------------------------

    /**
     * Asks for promises.
     *
     * @param own the ballot that this voter has just promised to itself
     * @param handedOverBy ballot of the leader that handed over, or null
     */
    void begin(Ballot own, @Nullable Ballot handedOverBy) {
        ballot = own;
        transferredBy = handedOverBy;
        for (MemberRef voter : core.electorate()) {
            sendPrepare(voter.uuid(), 0);
        }
        tryAdopt();
    }

    private void sendPrepare(UUID to, long suffixFrom) {
        Message.Prepare prepare = new Message.Prepare(
                ballot, core.accepted, core.log.last(), core.decided, suffixFrom, transferredBy);
        if (core.enteringEpoch()) {
            core.sendDurable(to, prepare); // I12
        } else {
            // I3: a restart may use this ballot again, but it has no entries until the own promise is
            // durable.
            core.send(to, prepare);
        }
    }

    /**
     * Sends Prepare again to a voter that missed it. The leader does so too, without requesting a suffix,
     * because its log has grown since.
     */
    void prepareAgain(UUID to) {
        sendPrepare(to, core.log.last() + 1);
    }

    /** Repeats the Prepare for the voters that have not promised. */
    void resend() {
        for (MemberRef voter : core.electorate()) {
            if (vote(voter.uuid()) == null) {
                // The answer to the first Prepare may be on its way, full of entries: do not request them
                // twice.
                sendPrepare(voter.uuid(), BEYOND_EVERY_LOG);
            } else {
                // Keeps the voters that promised from campaigning while a snapshot is being fetched.
                core.send(voter.uuid(), new Message.Heartbeat(ballot, 0, 0, 0, 0));
            }
        }
        tryAdopt();
    }

    void onPromise(UUID from, Message.Promise promise) {
        if (!core.isElector(from) || !promise.ballot().equals(ballot)) {
            return;
        }
        if (!MessageValidation.promise(core, promise)) {
            return;
        }
        core.peers.promised(from, promise);
        if (core.role() == Role.LEADER) {
            core.leadership.onPromise(from, promise);
            return;
        }
        if (core.role() != Role.PREPARING) {
            return;
        }
        Vote vote = vote(from);
        if (vote == null) {
            votes.add(pieces.voteOf(from, promise));
        } else {
            vote.extend(promise);
        }
        tryAdopt();
    }

    private @Nullable Vote vote(UUID from) {
        for (int i = 0; i < votes.size(); i++) {
            if (votes.get(i).from.equals(from)) {
                return votes.get(i);
            }
        }
        return null;
    }

    /**
     * The promise of a voter waits for its disk. The candidate waits only if it needs that promise: otherwise
     * a hung disk would keep a candidacy alive that fails for another reason.
     */
    void onHeartbeatAck(UUID from, Message.HeartbeatAck ack) {
        if (core.role() == Role.PREPARING && ack.ballot().equals(ballot) && core.isElector(from)
                && vote(from) == null && 1 + votes.size() < core.prepareQuorum()) {
            core.election.extendCandidacy();
        }
    }

    // ---- adopting -----------------------------------------------------------------------------------------

    void durable() {
        if (core.role() == Role.PREPARING) {
            tryAdopt();
        }
    }

    private boolean ownPromiseDurable() {
        return core.durableSequence >= core.promiseSequence;
    }

    void tryAdopt() {
        if (core.role() != Role.PREPARING
                || !ownPromiseDurable()
                || core.space.diskShut()
                || 1 + votes.size() < core.prepareQuorum()) {
            return;
        }
        Vote best = null;
        Ballot bestAccepted = core.accepted;
        long bestLast = core.log.last();
        for (Vote vote : votes) {
            if (Peers.isBelow(bestAccepted, bestLast, vote.promise.accepted(), vote.promise.last())) {
                best = vote;
                bestAccepted = vote.promise.accepted();
                bestLast = vote.promise.last();
            }
        }
        if (best == null) {
            adopt(null, core.log.last(), List.of(), core.accepted);
        } else {
            adoptFrom(best);
        }
    }

    private void adoptFrom(Vote best) {
        long from = best.promise.accepted().equals(core.accepted) ? core.log.last() : core.decided;
        Snapshot staged = null;
        if (from < best.promise.base()) {
            SnapshotRef snapshot = best.promise.snapshot();
            if (snapshot == null) {
                return;
            }
            staged = core.transfer.stagedOrBegin(snapshot, best.from);
            if (staged == null) {
                return;
            }
            if (staged.index() <= core.decided || staged.configuration().epoch() != core.epoch()) {
                votes.remove(best);
                return;
            }
            from = staged.index();
        }
        List<Entry> suffix = piecesFrom(best, from + 1);
        if (from + suffix.size() < best.promise.last()) {
            askForPiece(best.from, from + suffix.size() + 1);
            return;
        }
        if (!core.space.holds(suffix)) {
            core.election.expireCandidacy(); // a voter with space must lead
            return;
        }
        boolean followsStop = !suffix.isEmpty() && staged == null && core.acceptor.isStop(from);
        if (followsStop || !MessageValidation.entries(core, suffix, best.promise.accepted())) {
            votes.remove(best);
            forgetPieces();
            return;
        }
        adopt(staged, from, suffix, best.promise.accepted());
    }

    /** Requests the next piece of a log. Each new piece extends the candidacy. */
    private void askForPiece(UUID voter, long first) {
        if (!pieces.isAsked(voter, first)) {
            core.election.extendCandidacy();
        }
        if (pieces.ask(voter, first, core)) {
            sendPrepare(voter, first);
        }
    }

    private static List<Entry> piecesFrom(Vote best, long first) {
        List<Entry> pieces = new ArrayList<>();
        for (Entry entry : best.suffix) {
            if (entry.index() == first + pieces.size() && entry.index() <= best.promise.last()) {
                pieces.add(entry);
            }
        }
        return pieces;
    }

    /**
     * Writes one batch: the snapshot if there is one, the adopted log, LeaderStart, and the accepted ballot.
     */
    private void adopt(@Nullable Snapshot staged, long from, List<Entry> suffix, Ballot adoptedBallot) {
        if (staged != null) {
            core.install(staged);
        }
        core.log.truncate(from);
        long adoptedLast = from + suffix.size();
        boolean stopped = suffix.isEmpty()
                ? core.log.endsInStopSign() && core.log.last() > core.seal.index()
                : suffix.getLast().payload() instanceof Payload.StopSign;
        boolean leaderStart = !stopped;
        core.write(new WalRecord.Adopted(ballot, from, leaderStart ? adoptedLast + 1 : adoptedLast));
        for (Entry entry : suffix) {
            core.append(entry);
        }
        core.accepted = ballot;
        if (leaderStart) {
            core.append(new Entry(adoptedLast + 1, ballot, Payload.LeaderStart.INSTANCE));
        }
        core.roles.becomeLeader();
        core.election.won();
        core.leadership.begin(ballot, adoptedBallot, adoptedLast, leaderStart);
        for (Vote vote : votes) {
            core.leadership.onPromise(vote.from, vote.promise);
        }
        votes.clear();
        forgetPieces();
        core.leadership.tick(); // heartbeats after the Syncs, so that no follower treats its Sync as lost
    }

    long fingerprint(long hash) {
        long ownPromise = core.role() == Role.PREPARING ? core.unfinished(core.promiseSequence) : 0;
        long h = Fingerprint.add(Fingerprint.add(hash, ballot), ownPromise);
        h = Fingerprint.add(h, transferredBy);
        for (Vote vote : votes) {
            h = vote.fingerprint(h);
        }
        return Fingerprint.add(pieces.fingerprint(h), votes.size());
    }
}
