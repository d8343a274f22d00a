package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.group.GroupReader;
import dev.synod.group.Replica;
import dev.synod.group.ReplicaState;
import dev.synod.state.Command;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyValue;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The replicas are only records, which never take their shards. */
final class GroupPlanningTest {
    private static final long WALL_MILLIS = 1_700_000_000_000L;

    private Cluster cluster = new Cluster(3);
    private Cluster.Node leader = cluster.leader();

    private void tellTime() {
        cluster.nodes.values().forEach(node -> node.step(new MemberEvent.WallClock(WALL_MILLIS)));
    }

    private static Command record(String group, int shards, long session) {
        var out = new ByteWriter(16);
        out.writeByte(1);
        out.writeByte(ReplicaState.SETTLED.ordinal());
        IntStream.of(shards, 0, 0, 0, 0).forEach(out::writeNaturalInt);
        out.writeText("", 0);
        out.writeSizedBytes(Bytes.EMPTY);
        return Command.Commit.of(Request.unremembered(session),
                new Operation.Put(GroupNames.stored(group, GroupNames.REPLICA + Replica.id(session, "1")),
                        Bytes.of(out.toArray()), session));
    }

    /** Returns the session of the new replica. */
    private long join(String group, int shards) {
        long session = leader.open(600_000);
        assertThat(leader.reply(record(group, shards, session))).isInstanceOf(Reply.Committed.class);
        return session;
    }

    private int assigned(String group, long session) {
        return GroupReader.read(leader.member.state(), group).status().view().assignment().assigned()
                .getOrDefault(Replica.id(session, "1"), new BitSet()).cardinality();
    }

    private long planRevision(String group) {
        KeyValue plan = GroupReader.read(leader.member.state(), group).planKey();
        return plan == null ? 0 : plan.modRevision();
    }

    @Test
    void aLeaderPlansOnlyWithTheTimeOfDayAndThenWritesNothingAtRest() {
        long session = join("n/orders", 8);
        cluster.pass(1_000);
        assertThat(planRevision("n/orders")).isZero();

        tellTime();
        cluster.await(() -> assigned("n/orders", session) == 8);
        for (int shard = 0; shard < 8; shard++) {
            leader.reply(new Command.AcquireLock(Request.unremembered(session),
                    "n/_synod-group/orders/shard-8-" + shard, "1", LockMode.EXCLUSIVE, 1, true));
        }
        cluster.pass(1_000);
        long revision = leader.member.state().revision();
        cluster.pass(60_000);

        assertThat(leader.member.state().revision()).isEqualTo(revision);
    }

    @Test
    void theManyGroupsOfOneNamespaceDoNotDelayThatOfAnother() {
        long many = leader.open(600_000);
        IntStream.range(0, 40).forEach(i -> leader.reply(record("a/group-" + i, 1_024, many)));
        long session = join("b/orders", 8);

        tellTime();
        cluster.await(() -> assigned("b/orders", session) == 8);

        assertThat(IntStream.range(0, 40).filter(i -> planRevision("a/group-" + i) != 0).count())
                .isLessThan(10);
    }

    @Test
    void aNewLeaderPlansWhatHasChangedBeforeItsTerm() {
        tellTime();
        long first = join("n/orders", 8);
        cluster.await(() -> assigned("n/orders", first) == 8);
        long second = join("n/orders", 8);
        leader.reply(new Command.CloseSession(first));

        cluster.cut(leader);
        leader = cluster.leader();

        cluster.await(() -> assigned("n/orders", second) == 8);
    }

    @Test
    @Tag("slow")
    void aFullStateDoesNotStopAFailover() {
        cluster = new Cluster(1);
        leader = cluster.leader();
        tellTime();
        long first = join("n/orders", 64);
        cluster.await(() -> assigned("n/orders", first) == 64);
        int key = 0;
        for (int bytes = 1 << 19; bytes > 0;) {
            Reply reply = leader.reply(Command.Commit.of(Request.NONE,
                    new Operation.Put("n/" + key++, Bytes.of(new byte[bytes]))));
            bytes /= reply instanceof Reply.Refused ? 2 : 1;
        }

        long second = join("n/orders", 64);
        long other = join("n/new", 64);
        leader.reply(new Command.CloseSession(first));

        cluster.await(() -> assigned("n/orders", second) == 64 && assigned("n/new", other) == 64);
    }

    @Test
    void groupsTakeTurnsSoALargeOneThatKeepsChangingStallsNoOther() {
        tellTime();
        long large = join("n/large", 1_024);
        for (int round = 0; round < 20; round++) {
            long visitor = join("n/large", 1_024);
            String small = "other/small-" + round;
            long session = join(small, 4);
            long startNanos = cluster.now;

            cluster.await(() -> assigned(small, session) == 4);

            assertThat(cluster.now - startNanos).isLessThan(50 * Cluster.MILLIS);
            leader.reply(new Command.CloseSession(visitor));
        }

        cluster.await(() -> assigned("n/large", large) == 1_024);
        assertThat(leader.partOutput).isEmpty();
    }
}
