package dev.synod.paxos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to another voter: to one that an operator named, or, when a StopSign removes the
 * leader, to the most caught-up voter of the next epoch.
 *
 * <p>A transfer stops new commands and reads until the target holds the whole log, then tells it to campaign
 * with this leader's ballot as a token. A dead target must not stop writes for longer than an election would
 * (openraft#1747).
 *
 * <p>A leader whose space {@linkplain LogSpace#isExhausted is exhausted} takes no commands, so it passes
 * leadership on by itself. It continues to serve reads meanwhile, because no voter takes over when all disks
 * are full.
 *
 * <p>A leader whose disk is stuck hands over only to voters that have just proved that their disks work. If
 * all disks stall, the election would not finish, and no session could be renewed meanwhile. The proof is two
 * <em>trials</em>: entries that were proposed while the own disk was stuck, and that a quorum of the others
 * stored promptly. One is not enough, because a common stall never ends at the same moment on all disks.
 */
final class Handover {
    private final Core core;
    private @Nullable UUID target;
    private long deadlineNanos;
    private boolean sent;
    private List<UUID> successors = List.of();
    /** Time before which a leader with a full disk does not ask the next voter to take over. */
    private long nextRescueNanos = Long.MIN_VALUE;
    /**
     * Number of voters that were asked to take over because of this disk: each time another one, because its
     * disk may be full.
     */
    private int rescues;
    /** The entry of the current trial; 0 for none. */
    private long trialIndex;
    /** When the current trial fails, and when the next one may begin. */
    private long trialEndsNanos = Long.MIN_VALUE;
    private long trialPassedNanos = Long.MIN_VALUE;

    Handover(Core core) {
        this.core = core;
    }

    Handover copy(Core copied) {
        Handover copy = new Handover(copied);
        copy.target = target;
        copy.deadlineNanos = deadlineNanos;
        copy.sent = sent;
        copy.successors = successors;
        copy.nextRescueNanos = nextRescueNanos;
        copy.rescues = rescues;
        copy.trialIndex = trialIndex;
        copy.trialEndsNanos = trialEndsNanos;
        copy.trialPassedNanos = trialPassedNanos;
        return copy;
    }

    boolean underWay() {
        return target != null;
    }

    void clear() {
        target = null;
        nextRescueNanos = Long.MIN_VALUE;
        rescues = 0;
        trialIndex = 0;
    }

    /** Begins a transfer to {@code voter}, if this member leads and it may. */
    void transferTo(UUID voter) {
        Effects.Refusal refusal = core.leadership.refusalOfTransfer();
        if (refusal != null) {
            core.out.refuse(refusal, null);
            return;
        }
        if (!core.configuration.isVoter(voter) || voter.equals(core.self)) {
            core.out.refuse(Effects.Refusal.NOT_ALLOWED,
                    voter + " is not another voter of epoch " + core.epoch());
            return;
        }
        target = voter;
        deadlineNanos = core.nowNanos + core.timers.transferNanos();
        sent = false;
        core.reads.refuseAll();
        advance(core.leadership.ballot());
    }

    /** Asks the target to campaign once it has the whole log. */
    void advance(Ballot ballot) {
        UUID voter = target;
        Progress peer = voter == null ? null : core.leadership.followers().of(voter);
        if (voter != null && peer != null && !sent && peer.match == core.log.last()) {
            sent = true;
            core.send(voter, new Message.Transfer(ballot));
        }
        leaveFullDisk(ballot);
        leaveStuckDisk();
    }

    /** The leader has appended entries. */
    void appended() {
        if (core.diskStuck() && core.nowNanos >= trialEndsNanos) {
            trialIndex = core.log.last();
            trialEndsNanos = core.nowNanos + core.timers.trialNanos();
        }
    }

    private void leaveStuckDisk() {
        if (!core.diskStuck() || core.leadership.refusalOfTransfer() != null) {
            return;
        }
        // The others decide without this disk only until the log is full. Then any working disk is better.
        boolean blocked = core.diskStuckFor(core.timers.stallNanos()) && ProposalWindow.isBlocked(core);
        boolean onTrial = trialIndex != 0 && core.nowNanos < trialEndsNanos;
        List<UUID> able = blocked || onTrial
                ? core.leadership.followers().successorsHolding(blocked ? core.log.last() : trialIndex)
                : List.of();
        if (able.isEmpty()) {
            return;
        }
        trialIndex = 0;
        if (blocked || trialPassedNanos > core.pendingSinceNanos) {
            transferTo(able.get(rescues++ % able.size()));
        } else {
            trialPassedNanos = core.nowNanos;
            trialEndsNanos = core.nowNanos + core.timers.trialNanos();
        }
    }

    /**
     * The disk is full: asks a voter with the whole log to take over, at most once per election timeout. A
     * voter with a full disk ignores the request.
     */
    void leaveFullDisk(Ballot ballot) {
        if (!core.space.isExhausted()
                || core.nowNanos < nextRescueNanos
                || core.leadership.refusalOfTransfer() != null) {
            return;
        }
        List<UUID> able = new ArrayList<>();
        for (Progress peer : core.leadership.followers().all()) {
            if (peer.state == Progress.State.STREAMING
                    && peer.match == core.log.last()
                    && core.configuration.isVoter(peer.uuid)) {
                able.add(peer.uuid);
            }
        }
        if (!able.isEmpty()) {
            nextRescueNanos = core.nowNanos + core.timers.transferNanos();
            core.send(able.get(rescues % able.size()), new Message.Transfer(ballot));
            rescues++;
        }
    }

    /** Called with each round of heartbeats: repeats the request, or gives up. */
    void tick(Ballot ballot) {
        if (target != null && core.nowNanos >= deadlineNanos) {
            target = null;
        } else {
            sent = false;
            advance(ballot);
        }
    }

    /**
     * Remembers, before its epoch is left, who of its members is most caught up; nothing when this member did
     * not lead.
     */
    void rememberSuccessors() {
        if (core.role() != Role.LEADER) {
            successors = List.of();
            return;
        }
        List<Progress> order = new ArrayList<>(core.leadership.followers().all());
        // Ordered by the entries they have stored, not by those sent to them; of equal ones, the voter heard
        // most recently comes first, because it is most likely alive.
        order.sort(Comparator.comparingLong((Progress peer) -> peer.match)
                .thenComparingLong(peer -> peer.heardNanos)
                .reversed());
        List<UUID> best = new ArrayList<>();
        for (Progress peer : order) {
            best.add(peer.uuid);
        }
        successors = best;
    }

    /** Members of the epoch that this leader ended, most caught up first; empty when it did not lead. */
    List<UUID> successors() {
        return successors;
    }

    long fingerprint(long hash) {
        long h = Fingerprint.add(Fingerprint.add(hash, target), sent ? 1 : 0);
        h = Fingerprint.add(h, rescues);
        for (UUID successor : successors) {
            h = Fingerprint.add(h, successor);
        }
        return h;
    }
}
