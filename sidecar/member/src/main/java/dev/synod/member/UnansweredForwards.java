package dev.synod.member;

import dev.synod.paxos.Replica;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Finds forwarded commands whose frame or answer was lost. A command without an answer may also wait for slow
 * disks, and giving it up would fail a write that is about to succeed.
 *
 * <ol>
 *   <li>After an election timeout, the command is in doubt. If the leader has received it, it is in the
 *   leader's log by now. A leader with a full window reports a backlog, which restarts the timeout.
 *   <li>The member waits until all entries that are in that log are decided, however long that takes, or
 *   until it has no leader.
 *   <li>If the answer has not arrived half an election timeout later, it is lost.
 * </ol>
 */
final class UnansweredForwards {
    private final MemberContext context;
    private final Replica replica;
    private final NavigableMap<Long, Proposal> forwarded;
    /** The commands up to this number are in doubt; 0 for none. */
    private long doubtedId;
    private long awaitedIndex;
    private long lostAtNanos = Long.MAX_VALUE;

    /** @param forwarded the commands without an answer, by their numbers */
    UnansweredForwards(MemberContext context, NavigableMap<Long, Proposal> forwarded) {
        this.context = context;
        this.replica = context.replica;
        this.forwarded = forwarded;
    }

    long nextDeadlineNanos() {
        if (forwarded.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return isDoubting() ? lostAtNanos : doubtedAtNanos(forwarded.firstEntry().getValue());
    }

    private boolean isDoubting() {
        return forwarded.firstKey() <= doubtedId;
    }

    private long doubtedAtNanos(Proposal proposal) {
        return proposal.forwardedNanos + context.timers.doubtNanos();
    }

    /** Counts the commands from this number on as if they were forwarded now. */
    void waitAgainFrom(long id) {
        forwarded.tailMap(id).values().forEach(proposal -> proposal.forwardedNanos = context.nowNanos());
        doubtedId = Math.min(doubtedId, id - 1);
    }

    /** Removes the commands that are lost, and returns them in their order. There must be a command. */
    List<Proposal> takeLost() {
        if (!isDoubting()) {
            doubt();
        }
        if (!isDoubting()) {
            return List.of();
        }
        boolean awaits = replica.leaderDecided() < awaitedIndex && replica.leader() != null;
        if (lostAtNanos == Long.MAX_VALUE && !awaits) {
            lostAtNanos = context.nowNanos() + context.timers.lostNanos(replica.patienceNanos());
        }
        if (context.nowNanos() < lostAtNanos) {
            return List.of();
        }
        Map<Long, Proposal> doubted = forwarded.headMap(doubtedId, true);
        List<Proposal> lost = List.copyOf(doubted.values());
        doubted.clear();
        return lost;
    }

    private void doubt() {
        for (Map.Entry<Long, Proposal> entry : forwarded.entrySet()) {
            if (context.nowNanos() < doubtedAtNanos(entry.getValue())) {
                break;
            }
            doubtedId = entry.getKey();
        }
        awaitedIndex = replica.leaderLast();
        lostAtNanos = Long.MAX_VALUE;
    }
}
