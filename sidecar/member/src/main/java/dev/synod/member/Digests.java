package dev.synod.member;

import dev.synod.paxos.Configuration;
import dev.synod.paxos.MemberRef;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Compares the states of the members at regular intervals of entries. A member whose digest differs from the
 * digest of a quorum of voters is wrong and becomes silent. When no quorum agrees, the correct state is
 * unknown: all members refuse writes and compare after each entry, until a quorum agrees again.
 */
final class Digests {
    /** Number of comparisons that are kept, so that members slightly behind or ahead can take part. */
    private static final int REMEMBERED = 4;

    private final MemberContext context;
    private final TreeMap<Long, TreeMap<UUID, Long>> byIndex = new TreeMap<>();
    private boolean diverged;

    Digests(MemberContext context) {
        this.context = context;
    }

    /** Whether the voters' last comparison found no quorum that agrees. */
    boolean diverged() {
        return diverged;
    }

    /** The entry at {@code index} is applied. */
    void applied(long index) {
        if (index % context.options.digestEvery() != 0 && !diverged) {
            return;
        }
        long digest = context.state().digest();
        note(context.self, index, digest);
        for (MemberRef peer : context.replica.configuration().everyone()) {
            if (!peer.uuid().equals(context.self)) {
                context.send(peer.uuid(), new PeerMessage.Digest(context.state().level(), index, digest));
            }
        }
    }

    void onDigest(UUID from, PeerMessage.Digest message) {
        if (message.form() <= context.options.levelMax() && context.replica.configuration().isVoter(from)) {
            note(from, message.index(), message.digest());
        }
    }

    private void note(UUID from, long index, long digest) {
        TreeMap<UUID, Long> digests = byIndex.computeIfAbsent(index, at -> new TreeMap<>());
        digests.put(from, digest);
        while (byIndex.size() > REMEMBERED) {
            byIndex.pollFirstEntry();
        }
        compare(index, digests);
    }

    private void compare(long index, Map<UUID, Long> digests) {
        Configuration configuration = context.replica.configuration();
        int quorum = configuration.quorums().accept();
        Long agreed = agreed(digests, configuration, quorum);
        Long own = digests.get(context.self);
        if (agreed != null) {
            diverged = false;
            if (own != null && !own.equals(agreed)) {
                context.becomeFaulty("the state after entry " + index + " has digest " + Long.toHexString(own)
                        + ", but " + quorum + " voters have " + Long.toHexString(agreed)
                        + ": this member's state is wrong, replace it");
            }
            return;
        }
        int heard = 0;
        int best = 0;
        for (MemberRef voter : configuration.voters()) {
            Long digest = digests.get(voter.uuid());
            if (digest != null) {
                heard++;
                best = Math.max(best, count(digests, configuration, digest));
            }
        }
        diverged |= best + configuration.voters().size() - heard < quorum;
    }

    /** The digest of a quorum of voters; null when there is none (yet). */
    private static @Nullable Long agreed(Map<UUID, Long> digests, Configuration configuration,
            int quorum) {
        for (long digest : digests.values()) {
            if (count(digests, configuration, digest) >= quorum) {
                return digest;
            }
        }
        return null;
    }

    private static int count(Map<UUID, Long> digests, Configuration configuration, long digest) {
        int count = 0;
        for (MemberRef voter : configuration.voters()) {
            Long other = digests.get(voter.uuid());
            count += other != null && other == digest ? 1 : 0;
        }
        return count;
    }
}
