package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.group.Planner;
import dev.synod.group.Replica;
import dev.synod.group.ReplicaState;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.state.Command;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The series of groups. The replicas are only records, so that their shards stay in any state. */
final class GroupMetricsTest {
    @TempDir Path folder;

    private static Reply reply(Node member, Command command) {
        return ((Answer.Replied) member.coordinator().submit(command, Duration.ofMinutes(1)).join()).reply();
    }

    /** The record of a settled replica without a value and without failures. */
    private static Bytes record(int shards, int maxShards) {
        var out = new ByteWriter(16);
        out.writeByte(1);
        out.writeByte(ReplicaState.SETTLED.ordinal());
        IntStream.of(shards, maxShards, 0, 0, 0).forEach(out::writeNaturalInt);
        out.writeText("", 0);
        out.writeSizedBytes(Bytes.EMPTY);
        return Bytes.of(out.toArray());
    }

    /** Stores groups with one replica, whose names have a number in place of #, and returns its session. */
    static long store(Node member, int count, String names, int shards, int maxShards) {
        long session = ((Reply.Attached) reply(member,
                new Command.OpenSession(600_000, "shop-0", List.of(), Bytes.of(new byte[32])))).session();
        IntStream.range(0, count)
                .mapToObj(i -> new Operation.Put(GroupNames.stored(names.replace("#", Integer.toString(i)),
                        GroupNames.REPLICA + Replica.id(session, "1")), record(shards, maxShards), session))
                .gather(Gatherers.windowFixed(100)).forEach(puts -> assertThat(reply(member,
                        Command.Commit.of(Request.unremembered(session), puts.toArray(Operation[]::new))))
                        .isNotInstanceOf(Reply.Refused.class));
        return session;
    }

    /** Stores a group of eight shards, whose earlier replicas have died after they started shard 5. */
    static void storeCrashing(Node member) {
        for (int deaths = 0; deaths < 2; deaths++) {
            long session = store(member, 1, "shop/orders", 8, 0);
            reply(member, new Command.AcquireLock(Request.unremembered(session),
                    "shop/_synod-group/orders/shard-8-5", "1", LockMode.EXCLUSIVE, 1, true));
            awaitPlan(member, "shop/orders");
            reply(member, new Command.CloseSession(session));
            awaitPlan(member, "shop/orders");
        }
        store(member, 1, "shop/orders", 8, 0);
    }

    private static void awaitPlan(Node member, String group) {
        soon(() -> assertThat(member.coordinator().read(Consistency.linearizable(), Cluster.PATIENCE,
                state -> Planner.plan(state, group, System.currentTimeMillis())).join().write()).isNull());
    }

    private static List<String> seriesWith(Node member, String text) {
        return JobMetricsTest.metricsWith(member, text).replaceAll("(group_name\\w*|state)=|\"", "").lines()
                .filter(line -> line.startsWith("synod_group")).toList();
    }

    /** The number of groups and the series with names are read one after the other, so they can differ. */
    private static void soon(ThrowingRunnable assertion) {
        await().atMost(Cluster.PATIENCE).untilAsserted(assertion);
    }

    @Test
    void aGroupHasItsShardsByStateAlsoWhenItsReplicasHaveDied() throws Exception {
        try (var cluster = new Cluster(folder, 1)) {
            Node member = cluster.nodes.get(cluster.awaitLeader());
            reply(member, Command.Commit.of(Request.NONE,
                    new Operation.Put("shop/_synod-group/foreign/replica-1", Bytes.EMPTY)));
            long session = store(member, 1, "shop/orders", 8, 3);
            reply(member, new Command.AcquireLock(Request.unremembered(session),
                    "shop/_synod-group/orders/shard-8-0", "1", LockMode.EXCLUSIVE, 1, true));

            soon(() -> assertThat(seriesWith(member, "state=\"running\"} 1")).containsOnly("synod_groups 1.0",
                    "synod_group_replicas{orders,shop} 1.0", "synod_group_shards{orders,shop,running} 1.0",
                    "synod_group_shards{orders,shop,unclaimed} 2.0",
                    "synod_group_shards{orders,shop,no_capacity} 5.0",
                    "synod_group_unserved_shards{orders,shop} 5.0"));

            reply(member, new Command.CloseSession(session));
            soon(() -> assertThat(seriesWith(member, "state=\"unclaimed\"} 8")).containsOnly(
                    "synod_groups 1.0", "synod_group_replicas{orders,shop} 0.0",
                    "synod_group_shards{orders,shop,unclaimed} 8.0"));

            reply(member, Command.Commit.of(Request.NONE,
                    new Operation.Delete(KeyRange.of("shop/_synod-group/orders/plan"))));
            soon(() -> assertThat(seriesWith(member, "synod_groups 0")).hasSize(1));
        }
    }

    @Test
    void theUnusedNumbersOfAGroupWithOneShardForEachReplicaAreNotUnserved() throws Exception {
        try (var cluster = new Cluster(folder, 1)) {
            Node member = cluster.nodes.get(cluster.awaitLeader());
            store(member, 1, "shop/ids", 8, 1);

            assertThat(seriesWith(member, "no_capacity"))
                    .contains("synod_group_shards{ids,shop,no_capacity} 7.0")
                    .noneMatch(line -> line.contains("unserved"));
        }
    }

    @Test
    void theShardThatEndsItsReplicasIsNamed() throws Exception {
        try (var cluster = new Cluster(folder, 1)) {
            Node member = cluster.nodes.get(cluster.awaitLeader());
            storeCrashing(member);

            assertThat(seriesWith(member, "synod_group_crashing_shard")).contains(
                    "synod_group_crashing_shard{orders,shop} 5.0",
                    "synod_group_shards{orders,shop,crashing} 1.0");
        }
    }

    @Test
    void healthyGroupsAndTheProblemsOfOneTeamHideNoProblemAndTheRestIsAddedUp() throws Exception {
        try (var cluster = new Cluster(folder, 1)) {
            Node member = cluster.nodes.get(cluster.awaitLeader());
            store(member, 600, "default/healthy-#/web", 0, 0);
            store(member, 600, "noisy/group-#", 2, 0);
            store(member, 2, "shop/orders-#", 4, 0);

            soon(() -> assertThat(seriesWith(member, "synod_groups 1202")).hasSize(1 + 501 * 3)
                    .noneMatch(line -> line.contains("healthy"))
                    .contains("synod_group_shards{orders-1,shop,unclaimed} 4.0",
                            "synod_group_replicas{,} 702.0", "synod_group_shards{,,unclaimed} 204.0"));
        }
    }
}
