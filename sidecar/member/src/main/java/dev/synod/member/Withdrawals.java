package dev.synod.member;

import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Reply;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Withdraws claims on locks that no caller waits for any more: leaves the queue, and releases the lock if it
 * was already granted. A withdrawal is repeated until its outcome is known or the session has ended or left
 * (zk-ruby#49). A new claim of the same claimant waits for it, because a late withdrawal would undo a grant
 * that was reported. A withdrawal has no effect once the session was attached again, because a claim on
 * another member cannot wait for it. If the session was attached to this member again, the withdrawal is
 * repeated for the new attachment.
 */
final class Withdrawals {
    /** The claim of one claimant on one lock. */
    record LockClaim(String name, Claimant claimant) implements Comparable<LockClaim> {
        @Override
        public int compareTo(LockClaim other) {
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : claimant.compareTo(other.claimant);
        }
    }

    /** A caller that still accepts a grant that came before the cancel. */
    interface Caller {
        /**
         * The lock was granted, by the entry at {@code index} or before.
         *
         * @return whether the caller accepts it
         */
        boolean granted(long index);

        /**
         * The withdrawal has ended.
         *
         * @param certain false if the claim may remain, because the session was attached to another member
         *     before
         */
        void withdrawn(boolean certain);
    }

    private static final class Withdrawal {
        final LockClaim claim;
        final @Nullable Caller caller;
        long attachGeneration;
        /** Grants up to this revision may have been reported by another member. */
        long sinceRevision;
        final ArrayDeque<Runnable> next = new ArrayDeque<>();
        /** Token of the grant to be released; 0 while it is unknown whether there is one. */
        long token;
        boolean waits;

        Withdrawal(LockClaim claim, long attachGeneration, long sinceRevision, @Nullable Caller caller) {
            this.claim = claim;
            this.attachGeneration = attachGeneration;
            this.sinceRevision = sinceRevision;
            this.caller = caller;
        }

        long session() {
            return claim.claimant().session();
        }
    }

    /** Beyond this number, claims whose connections have broken are withdrawn at once. */
    private static final int POSTPONED_MAX = 4_096;

    private final MemberContext context;
    private final Proposals proposals;
    private final Attachments attachments;
    private final BiPredicate<LockClaim, Long> isReported;
    private final TreeMap<LockClaim, Withdrawal> underWay = new TreeMap<>();
    private final TreeMap<LockClaim, Deadlines.Key> postponed = new TreeMap<>();
    private final Deadlines<LockClaim> deadlines = new Deadlines<>();
    private long againAtNanos = Long.MAX_VALUE;

    Withdrawals(MemberContext context, Proposals proposals, Attachments attachments,
            BiPredicate<LockClaim, Long> isReported) {
        this.context = context;
        this.proposals = proposals;
        this.attachments = attachments;
        this.isReported = isReported;
    }

    long nextDeadlineNanos() {
        return Math.min(againAtNanos, deadlines.nextNanos());
    }

    /** Withdraws a claim without a caller. If its call may be repeated, that gets some time first. */
    void abandon(LockClaim claim, boolean mayBeRepeated) {
        boolean _ = callOff(claim);
        if (mayBeRepeated && postponed.size() < POSTPONED_MAX) {
            postponed.put(claim, deadlines.add(context.nowNanos() + context.timers.repetitionNanos(), claim));
        } else {
            begin(claim, null);
        }
    }

    /** Calls off a withdrawal that has not begun, and returns whether there was one. */
    boolean callOff(LockClaim claim) {
        Deadlines.Key deadline = postponed.remove(claim);
        if (deadline != null) {
            deadlines.remove(deadline);
        }
        return deadline != null;
    }

    /** Withdraws a claim; {@code caller} may be null, and is ignored when a withdrawal is already running. */
    void begin(LockClaim claim, @Nullable Caller caller) {
        long generation = attachments.generation(claim.claimant().session());
        if (generation == 0 || underWay.containsKey(claim)) {
            return;
        }
        long since = attachments.sinceRevision(claim.claimant().session());
        Withdrawal withdrawal = new Withdrawal(claim, generation, since, caller);
        underWay.put(claim, withdrawal);
        send(withdrawal);
    }

    /**
     * Runs {@code next} once no withdrawal of this claim is under way: at once, when there is none.
     *
     * @return whether it has to wait
     */
    boolean after(LockClaim claim, Runnable next) {
        Withdrawal withdrawal = underWay.get(claim);
        if (withdrawal == null) {
            next.run();
            return false;
        }
        withdrawal.next.add(next);
        return true;
    }

    /**
     * Forgets what {@link #after} has to run. Without a leader a withdrawal does not end, so calls that fail
     * meanwhile would take more and more memory.
     */
    void forget(LockClaim claim, Runnable next) {
        Withdrawal withdrawal = underWay.get(claim);
        if (withdrawal != null) {
            withdrawal.next.remove(next);
        }
    }

    /** Number of calls that {@link #after} keeps. */
    int waiting() {
        int waiting = 0;
        for (Withdrawal withdrawal : underWay.values()) {
            waiting += withdrawal.next.size();
        }
        return waiting;
    }

    private void send(Withdrawal withdrawal) {
        LockClaim claim = withdrawal.claim;
        Command command = new Command.WithdrawLock(claim.claimant().session(), withdrawal.attachGeneration,
                claim.name(), claim.claimant().owner(), withdrawal.token);
        proposals.submit(CommandCodec.encode(command), Proposal.Kind.OWN, Long.MAX_VALUE,
                new Proposal.Outcome((index, _, reply) -> replied(withdrawal, index, reply),
                        (_, _) -> failed(withdrawal)));
    }

    private void replied(Withdrawal withdrawal, long index, Reply reply) {
        boolean nothing = reply instanceof Reply.Done done && !done.changed();
        if (nothing && isAttachedAgain(withdrawal)) {
            again(withdrawal); // it may have had no effect
        } else if (withdrawal.token != 0 || !(reply instanceof Reply.Granted granted)) {
            end(withdrawal, !nothing);
        } else if (withdrawal.caller != null && withdrawal.caller.granted(index)) {
            finish(withdrawal);
        } else if (isReported.test(withdrawal.claim, granted.token())
                || granted.token() <= withdrawal.sinceRevision) {
            end(withdrawal, true);
        } else {
            withdrawal.token = granted.token();
            send(withdrawal);
        }
    }

    private void failed(Withdrawal withdrawal) {
        long generation = attachments.generation(withdrawal.session());
        boolean attached = generation == withdrawal.attachGeneration || isAttachedAgain(withdrawal);
        if (context.fault() != null || !attached) {
            end(withdrawal, false);
        } else {
            again(withdrawal);
        }
    }

    /**
     * Whether the session was attached to this member again since the withdrawal began, or is being attached.
     */
    private boolean isAttachedAgain(Withdrawal withdrawal) {
        return attachments.isAttaching(withdrawal.session())
                || attachments.generation(withdrawal.session()) > withdrawal.attachGeneration;
    }

    private void again(Withdrawal withdrawal) {
        withdrawal.waits = true;
        againAtNanos = Math.min(againAtNanos, context.nowNanos() + context.timers.withdrawalRetryNanos());
    }

    /** Continues for the session's current attachment, if it is attached to this member. */
    private void renew(Withdrawal withdrawal) {
        long generation = attachments.generation(withdrawal.session());
        if (generation > withdrawal.attachGeneration + 1) {
            // In between the session was attached to another member.
            withdrawal.sinceRevision = attachments.sinceRevision(withdrawal.session());
        }
        withdrawal.attachGeneration = Math.max(withdrawal.attachGeneration, generation);
    }

    private void end(Withdrawal withdrawal, boolean certain) {
        underWay.remove(withdrawal.claim);
        if (withdrawal.caller != null) {
            withdrawal.caller.withdrawn(certain);
        }
        withdrawal.next.forEach(Runnable::run);
    }

    /** The caller accepted the grant. */
    private void finish(Withdrawal withdrawal) {
        underWay.remove(withdrawal.claim);
        withdrawal.next.forEach(Runnable::run);
    }

    /** Begins withdrawals that were postponed, and repeats those that were refused. */
    void tick() {
        for (LockClaim due = deadlines.takeDue(context.nowNanos()); due != null;
                due = deadlines.takeDue(context.nowNanos())) {
            postponed.remove(due);
            begin(due, null);
        }
        if (context.nowNanos() < againAtNanos) {
            return;
        }
        againAtNanos = Long.MAX_VALUE;
        for (Withdrawal withdrawal : List.copyOf(underWay.values())) {
            if (withdrawal.waits) {
                withdrawal.waits = false;
                renew(withdrawal);
                send(withdrawal);
            }
        }
    }
}
