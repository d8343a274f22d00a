package dev.synod.member;

import dev.synod.member.PeerMessage.SessionRef;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Role;
import dev.synod.state.Applied;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Session;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The leader's timers for all sessions.
 *
 * <ol>
 *   <li>A new leader starts the full time to live of every session again once it has applied its first entry.
 *   An expiry of an earlier leader is applied by then, or never. Its own expiries follow
 *   {@link Command.LeaderEstablished}, for which renewals do not wait.
 *   <li>A renewal counts from its arrival, and is acknowledged only after a quorum confirmed that this leader
 *   still led after it: so no later leader can have started its timers before.
 *   <li>A session whose time ran out is ended by a command. From the proposal until its outcome is known, no
 *   renewal of that session is acknowledged. Otherwise a session could be both renewed and expired.
 *   <li>While this process did not run, renewals may have waited to be received: a gap in its own ticks
 *   extends every deadline by the gap (etcd#12528). A process that is always short of CPU has such a gap
 *   before every step, and must still end the sessions of dead applications. So between two renewals, gaps
 *   extend a deadline by at most one time to live, or by the longest gap if that is longer.
 *   <li>A session is renewed only if its member has applied the grants and losses that the session had at its
 *   previous renewal. Otherwise a member that learns nothing would keep its clients uninformed, and their
 *   locks held, without a limit. Sessions without a change are still renewed there.
 * </ol>
 */
final class Leases extends Part {
    private static final class Lease {
        final long attachGeneration;
        final long ttlNanos;
        long deadlineNanos;
        boolean ending;
        /** The entry that its member must have applied at the next renewal. */
        long awaitedIndex;
        /** How far gaps have extended the deadline since the last renewal. */
        private long extendedNanos;
        private long longestGapNanos;

        Lease(long attachGeneration, long ttlNanos, long deadlineNanos) {
            this.attachGeneration = attachGeneration;
            this.ttlNanos = ttlNanos;
            this.deadlineNanos = deadlineNanos;
        }

        void extend(long gapNanos) {
            longestGapNanos = Math.max(longestGapNanos, gapNanos);
            long most = Math.max(ttlNanos, longestGapNanos) - extendedNanos;
            long more = Math.min(gapNanos, most);
            extendedNanos += more;
            deadlineNanos += more;
        }

        void renew(long untilNanos) {
            deadlineNanos = Math.max(deadlineNanos, untilNanos);
            extendedNanos = 0;
            longestGapNanos = 0;
        }
    }

    private static final long MILLISECOND_NANOS = 1_000_000;

    private final MemberContext context;
    private final Proposals proposals;
    private final Reads reads;
    private final ClaimChanges claimChanges;
    /** The last report of each member to this leader. */
    private final TreeMap<UUID, PeerMessage.Progress> progress = new TreeMap<>();
    private final TreeMap<Long, Lease> leases = new TreeMap<>();
    private Ballot ballot = Ballot.BOTTOM;
    private boolean proposed;
    private boolean established;
    /** Whether the timers of this ballot run. */
    private boolean timing;
    private long checkAtNanos = Long.MAX_VALUE;

    Leases(MemberContext context, Proposals proposals, Reads reads, ClaimChanges claimChanges) {
        this.context = context;
        this.proposals = proposals;
        this.reads = reads;
        this.claimChanges = claimChanges;
    }

    boolean established() {
        return established;
    }

    /** Whether it is established, and has not lost the role of the leader since {@link #lead} last ran. */
    boolean leads() {
        return established && context.replica.role() == Role.LEADER;
    }

    /**
     * Takes note of time in which this process did not run.
     *
     * @param wasBusy whether the last step left commands for this one; renewals wait for them too
     */
    void noteGap(long sinceLastStepNanos, boolean wasBusy) {
        boolean gap = wasBusy || sinceLastStepNanos > context.timers.gapNanos();
        if (timing && gap) {
            leases.values().forEach(lease -> lease.extend(sinceLastStepNanos));
        }
    }

    @Override
    public long nextDeadlineNanos() {
        return checkAtNanos;
    }

    /** Follows the role of the member in the protocol. */
    void lead() {
        Ballot now = context.replica.role() == Role.LEADER
                ? context.replica.leadershipBallot()
                : Ballot.BOTTOM;
        if (!now.equals(ballot)) {
            ballot = now;
            proposed = false;
            established = false;
            timing = false;
            leases.clear();
            progress.clear();
            checkAtNanos = Long.MAX_VALUE;
        }
        if (!ballot.isBottom() && !proposed) {
            proposed = true;
            Ballot mine = ballot;
            proposals.submitFirst(CommandCodec.encode(new Command.LeaderEstablished(mine)),
                    new Proposal.Outcome((_, _, _) -> {},
                            (_, _) -> proposed = proposed && !mine.equals(ballot)));
        }
    }

    // ---- what was applied ---------------------------------------------------------------------------------

    /** A command was applied; the first may have been the one that establishes this leader. */
    @Override
    public void applied(Applied applied) {
        if (ballot.isBottom()) {
            return;
        }
        established |= context.state().term().equals(ballot);
        if (!timing) {
            if (established) {
                begin();
            }
            return;
        }
        for (StateEvent event : applied.events()) {
            switch (event) {
                case StateEvent.SessionAttached attached ->
                        start(attached.session(), attached.attachGeneration(), attached.ttlMillis());
                case StateEvent.SessionEnded ended -> leases.remove(ended.session());
                default -> {}
            }
        }
    }

    /** The state was replaced by a snapshot's: a leader that skipped entries does not know its sessions. */
    @Override
    public void restored(StateMachine before) {
        if (timing) {
            begin();
        }
    }

    private void begin() {
        timing = true;
        leases.clear();
        for (Session session : context.state().sessions()) {
            start(session.id(), session.attachGeneration(), session.ttlMillis());
        }
    }

    private void start(long session, long attachGeneration, int ttlMillis) {
        long ttlNanos = ttlMillis * MILLISECOND_NANOS;
        Lease lease = new Lease(attachGeneration, ttlNanos, context.nowNanos() + ttlNanos);
        lease.awaitedIndex = claimChanges.lastIndex(session);
        leases.put(session, lease);
        checkAtNanos = Math.min(checkAtNanos, lease.deadlineNanos);
    }

    // ---- renewals -----------------------------------------------------------------------------------------

    /** Receives the sessions of a renewal that were not renewed. */
    interface Acknowledgement {
        /** All others were renewed, by a leader that was confirmed after the renewal arrived. */
        void renewed(List<Long> withheld);
    }

    void onProgress(UUID from, PeerMessage.Progress message) {
        progress.keySet().removeIf(member -> context.replica.configuration().member(member) == null);
        progress.put(from, message);
    }

    void onRenew(UUID from, PeerMessage.Renew message) {
        PeerMessage.Progress reported = progress.get(from);
        // If the report was lost, the member may not know of any change of its claims.
        long applied = reported != null && reported.nonce() == message.nonce() ? reported.applied() : 0;
        renew(message.sessions(), applied, withheld -> context.send(from,
                new PeerMessage.Renewed(message.nonce(), message.id(), withheld)));
    }

    /** @param applied the last entry that the member of these sessions has applied */
    void renew(List<SessionRef> sessions, long applied, Acknowledgement acknowledgement) {
        if (ballot.isBottom()) {
            return;
        }
        Ballot mine = ballot;
        long arrivedNanos = context.nowNanos();
        reads.confirmation(new Reads.Reader(() -> {
            if (mine.equals(ballot)) {
                if (!timing) {
                    begin(); // a confirmation waits until LeaderStart is applied (I14)
                }
                acknowledgement.renewed(confirmed(sessions, applied, arrivedNanos));
            }
        }, reason -> {}));
    }

    /** Renews the sessions that may be renewed, and returns the others. */
    private List<Long> confirmed(List<SessionRef> sessions, long applied, long arrivedNanos) {
        List<Long> withheld = new ArrayList<>();
        for (SessionRef ref : sessions) {
            Lease lease = leases.get(ref.session());
            boolean ending = lease != null && lease.ending;
            if (lease == null || ending || lease.attachGeneration != ref.attachGeneration()
                    || applied < lease.awaitedIndex) {
                withheld.add(ref.session());
            } else {
                lease.renew(arrivedNanos + lease.ttlNanos);
                lease.awaitedIndex = claimChanges.lastIndex(ref.session());
            }
        }
        return withheld;
    }

    // ---- ends ---------------------------------------------------------------------------------------------

    /** The applications of these sessions are gone. */
    void onDeparted(List<SessionRef> sessions) {
        for (SessionRef ref : sessions) {
            Lease lease = leases.get(ref.session());
            if (timing && lease != null && !lease.ending
                    && lease.attachGeneration == ref.attachGeneration()) {
                end(ref.session(), lease);
            }
        }
    }

    /** Proposes the end of sessions that were not renewed in time. */
    @Override
    public void tick() {
        if (!timing || context.nowNanos() < checkAtNanos) {
            return;
        }
        checkAtNanos = Long.MAX_VALUE;
        for (Map.Entry<Long, Lease> entry : leases.entrySet()) {
            Lease lease = entry.getValue();
            if (lease.ending) {
                continue;
            }
            if (lease.deadlineNanos <= context.nowNanos()) {
                end(entry.getKey(), lease);
            } else {
                checkAtNanos = Math.min(checkAtNanos, lease.deadlineNanos);
            }
        }
    }

    private void end(long session, Lease lease) {
        lease.ending = true;
        Command command = new Command.ExpireSession(session, lease.attachGeneration, ballot);
        proposals.submit(CommandCodec.encode(command), Proposal.Kind.OF_THIS_LEADER, Long.MAX_VALUE,
                Proposal.Outcome.any(() -> resume(session, lease)));
    }

    /**
     * The outcome of an expiry is known. If the session still exists and was not attached again, its full
     * time to live starts again.
     */
    private void resume(long session, Lease lease) {
        if (leases.get(session) == lease) {
            lease.ending = false;
            lease.renew(context.nowNanos() + lease.ttlNanos);
            checkAtNanos = Math.min(checkAtNanos, lease.deadlineNanos);
        }
    }
}
