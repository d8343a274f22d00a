package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.member.Proposal.Kind;
import dev.synod.member.Proposal.Outcome;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Effects;
import dev.synod.paxos.Event;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Role;
import dev.synod.state.Applied;
import dev.synod.state.Reply;
import dev.synod.state.ReplyCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Commands on their way into the log and their replies on the way back.
 *
 * <p>A command waits until there is a leader and the window has space; then it is proposed here, or forwarded
 * to the leader whose heartbeats arrive. An entry never changes its index, so a proposal has failed when
 * another entry was decided at its index, and any command may then be proposed again. A command that was
 * forwarded and not answered may still be decided, so it is repeated only if that does no harm.
 */
final class Proposals extends Part {
    /** Maximum number of bytes of commands in one frame to the leader. */
    private static final int FORWARD_BYTES = 1 << 20;

    private final MemberContext context;
    private final Levels levels;
    private final Digests digests;
    private final List<Part> parts;
    private final Admission admission;
    private final FullDisks fullDisks;
    private final WaitingCommands waiting = new WaitingCommands();
    private final TreeMap<Long, List<Proposal>> proposed = new TreeMap<>();
    private final TreeMap<Long, Proposal> forwarded = new TreeMap<>();
    private final UnansweredForwards unanswered;
    private final Deadlines<Proposal> deadlines = new Deadlines<>();
    private long lastForwardId;
    private Ballot forwardTerm = Ballot.BOTTOM;
    private long forwardFromNanos = Long.MIN_VALUE;
    /** The ballot at which the last applied entry was proposed. */
    private Ballot appliedBallot = Ballot.BOTTOM;
    /** When this member last knew a leader. */
    private long ledNanos;
    private boolean dirty;

    /** @param firstForwardId higher than all ids of earlier runs of this member */
    Proposals(MemberContext context, Levels levels, Digests digests, List<Part> parts, long firstForwardId) {
        this.context = context;
        this.levels = levels;
        this.digests = digests;
        this.parts = parts;
        this.admission = new Admission(context);
        this.fullDisks = new FullDisks(context);
        this.unanswered = new UnansweredForwards(context, forwarded);
        this.lastForwardId = firstForwardId;
    }

    // ---- in -----------------------------------------------------------------------------------------------

    void submit(Bytes body, Kind kind, long timeoutNanos, Outcome outcome) {
        submit(body, kind, timeoutNanos, timeoutNanos, outcome);
    }

    /**
     * Submits a command that may wait for slow disks until {@code limitNanos} have passed. Once it was sent,
     * only time without a leader counts for its timeout, because a failure would not stop it from taking
     * effect, and the next attempt would be just as slow.
     */
    void submit(Bytes body, Kind kind, long timeoutNanos, long limitNanos, Outcome outcome) {
        if (context.fault() != null || kind.isBounded() && !context.belongs()) {
            outcome.onFailure().failed(Failure.UNAVAILABLE, false);
            return;
        }
        Proposal proposal = new Proposal(body, kind, outcome);
        for (Part part : parts) {
            part.submitted(proposal.head);
        }
        if (kind.isBounded() && waiting.isCrowdedFor(proposal, context.options)) {
            outcome.onFailure().failed(Failure.BUSY, false);
            return;
        }
        proposal.timeoutNanos = timeoutNanos;
        proposal.limitAtNanos = Deadlines.after(context.nowNanos(), limitNanos);
        long deadline = Deadlines.after(context.nowNanos(), timeoutNanos);
        if (deadline != Long.MAX_VALUE) {
            proposal.deadline = deadlines.add(deadline, proposal);
        }
        waiting.add(proposal);
        dirty = true;
    }

    /** Adds a command that must be proposed before all others. */
    void submitFirst(Bytes body, Outcome outcome) {
        waiting.addFirst(new Proposal(body, Kind.OF_THIS_LEADER, outcome));
        dirty = true;
    }

    /** Whether {@link #flush} may have new work since it last ran. */
    boolean isDirty() {
        return dirty;
    }

    /** Whether this member leads, and commands wait for space in its window. */
    boolean hasBacklog() {
        return !waiting.isEmpty() && context.replica.role() == Role.LEADER;
    }

    int waitingCount() {
        return waiting.count() + proposed.size() + forwarded.size();
    }

    /** The members whose disks are full. */
    FullDisks fullDisks() {
        return fullDisks;
    }

    @Override
    public long nextDeadlineNanos() {
        long next = Math.min(deadlines.nextNanos(), fullDisks.nextDeadlineNanos());
        if (!waiting.isEmpty() && forwardFromNanos > context.nowNanos()) {
            next = Math.min(next, forwardFromNanos);
        }
        return Math.min(next, unanswered.nextDeadlineNanos());
    }

