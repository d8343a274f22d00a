package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When history is compacted for space, and when snapshots are tried again. */
final class HousekeepingTest {
    private static final int MEBIBYTE = 1 << 20;

    private static void put(Cluster.Node node, String key, int bytes) {
        node.reply(Command.Commit.of(Request.NONE, new Operation.Put(key, Bytes.of(new byte[bytes]))));
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 9, 12})
    void aListBegunInAStateFullOfLiveValuesCanBeReadToItsEnd(int mebibytes) {
        Cluster cluster = new Cluster(1);
        Cluster.Node node = cluster.leader();
        for (int i = 0; i < mebibytes; i++) {
            put(node, "k" + i, MEBIBYTE);
        }
        cluster.pass(1_000);
        long listing = node.member.state().revision();
        for (int i = 0; i < 100; i++) {
            put(node, "small", 1);
            cluster.pass(5);
        }
        assertThat(listing).isGreaterThanOrEqualTo(node.member.state().compactedRevision());
    }

    @Test
    void historyThatFillsTheStateIsCompacted() {
        Cluster cluster = new Cluster(1);
        Cluster.Node node = cluster.leader();
        for (int i = 0; i < 40; i++) {
            put(node, "k" + i % 4, MEBIBYTE);
            cluster.pass(5);
        }
        long live = 4L * MEBIBYTE;
        assertThat(node.member.state().bytes())
                .isGreaterThan(live)
                .isLessThan(live + (Limits.STATE_BYTES_MAX - live) / 2);
    }

    @Test
    void aSnapshotForWhichThereWasNoSpaceIsTriedAgainThoughNothingIsWritten() {
        Cluster cluster = new Cluster(1);
        Cluster.Node node = cluster.leader();
        node.snapshotsWithoutSpace = 2;
        put(node, "k", 5 * MEBIBYTE / 8);
        for (int i = 0; i < 8; i++) {
            put(node, "k", 5 * MEBIBYTE / 8);
        }
        cluster.await(() -> node.member.replica().snapshot() != null);
        assertThat(node.snapshotsWanted).isEqualTo(3);
    }

    @Test
    void aLeaderWithoutSpaceForSnapshotsHandsOverBeforeItsLogIsFull() {
        Cluster cluster = new Cluster(3);
        Cluster.Node first = cluster.leader();
        exhaust(cluster, first);

        cluster.pass(2_000);

        assertThat(cluster.leader()).isNotSameAs(first);
        for (int i = 0; i < 8; i++) {
            put(cluster.leader(), "k", MEBIBYTE / 2);
        }
    }

    @Test
    void withoutSpaceForSnapshotsTheEndOfTheLogIsKeptForDeletions() {
        Cluster cluster = new Cluster(1);
        Cluster.Node node = cluster.leader();
        exhaust(cluster, node);

        Command larger = Command.Commit.of(Request.NONE, new Operation.Put("l", Bytes.of(new byte[1])));
        assertThat(node.failureOf(node.submit(larger)).reason()).isEqualTo(Failure.DISK_FULL);
        Command delete = Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.of("k")));
        assertThat(node.reply(delete)).isInstanceOf(Reply.Committed.class);

        node.snapshotsWithoutSpace = 0;
        cluster.await(() -> !node.member.replica().spaceExhausted());
        assertThat(node.reply(larger)).isInstanceOf(Reply.Committed.class);
    }

    /** Fills seven eighths of the log, while every snapshot fails. */
    private static void exhaust(Cluster cluster, Cluster.Node node) {
        node.snapshotsWithoutSpace = Integer.MAX_VALUE;
        for (int i = 0; i < 28; i++) {
            put(node, "k", MEBIBYTE / 2);
            cluster.pass(200);
        }
    }

    @Test
    void nothingGrowsWhenTooFewOtherMembersHaveSpace() {
        Cluster cluster = new Cluster(3);
        Cluster.Node leader = cluster.leader();
        put(leader, "k", 1_000);
        List<Cluster.Node> others =
                cluster.nodes.values().stream().filter(each -> each != leader).toList();
        Command larger = Command.Commit.of(Request.NONE, new Operation.Put("k", Bytes.of(new byte[2_000])));

        others.getFirst().step(new MemberEvent.DiskFull(true, 100_000));
        cluster.pass(2_000);
        assertThat(leader.reply(larger)).isInstanceOf(Reply.Committed.class);

        others.getLast().step(new MemberEvent.DiskFull(true, 100_000));
        cluster.pass(2_000);
        assertThat(leader.failureOf(leader.submit(larger)).reason()).isEqualTo(Failure.DISK_FULL);
        Command delete = Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.of("k")));
        assertThat(leader.reply(delete)).isInstanceOf(Reply.Committed.class);

        others.getLast().step(new MemberEvent.DiskFull(false));
        cluster.pass(6_000);
        assertThat(leader.reply(larger)).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void onAFullDiskValuesAreDeletedAndLocksReleasedAndNothingGrows() {
        Cluster cluster = new Cluster(3);
        Cluster.Node node = cluster.follower();
        long session = node.open(10_000);
        put(node, "k", 1_000);
        Command.AcquireLock lock = new Command.AcquireLock(
                new Request(session, 1, 0), "l", "o", LockMode.EXCLUSIVE, 1, false);
        node.replyOf(node.acquire(lock, 0));
        cluster.nodes.values().forEach(each -> each.step(new MemberEvent.DiskFull(true, 100_000)));
        long refused = node.submit(
                Command.Commit.of(Request.NONE, new Operation.Put("k", Bytes.of(new byte[1_000]))));
        assertThat(node.failureOf(refused).reason()).isEqualTo(Failure.DISK_FULL);
        Command delete = Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.of("k")));
        assertThat(node.reply(delete)).isInstanceOf(Reply.Committed.class);
        Command release = new Command.ReleaseLock(new Request(session, 2, 0), "l", "o", 0);
        assertThat(node.reply(release)).isEqualTo(new Reply.Done(true));
        cluster.await(() -> node.member.replica().snapshot() != null);
        assertThat(node.member.replica().base()).isPositive();
    }
}
