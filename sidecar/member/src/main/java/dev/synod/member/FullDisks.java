package dev.synod.member;

import dev.synod.paxos.MemberRef;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Which voters have a full disk. A follower accepts entries until its reserve is used up, whatever they are
 * for. So a leader that has space itself could fill the disks of the others with growing writes, until even
 * deletes and releases no longer fit.
 *
 * <p>A member whose disk is full tells the leader every second.
 */
final class FullDisks {
    private static final long TELL_NANOS = 1_000_000_000;
    /** How long the last message of a member stays valid. */
    private static final long BELIEVED_NANOS = 5 * TELL_NANOS;

    private final MemberContext context;
    private final Map<UUID, Long> heardNanos = new TreeMap<>();
    private long tellAtNanos = Long.MIN_VALUE;

    FullDisks(MemberContext context) {
        this.context = context;
    }

    long nextDeadlineNanos() {
        return tells() ? tellAtNanos : Long.MAX_VALUE;
    }

    private boolean tells() {
        return context.replica.spaceExhausted();
    }

    /** Called in every step. */
    void tick() {
        if (!tells() || context.nowNanos() < tellAtNanos) {
            return;
        }
        tellAtNanos = context.nowNanos() + TELL_NANOS;
        UUID leader = context.replica.leader();
        if (leader != null && !leader.equals(context.self)) {
            context.send(leader, new PeerMessage.DiskFull());
        }
    }

    void onDiskFull(UUID from) {
        heardNanos.put(from, context.nowNanos());
    }

    /**
     * Whether this leader accepts only commands that free space, because too few voters have space for
     * others.
     */
    boolean preventGrowth() {
        if (context.replica.spaceExhausted()) {
            return true;
        }
        if (heardNanos.isEmpty()) {
            return false;
        }
        heardNanos.values().removeIf(at -> context.nowNanos() - at > BELIEVED_NANOS);
        var configuration = context.replica.configuration();
        int withSpace = 0;
        for (MemberRef voter : configuration.voters()) {
            withSpace += heardNanos.containsKey(voter.uuid()) ? 0 : 1;
        }
        return withSpace < configuration.quorums().accept();
    }
}
