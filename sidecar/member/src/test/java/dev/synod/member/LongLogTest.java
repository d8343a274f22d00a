package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Snapshot;
import dev.synod.state.Command;
import dev.synod.state.Level;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log between two snapshots grows with the state, and a member that lacks much of it catches up. */
@Tag("slow")
final class LongLogTest {
    private static final int VALUE_BYTES = 256 << 10;
    /** A state of 24 MiB. */
    private static final int KEYS = 96;

    private final Cluster cluster = new Cluster(3, MemberOptions.DEFAULT.knowing(Level.KNOWN, 0, 256 << 20));
    private final Cluster.Node leader = cluster.leader();
    private final Bytes value = Bytes.of(new byte[VALUE_BYTES]);
    private int keys;

    private void write(int values) {
        for (int i = 0; i < values; i++) {
            assertThat(leader.reply(Command.Commit.of(Request.NONE, new Operation.Put("k" + keys++, value))))
                    .isInstanceOf(Reply.Committed.class);
        }
    }

    private static long snapshotIndex(Cluster.Node node) {
        Snapshot snapshot = node.member.replica().snapshot();
        return snapshot == null ? 0 : snapshot.index();
    }

    private void awaitCaughtUp(Cluster.Node node) {
        cluster.await(() -> node.member.state().appliedIndex() >= leader.member.state().appliedIndex());
    }

    @Test
    void aSnapshotIsDueAfterThreeToFourEighthsOfTheStateAndNotOnAllMembersAtOnce() {
        TreeSet<Long> taken = new TreeSet<>();
        while (keys < KEYS) {
            long before = snapshotIndex(leader);
            write(1);
            cluster.pass(5);
            if (snapshotIndex(leader) > before) {
                // In values: each adds its size to the state, and 16 of them are the least limit of 4 MiB.
                long limit = Math.max(16, keys / 2);
                assertThat(snapshotIndex(leader) - before).isBetween(limit * 3 / 4, limit + 4);
            }
            cluster.nodes.values().forEach(node -> taken.add(snapshotIndex(node)));
        }
        assertThat(leader.snapshotsWanted).isBetween(3, 5);
        assertThat(taken).hasSizeGreaterThan(leader.snapshotsWanted + 1);
    }

    /** Leaves a follower 10 MiB behind, which is more than a Sync can carry, and all after the snapshot. */
    private Cluster.Node farBehind() {
        write(KEYS);
        int taken = leader.snapshotsWanted;
        while (leader.snapshotsWanted == taken) {
            write(1);
        }
        Cluster.Node follower = cluster.follower();
        awaitCaughtUp(follower);
        cluster.cut(follower);
        write(40);
        assertThat(leader.snapshotsWanted).isEqualTo(taken + 1);
        return follower;
    }

    @Test
    void aFollowerOfTheSameLeaderGetsALongLogInSmallParts() {
        Cluster.Node follower = farBehind();
        long own = snapshotIndex(leader);
        cluster.heal(follower);
        awaitCaughtUp(follower);
        assertThat(snapshotIndex(leader)).isEqualTo(own);
        assertThat(leader.stepBytesMost).isLessThan(8 << 20);
    }

    @Test
    void aNewLeaderTakesASnapshotForAFollowerThatLacksMuchOfTheAdoptedLog() {
        Cluster.Node follower = farBehind();
        Cluster.Node next = cluster.nodes.values().stream()
                .filter(node -> node != leader && node != follower).findFirst().orElseThrow();
        leader.step(new MemberEvent.TransferTo(cluster.nextId(), next.uuid));
        cluster.await(next.member::established);
        cluster.heal(follower);
        awaitCaughtUp(follower);
        assertThat(next.stepBytesMost).isLessThan(8 << 20);
    }
}