    // ---- out ----------------------------------------------------------------------------------------------

    @Override
    public void tick() {
        fullDisks.tick();
        if (context.replica.leader() != null) {
            ledNanos = context.nowNanos();
        }
        for (Proposal late = deadlines.takeDue(context.nowNanos()); late != null;
                late = deadlines.takeDue(context.nowNanos())) {
            if (!late.done) {
                extendOrFail(late);
            }
        }
        noteTerm();
        if (context.replica.lags()) { // it will not learn what became of its proposals as a leader
            unanswered(takeProposed(proposal -> true));
        }
        if (!forwarded.isEmpty()) {
            unanswered(unanswered.takeLost());
        }
    }

    private void extendOrFail(Proposal late) {
        boolean wasSent = late.mayLive || late.isOnItsWay();
        long untilNanos = Math.min(late.limitAtNanos, Deadlines.after(ledNanos, late.timeoutNanos));
        if (wasSent && untilNanos > context.nowNanos()) {
            late.deadline = deadlines.add(untilNanos, late);
        } else {
            late.deadline = null;
            fail(late, Failure.NO_LEADER, wasSent);
        }
    }

    /** Proposes or forwards as many waiting commands as possible. */
    void flush() {
        dirty = false;
        boolean leads = context.replica.role() == Role.LEADER;
        if (!leads && !waiting.isEmpty()) {
            dropOwn();
        }
        if (waiting.isEmpty() || !levels.serves()) {
            return;
        }
        if (digests.diverged()) {
            // The leader's own commands stay: without them no session could be renewed.
            failWaiting(Failure.DIVERGED, proposal -> true);
        }
        if (leads) {
            parts.forEach(Part::beforeProposing);
            propose();
        } else {
            forward();
        }
    }

    /** Drops commands that are useful only while this member leads. */
    private void dropOwn() {
        for (Proposal proposal : waiting.all()) {
            if (!proposal.done && proposal.kind.endsWithLeadership()) {
                fail(proposal, Failure.NO_LEADER, false);
            }
        }
    }

    private void failWaiting(Failure reason, Predicate<Proposal> which) {
        for (Proposal proposal : waiting.all()) {
            if (!proposal.done && proposal.kind != Kind.OF_THIS_LEADER && which.test(proposal)) {
                fail(proposal, reason, proposal.mayLive);
            }
        }
    }

    /** Whether the command adds anything to the state. */
    private boolean grows(Proposal proposal) {
        return context.state().growthOf(proposal.body).grows();
    }

    private void propose() {
        boolean diskFull = fullDisks.preventGrowth();
        if (diskFull) {
            failWaiting(Failure.DISK_FULL, this::grows);
        }
        int most = Integer.MAX_VALUE;
        while (most > 0 && !waiting.isEmpty() && !context.work.isEnough()) {
            List<Proposal> next = chunk(most);
            if (!context.replica.hasSpaceFor(bodiesOf(next))) {
                most = next.size() / 2; // checked before admission, which decodes every command
                continue;
            }
            List<Proposal> chunk = admitted(next);
            if (chunk.isEmpty()) {
                continue; // none of them has space in the state
            }
            Effects effects = context.paxos(new Event.Propose(bodiesOf(chunk), diskFull));
            Effects.Refusal refusal = effects.refusal();
            if (refusal == null) {
                proposed(chunk, effects.proposedFrom(), effects.proposedAt());
                most = Integer.MAX_VALUE;
            } else {
                most = mostAfter(refusal, chunk);
            }
        }
    }

    private static List<Bytes> bodiesOf(List<Proposal> proposals) {
        List<Bytes> bodies = new ArrayList<>(proposals.size());
        for (Proposal proposal : proposals) {
            bodies.add(proposal.body);
        }
        return bodies;
    }

    /**
     * How many commands to propose at once after {@code chunk} was refused; 0 to try again in a later step.
     */
    private int mostAfter(Effects.Refusal refusal, List<Proposal> chunk) {
        boolean alone = chunk.size() == 1;
        return switch (refusal) {
            case BUSY -> chunk.size() / 2;
            case NOT_ALLOWED -> {
                if (alone) {
                    fail(chunk.getFirst(), Failure.TOO_LARGE, false);
                }
                yield 1;
            }
            case DISK_FULL -> {
                if (alone) {
                    failWaiting(Failure.DISK_FULL, proposal -> true);
                }
                yield alone ? 0 : 1;
            }
            case NOT_LEADER, CHANGING, WRONG_EPOCH -> 0;
        };
    }

    /** The next commands that may fit the window, at least one; they stay where they are. */
    private List<Proposal> chunk(int most) {
        MemberOptions options = context.options;
        long space = options.paxos().windowEntries() - context.replica.proposalsUndecided();
        int entriesMax = Math.clamp(space, 1, most);
        return waiting.next(entriesMax, options.paxos().windowBytes() / 2);
    }

