package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.member.MemberEffects.ClaimNotice;
import dev.synod.member.Withdrawals.LockClaim;
import dev.synod.state.Applied;
import dev.synod.state.Cause;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.Domain;
import dev.synod.state.Reply;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The locks and elections that clients of this member wait for, until the state shows the outcome.
 *
 * <ol>
 *   <li>A claim that was granted or queued is looked up in the state once this member has applied that
 *   command. From then on it follows the events of the state, so that no later event is missed and no earlier
 *   one is counted.
 *   <li>A grant is reported only while the session is ACTIVE here; otherwise it is held back until the
 *   session is ACTIVE again or has ended.
 *   <li>When the last waiting call of a claimant ends without the lock, a remaining place in the queue or a
 *   late grant is withdrawn. After a broken connection, the claimant first gets time to repeat the call.
 * </ol>
 */
final class Claims extends Part {
    private enum Stage {
        /** The command waits to be proposed, or is not decided yet. */
        SUBMITTED,
        /** It was granted or queued by an entry that is not applied here yet. */
        UNSEEN,
        /** The claim waits in the queue. */
        QUEUED,
        /** Granted; the grant is held back or was reported. */
        GRANTED
    }

    /** The claimed lock or election, and the claimant. */
    private record Key(boolean election, String name, Claimant claimant) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int byKind = Boolean.compare(election, other.election);
            int byName = byKind != 0 ? byKind : name.compareTo(other.name);
            return byName != 0 ? byName : claimant.compareTo(other.claimant);
        }

        LockClaim ofLock() {
            return new LockClaim(name, claimant);
        }
    }

    /** The calls for one claim. */
    private static final class Calls {
        final List<Claim> claims = new ArrayList<>(1);
        /** An earlier call may have left a place in the queue or a grant. */
        boolean leavesSomething;
    }

    /**
     * A grant and the calls that received it. When the last of them gives the grant back, it is released. If
     * the list is full, there may be more calls, so the grant stays with the session.
     */
    private record Told(long token, List<Long> calls) {
        static final int CALLS_MAX = 8;
    }

    private static final class Claim {
        final long id;
        final Key key;
        final long timeoutNanos;
        /** Until when its caller waits for other clients, and therefore also for slow disks. */
        long waitsUntilNanos = Long.MAX_VALUE;
        Stage stage = Stage.SUBMITTED;
        long seenAt;
        long token;
        boolean told;
        /** Its time in the queue is over; the result of the cancel command is its answer. */
        boolean leaving;
        /** No caller waits for its answer. */
        boolean abandoned;
        boolean mayBeRepeated;
        Deadlines.@Nullable Key deadline;
        /** While it waits for a withdrawal before its command is submitted. */
        Deadlines.@Nullable Key submittedBy;
        /** Submits the command after that withdrawal. */
        @Nullable Runnable submission;

        Claim(long id, Key key, long timeoutNanos) {
            this.id = id;
            this.key = key;
            this.timeoutNanos = timeoutNanos;
        }

        long session() {
            return key.claimant().session();
        }
    }

    private final MemberContext context;
    private final Proposals proposals;
    private final Attachments attachments;
    private final Withdrawals withdrawals;
    /** Locks whose grants were reported to callers and are still held. */
    private final TreeMap<Key, Told> held = new TreeMap<>();
    private final TreeMap<Long, Claim> byId = new TreeMap<>();
    private final TreeMap<Key, Calls> byKey = new TreeMap<>();
    private final Deadlines<Claim> deadlines = new Deadlines<>();
    /** Claims that wait for a withdrawal, which cannot end without a leader. */
    private final Deadlines<Claim> unsubmitted = new Deadlines<>();
    /** The claims in {@link Stage#UNSEEN} by id, and all claims by session: a step must not visit all. */
    private final TreeMap<Long, Claim> unseen = new TreeMap<>();
    private final TreeSet<Claim> bySession =
            new TreeSet<>(Comparator.comparingLong(Claim::session).thenComparingLong(claim -> claim.id));

    Claims(MemberContext context, Proposals proposals, Attachments attachments) {
        this.context = context;
        this.proposals = proposals;
        this.attachments = attachments;
        this.withdrawals = new Withdrawals(context, proposals, attachments, this::isTold);
    }

    /** Number of calls that wait for a withdrawal, also of those that have ended. */
    int behindWithdrawals() {
        return withdrawals.waiting();
    }

    @Override
    public long nextDeadlineNanos() {
        return Math.min(withdrawals.nextDeadlineNanos(),
                Math.min(deadlines.nextNanos(), unsubmitted.nextNanos()));
    }

    // ---- asking -------------------------------------------------------------------------------------------

    void acquire(MemberEvent.Acquire event, Bytes encoded) {
        Command.AcquireLock command = event.command();
        Key key = new Key(false, command.name(), new Claimant(command.request().session(), command.owner()));
        Claim claim = new Claim(event.id(), key, event.timeoutNanos());
        if (!enter(claim)) {
            return;
        }
        if (withdrawals.callOff(key.ofLock())) {
            leavesSomething(claim);
        }
        claim.waitsUntilNanos = Deadlines.after(context.nowNanos(), command.queue() ? event.waitNanos() : 0);
        if (command.queue() && claim.waitsUntilNanos != Long.MAX_VALUE) {
            claim.deadline = deadlines.add(claim.waitsUntilNanos, claim);
        }
        Runnable submission = () -> submit(claim, encoded);
        if (withdrawals.after(key.ofLock(), submission)) {
            claim.submission = submission;
            claim.submittedBy =
                    unsubmitted.add(Deadlines.after(context.nowNanos(), event.timeoutNanos()), claim);
        }
    }

    void stand(MemberEvent.Stand event, Bytes encoded) {
        Command.Campaign command = event.command();
        Key key = new Key(true, command.name(),
                new Claimant(command.request().session(), command.candidate()));
        Claim claim = new Claim(event.id(), key, event.timeoutNanos());
        if (enter(claim)) {
            submit(claim, encoded);
        }
    }

    private boolean enter(Claim claim) {
        boolean attached = attachments.status(claim.session()) != null;
        if (!attached || byId.size() >= context.options.claimsMax()) {
            Failure reason = attached ? Failure.BUSY : Failure.SESSION_NOT_ATTACHED;
            context.out().answer(claim.id, new Answer.Failed(reason, false));
            return false;
        }
        if (context.lags()) { // a grant would not be reported, and would cost the session
            context.out().answer(claim.id, new Answer.Failed(Failure.UNAVAILABLE, false));
            return false;
        }
        byId.put(claim.id, claim);
        bySession.add(claim);
        byKey.computeIfAbsent(claim.key, key -> new Calls()).claims.add(claim);
        return true;
    }

    /**
     * A claimant that already holds the lock or is queued gets the same answer again: a claim may be repeated
     * until it is withdrawn.
     */
    private void submit(Claim claim, Bytes command) {
        if (byId.get(claim.id) != claim) {
            return; // it was cancelled while it waited for a withdrawal
        }
        submittedOrOver(claim);
        proposals.submit(command, Proposal.Kind.REPEATABLE, claim.timeoutNanos,
                claim.waitsUntilNanos - context.nowNanos(),
                new Proposal.Outcome((index, revision, reply) -> replied(claim, index, revision, reply),
                        (reason, maybeApplied) -> {
                            if (maybeApplied) {
                                leavesSomething(claim);
                            }
                            end(claim, new Answer.Failed(reason, maybeApplied));
                        }));
    }

    private void submittedOrOver(Claim claim) {
        if (claim.submittedBy != null) {
            unsubmitted.remove(claim.submittedBy);
            claim.submittedBy = null;
        }
        if (claim.submission != null) {
            withdrawals.forget(claim.key.ofLock(), claim.submission);
            claim.submission = null;
        }
    }

    private void replied(Claim claim, long index, long revision, Reply reply) {
        if (byId.get(claim.id) != claim) {
            return; // its session ended meanwhile
        }
        boolean taken = reply instanceof Reply.Granted || reply instanceof Reply.Queued;
        if (!taken) {
            end(claim, new Answer.Replied(revision, reply));
        } else if (claim.abandoned) {
            leavesSomething(claim);
            remove(claim);
        } else {
            unseen(claim, index);
            if (claim.leaving && reply instanceof Reply.Queued) {
                leaveQueue(claim);
            }
        }
    }

    private void unseen(Claim claim, long index) {
        unseen.put(claim.id, claim);
        claim.stage = Stage.UNSEEN;
        claim.seenAt = index;
    }

    // ---- following ----------------------------------------------------------------------------------------

    /** Looks up the claims that were granted or queued by entries that are applied now. */
    void look() {
        if (unseen.isEmpty()) {
            return;
        }
        for (Claim claim : List.copyOf(unseen.values())) {
            if (claim.seenAt <= context.state().appliedIndex() && unseen.remove(claim.id) != null) {
                claim.stage = Stage.QUEUED;
                compare(claim, context.state());
            }
        }
    }

    /** Updates a claim from {@code state}. */
    private void compare(Claim claim, StateMachine state) {
        long token = tokenOf(claim.key, state);
        int position = claim.key.election()
                ? state.positionOf(claim.key.name(), claim.key.claimant())
                : 0; // for locks, it is not reported
        boolean waits = position > 0
                || !claim.key.election() && state.claimsLock(claim.key.name(), claim.key.claimant());
        if (token != 0) {
            grant(claim, token);
        } else if (waits) {
            if (claim.stage == Stage.GRANTED) {
                left(claim, claim.token, Cause.TRANSFERRED);
            }
            queued(claim, position);
        } else {
            boolean alive = state.session(claim.session()) != null;
            Cause whileAlive = claim.key.election() ? Cause.RESIGNED : Cause.CANCELLED;
            left(claim, claim.token, alive ? whileAlive : Cause.SESSION_EXPIRED);
        }
    }

    private static long tokenOf(Key key, StateMachine state) {
        return state.tokenOf(key.election() ? Domain.ELECTION : Domain.LOCK, key.name(), key.claimant());
    }

    @Override
    public void applied(Applied applied) {
        if (byId.isEmpty() && held.isEmpty()) {
            return;
        }
        for (StateEvent event : applied.events()) {
            if (event instanceof StateEvent.LockLeft left) {
                held.remove(new Key(false, left.name(), left.claimant()));
            }
            switch (event) {
                case StateEvent.LockGranted e -> each(false, e.name(), e.holder().claimant(),
                        claim -> grant(claim, e.holder().token()));
                case StateEvent.LockLeft e -> each(false, e.name(), e.claimant(),
                        claim -> left(claim, e.token(), e.cause()));
                case StateEvent.LeaderElected e -> each(true, e.name(), e.leader().claimant(),
                        claim -> grant(claim, e.leader().token()));
                case StateEvent.CandidateQueued e -> each(true, e.name(), e.candidate().claimant(),
                        claim -> queued(claim,
                                context.state().positionOf(e.name(), e.candidate().claimant())));
                case StateEvent.ElectionLeft e -> each(true, e.name(), e.claimant(),
                        claim -> left(claim, e.token(), e.cause()));
                default -> {}
            }
        }
    }

    /** Handles an event of a claim. */
    private interface Step {
        void take(Claim claim);
    }

    private void each(boolean election, String name, Claimant claimant, Step step) {
        Calls calls = byKey.get(new Key(election, name, claimant));
        if (calls == null) {
            return;
        }
        for (Claim claim : List.copyOf(calls.claims)) {
            if (claim.stage == Stage.QUEUED || claim.stage == Stage.GRANTED) {
                step.take(claim);
            }
        }
    }

    @Override
    public void restored(StateMachine before) {
        StateMachine state = context.state();
        held.entrySet().removeIf(told -> tokenOf(told.getKey(), state) != told.getValue().token());
        for (Claim claim : List.copyOf(byId.values())) {
            if (claim.stage == Stage.QUEUED || claim.stage == Stage.GRANTED) {
                compare(claim, state);
            }
        }
    }

    // ---- telling ------------------------------------------------------------------------------------------

    private void queued(Claim claim, int position) {
        claim.stage = Stage.QUEUED;
        if (claim.key.election() && position > 0) {
            context.out().tell(new ClaimNotice.Queued(claim.id, position));
        }
    }

    private void grant(Claim claim, long token) {
        if (claim.stage == Stage.GRANTED && claim.token == token) {
            return;
        }
        claim.stage = Stage.GRANTED;
        claim.token = token;
        claim.told = false;
        tellGrant(claim);
    }

    private void tellGrant(Claim claim) {
        boolean active = attachments.isActive(claim.session());
        if (claim.told || !active) {
            return;
        }
        claim.told = true;
        if (claim.key.election()) {
            context.out().tell(new ClaimNotice.Granted(claim.id, claim.token));
            return;
        }
        Calls calls = byKey.get(claim.key);
        if (calls != null) {
            calls.leavesSomething = false; // from now on it belongs to the caller
        }
        Told grant = held.get(claim.key);
        if (grant == null || grant.token() != claim.token) {
            grant = new Told(claim.token, new ArrayList<>(1));
            held.put(claim.key, grant);
        }
        if (grant.calls().size() < Told.CALLS_MAX) {
            grant.calls().add(claim.id);
        }
        end(claim, new Answer.Replied(context.state().revision(), new Reply.Granted(claim.token)));
    }

    /** @param token the token of the grant that ended; 0 for a place in the queue */
    private void left(Claim claim, long token, Cause cause) {
        if (claim.stage == Stage.GRANTED && claim.token != token) {
            return; // of an earlier grant
        }
        if (!claim.key.election()) {
            end(claim, claim.leaving && cause == Cause.CANCELLED
                    ? new Answer.Failed(Failure.WAIT_TIMED_OUT, false)
                    : new Answer.Failed(Failure.CLAIM_LOST, false, cause, 0));
            return;
        }
        claim.token = 0;
        context.out().tell(new ClaimNotice.Left(claim.id, token, cause));
        if (cause == Cause.TRANSFERRED) {
            claim.stage = Stage.QUEUED;
        } else {
            remove(claim);
        }
    }

    /** A session is active again: grants that were held back are reported. */
    @Override
    public void sessionActive(long session) {
        for (Claim claim : claimsOf(session)) {
            if (claim.stage == Stage.GRANTED) {
                tellGrant(claim);
            }
        }
    }

    private List<Claim> claimsOf(long session) {
        var key = new Key(false, "", new Claimant(session, ""));
        var first = new Claim(Long.MIN_VALUE, key, 0);
        return List.copyOf(bySession.subSet(first, new Claim(Long.MAX_VALUE, key, 0)));
    }

    /** An application that is now attached to another member repeats there the claims that it needs. */
    @Override
    public void sessionOver(long session, SessionStatus how, Cause cause) {
        for (Claim claim : claimsOf(session)) {
            if (claim.abandoned) {
                continue;
            }
            if (how == SessionStatus.MOVED) {
                end(claim, new Answer.Failed(Failure.SESSION_NOT_ATTACHED, true));
            } else {
                left(claim, claim.token, cause);
            }
        }
    }

    private void end(Claim claim, Answer answer) {
        if (byId.get(claim.id) == claim && !claim.abandoned) {
            context.out().answer(claim.id, answer);
        }
        remove(claim);
    }

    private void leavesSomething(Claim claim) {
        Calls calls = byKey.get(claim.key);
        if (calls != null) {
            calls.leavesSomething = true;
        }
    }

    /** When the last call of a claim ends, withdraws a place in the queue or a grant that may remain. */
    private void remove(Claim claim) {
        if (byId.remove(claim.id) == null) {
            return;
        }
        unseen.remove(claim.id);
        bySession.remove(claim);
        if (claim.deadline != null) {
            deadlines.remove(claim.deadline);
        }
        submittedOrOver(claim);
        Calls calls = byKey.get(claim.key);
        if (calls == null) {
            return;
        }
        calls.claims.remove(claim);
        if (calls.claims.isEmpty()) {
            byKey.remove(claim.key);
            if (calls.leavesSomething && !claim.key.election()) {
                withdrawals.abandon(claim.key.ofLock(), claim.mayBeRepeated);
            }
        }
    }

    /** Whether this member reported exactly this grant to a caller; such a grant is not withdrawn. */
    private boolean isTold(LockClaim claim, long token) {
        Told told = held.get(new Key(false, claim.name(), claim.claimant()));
        return told != null && told.token() == token;
    }

    // ---- giving up ----------------------------------------------------------------------------------------

    /** Callers that time out leave the queue; the result of that command determines their answer. */
    @Override
    public void tick() {
        withdrawals.tick();
        for (Claim late = unsubmitted.takeDue(context.nowNanos()); late != null;
                late = unsubmitted.takeDue(context.nowNanos())) {
            late.submittedBy = null;
            end(late, new Answer.Failed(Failure.NO_LEADER, false));
        }
        for (Claim late = deadlines.takeDue(context.nowNanos()); late != null;
                late = deadlines.takeDue(context.nowNanos())) {
            late.deadline = null;
            if (late.leaving || isWantedByAnother(late)) {
                leavesSomething(late);
                end(late, new Answer.Failed(Failure.WAIT_TIMED_OUT, late.leaving));
            } else if (late.stage != Stage.GRANTED) {
                late.leaving = true;
                long end = Deadlines.after(context.nowNanos(), late.timeoutNanos);
                late.deadline = end == Long.MAX_VALUE ? null : deadlines.add(end, late);
                if (late.stage != Stage.SUBMITTED) {
                    leaveQueue(late);
                }
            }
        }
    }

    /** Whether another call still waits for the same claim, which then keeps its place in the queue. */
    private boolean isWantedByAnother(Claim claim) {
        Calls calls = byKey.get(claim.key);
        for (Claim other : calls == null ? List.<Claim>of() : calls.claims) {
            if (other != claim && !other.abandoned) {
                return true;
            }
        }
        return false;
    }

    /** Leaves the queue while the caller still waits: if the grant came first, the caller gets it. */
    private void leaveQueue(Claim claim) {
        withdrawals.begin(claim.key.ofLock(), new Withdrawals.Caller() {
            @Override
            public boolean granted(long index) {
                boolean waits = byId.get(claim.id) == claim && !claim.abandoned;
                leavesSomething(claim); // until a call receives the grant
                if (waits && claim.stage != Stage.GRANTED) {
                    unseen(claim, index);
                }
                return waits || byKey.containsKey(claim.key) || held.containsKey(claim.key);
            }

            @Override
            public void withdrawn(boolean certain) {
                if (byId.get(claim.id) == claim) {
                    end(claim, new Answer.Failed(Failure.WAIT_TIMED_OUT, !certain));
                }
            }
        });
    }

    /** The caller is gone. */
    void cancel(long id) {
        Claim claim = byId.get(id);
        if (claim == null || claim.abandoned) {
            return;
        }
        if (claim.stage == Stage.SUBMITTED && !claim.key.election()) {
            claim.abandoned = true; // a grant by this command is withdrawn
            return;
        }
        leavesSomething(claim);
        claim.abandoned = true;
        remove(claim);
    }

    /** The caller of an acquire is gone; a grant that another call received is kept. */
    void giveBack(long callId, Command.AcquireLock command, boolean mayBeRepeated) {
        Claim claim = byId.get(callId);
        if (claim != null) {
            claim.mayBeRepeated = mayBeRepeated;
            cancel(callId);
            return;
        }
        Key key = new Key(false, command.name(), new Claimant(command.request().session(), command.owner()));
        Told told = held.get(key);
        if (told == null || told.calls().size() == Told.CALLS_MAX
                || !told.calls().remove(Long.valueOf(callId)) || !told.calls().isEmpty()) {
            return;
        }
        held.remove(key);
        Calls calls = byKey.get(key);
        if (calls != null) {
            calls.leavesSomething = true; // another call of the same claimant is still waiting
        } else {
            withdrawals.abandon(key.ofLock(), mayBeRepeated);
        }
    }

    @Override
    public void failAll() {
        for (Claim claim : List.copyOf(byId.values())) {
            end(claim, new Answer.Failed(Failure.UNAVAILABLE, true));
        }
    }
}