    /** Returns the commands that the state has space for, and refuses the others. */
    private List<Proposal> admitted(List<Proposal> chunk) {
        admission.begin();
        List<Proposal> admitted = new ArrayList<>(chunk.size());
        for (Proposal proposal : chunk) {
            if (context.work.isEnough()) {
                break;
            }
            Reply.Refused refused = admission.refusalOf(proposal.body);
            if (refused == null) {
                admitted.add(proposal);
            } else {
                waiting.remove(proposal);
                reply(proposal, 0, context.state().revision(), refused);
            }
        }
        return admitted;
    }

    private void proposed(List<Proposal> chunk, long from, @Nullable Ballot ballot) {
        admission.proposed(from);
        long index = from;
        for (Proposal proposal : chunk) {
            waiting.remove(proposal);
            proposal.ballot = ballot == null ? Ballot.BOTTOM : ballot;
            proposed.computeIfAbsent(index++, at -> new ArrayList<>(1)).add(proposal);
        }
    }

    private void forward() {
        Ballot term = term();
        UUID leader = leaderAt(term);
        int space = 4 * context.options.paxos().windowEntries() - forwarded.size();
        if (leader == null || context.nowNanos() < forwardFromNanos || space <= 0) {
            return;
        }
        forwardTerm = term;
        while (!waiting.isEmpty() && space > 0) {
            List<Bytes> commands = new ArrayList<>();
            long firstId = lastForwardId + 1;
            for (Proposal proposal : waiting.next(space, FORWARD_BYTES)) {
                waiting.remove(proposal);
                commands.add(proposal.body);
                proposal.forwarded = true;
                proposal.forwardedNanos = context.nowNanos();
                forwarded.put(++lastForwardId, proposal);
            }
            space -= commands.size();
            context.send(leader, new PeerMessage.Forward(context.nonce, firstId, term, commands));
        }
    }

    /** The ballot of the leader. Either its heartbeats or its entries may arrive first. */
    private Ballot term() {
        return Ballot.max(context.replica.leaderBallot(), appliedBallot);
    }

    private void noteTerm() {
        if (!forwarded.isEmpty() && !term().equals(forwardTerm)) {
            leaderLost();
        }
    }

    /** The owner of this ballot, if the protocol still follows it; else null. */
    private @Nullable UUID leaderAt(Ballot term) {
        UUID leader = context.replica.leader();
        MemberRef named = context.replica.configuration().voterNumbered(term.member());
        if (leader == null || named == null || leader.equals(context.self)) {
            return null;
        }
        return named.uuid().equals(leader) ? leader : null;
    }

    // ---- back ---------------------------------------------------------------------------------------------

    /** The entry at {@code index} is applied; {@code applied} is null when it was no command. */
    void applied(long index, Ballot proposedAt, @Nullable Applied applied) {
        admission.applied(index);
        dirty |= !waiting.isEmpty();
        if (!proposedAt.equals(appliedBallot)) {
            // No entry of an earlier leader can follow, and an idle log would never reach their indexes.
            appliedBallot = proposedAt;
            noteTerm();
            takeProposed(proposal -> proposal.ballot.isBelow(proposedAt)).reversed().forEach(this::replaced);
        }
        if (proposed.isEmpty() || proposed.firstKey() > index) {
            return;
        }
        List<Proposal> here = proposed.remove(index);
        if (here == null) {
            return;
        }
        for (Proposal proposal : here) {
            if (proposal.done) {
                continue;
            }
            if (applied != null && proposal.ballot.equals(proposedAt)) {
                reply(proposal, index, applied.revision(), applied.reply());
            } else {
                replaced(proposal);
            }
        }
    }

    /** The entry of this proposal will never be decided. */
    private void replaced(Proposal proposal) {
        if (proposal.kind.endsWithLeadership()) {
            fail(proposal, Failure.NO_LEADER, false);
        } else {
            again(List.of(proposal));
        }
    }

    /** Removes these proposals from their indexes, and returns those without an outcome in their order. */
    private List<Proposal> takeProposed(Predicate<Proposal> which) {
        List<Proposal> taken = new ArrayList<>();
        for (List<Proposal> atIndex : proposed.values()) {
            for (Proposal proposal : atIndex) {
                if (!proposal.done && which.test(proposal)) {
                    taken.add(proposal);
                }
            }
            atIndex.removeIf(which);
        }
        proposed.values().removeIf(List::isEmpty);
        return taken;
    }

    /**
     * Entries up to {@code index} were replaced by a snapshot: the outcome of proposals among them is unknown
     * here.
     */
    void skippedTo(long index) {
        admission.applied(index);
        List<Proposal> skipped = new ArrayList<>();
        while (!proposed.isEmpty() && proposed.firstKey() <= index) {
            skipped.addAll(proposed.pollFirstEntry().getValue());
        }
        unanswered(skipped);
    }

    /** The leader has changed or cannot be reached: commands forwarded to it will not be answered. */
    void leaderLost() {
        List<Proposal> lost = new ArrayList<>(forwarded.values());
        forwarded.clear();
        unanswered(lost);
    }

    /** The outcome of these commands will not be reported: those that may be repeated are proposed again. */
    private void unanswered(List<Proposal> proposals) {
        if (proposals.isEmpty()) {
            return;
        }
        List<Proposal> repeated = new ArrayList<>();
        for (Proposal proposal : proposals) {
            if (proposal.done) {
                continue;
            }
            if (proposal.kind == Kind.REPEATABLE || proposal.kind == Kind.OWN) {
                proposal.mayLive = true;
                repeated.add(proposal);
            } else {
                fail(proposal, Failure.NO_LEADER, true);
            }
        }
        again(repeated);
    }

    /** Puts them before later commands, in their own order. */
    private void again(List<Proposal> proposals) {
        for (Proposal proposal : proposals.reversed()) {
            proposal.ballot = Ballot.BOTTOM;
            proposal.forwarded = false;
            waiting.addFirst(proposal);
            dirty = true;
        }
    }

    private void reply(Proposal proposal, long index, long revision, Reply reply) {
        finish(proposal);
        Failure unknown = proposal.mayLive ? unknownOutcome(reply) : null;
        if (unknown != null) {
            proposal.outcome.onFailure().failed(unknown, true);
        } else {
            proposal.outcome.onReply().replied(index, revision, reply);
        }
    }

    /** The failure to report if the reply to a repetition says nothing about the earlier attempt, or null. */
    private static @Nullable Failure unknownOutcome(Reply reply) {
        if (!(reply instanceof Reply.Refused refused)) {
            return null;
        }
        return switch (refused.reason()) {
            case SESSION_ENDED, SESSION_NOT_FOUND -> Failure.SESSION_OVER;
            case REQUEST_ACKNOWLEDGED -> Failure.NO_LEADER; // the session still exists
            default -> null;
        };
    }

    private void fail(Proposal proposal, Failure reason, boolean maybeApplied) {
        boolean waits = !proposal.isOnItsWay();
        finish(proposal);
        if (waits) {
            waiting.remove(proposal);
        }
        proposal.outcome.onFailure().failed(reason, maybeApplied);
    }

    private void finish(Proposal proposal) {
        proposal.done = true;
        if (proposal.deadline != null) {
            deadlines.remove(proposal.deadline);
        }
    }

    @Override
    public void failAll() {
        List<Proposal> all = waiting.all();
        proposed.values().forEach(all::addAll);
        all.addAll(forwarded.values());
        for (Proposal proposal : all) {
            if (!proposal.done) {
                fail(proposal, Failure.UNAVAILABLE, proposal.mayLive || proposal.isOnItsWay());
            }
        }
        proposed.clear();
        forwarded.clear();
    }

    // ---- from the leader ----------------------------------------------------------------------------------

    void onBacklog(PeerMessage.Backlog message) {
        if (message.nonce() == context.nonce) {
            unanswered.waitAgainFrom(message.firstId());
        }
    }

    void onForwarded(PeerMessage.Forwarded message) {
        if (message.nonce() != context.nonce) {
            return; // for a process with a copy of this volume
        }
        for (PeerMessage.Outcome outcome : message.outcomes()) {
            Proposal proposal = forwarded.remove(outcome.id());
            if (proposal != null && !proposal.done) {
                settle(proposal, outcome);
            }
        }
    }

    /**
     * An immediate repetition would be refused as quickly, and two members could keep each other busy with
     * it.
     */
    private void restForwarding() {
        forwardFromNanos = context.nowNanos() + context.timers.refusedRetryNanos();
    }

    private void settle(Proposal proposal, PeerMessage.Outcome outcome) {
        Failure failure = outcome.failure();
        if (failure == null) {
            Reply reply;
            try {
                reply = ReplyCodec.decode(outcome.reply());
            } catch (MalformedException e) {
                unanswered(List.of(proposal)); // of a later version
                return;
            }
            reply(proposal, outcome.index(), outcome.revision(), reply);
        } else if (outcome.maybeApplied()) {
            restForwarding();
            unanswered(List.of(proposal));
        } else if (failure == Failure.NO_LEADER || failure == Failure.BUSY) {
            restForwarding();
            again(List.of(proposal));
        } else {
            fail(proposal, failure, proposal.mayLive);
        }
    }
}
