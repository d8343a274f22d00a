package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.ShardDetail;
import dev.synod.member.Consistency;
import dev.synod.node.rpc.GroupMessages;
import dev.synod.node.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The plan of a group outlasts the member that has written it. The replicas use an agent. */
@Tag("whole")
@Timeout(180)
final class GroupFailoverTest {
    @TempDir Path folder;

    private static void join(HoldLines client, String name) throws IOException {
        client.hold(1, "'group':{'name':'%s','shards':1,'returnWithin':'3600s'}".formatted(name));
        client.hold(2, "'shardOf':'%s'".formatted(name));
        awaitShard(client);
    }

    private static void awaitShard(HoldLines client) throws IOException {
        JsonObject line = client.next();
        while (!line.has("granted") || line.getAsJsonObject("granted").get("id").getAsInt() != 2) {
            line = client.next();
        }
    }

    private static void fail(HoldLines client) throws IOException {
        client.send("{'drop':{'id':2,'outcome':'JOB_OUTCOME_FAILED','error':'no table'}}");
        client.ended(2);
        client.hold(2, "'shardOf':'failing'");
    }

    private static ShardDetail awaitDetail(Node member, String name, Predicate<ShardDetail> condition) {
        Group group = await().atMost(Cluster.PATIENCE).until(
                () -> member.coordinator().read(Consistency.linearizable(), Cluster.PATIENCE,
                        state -> GroupMessages.read(state, "default/" + name, name)).join(),
                shown -> shown.getShardDetailsList().stream().anyMatch(condition));
        return group.getShardDetails(0);
    }

    @Test
    void aNewLeaderContinuesABackoffAndAReservation() throws Exception {
        try (var cluster = new Cluster(folder, 3);
                AgentNode agent = AgentNode.start(
                        Cluster.settings(folder, "agent").with(Setting.FORM, "agent").with(Setting.MEMBERS,
                                cluster.nodes.stream().map(node -> "127.0.0.1:" + node.ports().ofPeers())
                                        .collect(Collectors.joining(","))),
                        (code, text, cause) -> cluster.halts.add(text));
                HoldLines dying = new HoldLines(agent.ports().ofHttp());
                HoldLines failing = new HoldLines(agent.ports().ofHttp())) {
            int old = cluster.awaitLeader();
            join(dying.open("web-0"), "reserved");
            dying.send("{'close':{}}");
            ShardDetail reserved =
                    awaitDetail(cluster.nodes.get(old), "reserved", ShardDetail::hasReservedUntilTime);
            join(failing.open("web-1"), "failing");
            for (int failures = 1; failures < 3; failures++) {
                fail(failing);
                awaitShard(failing);
            }
            fail(failing);
            ShardDetail waiting = awaitDetail(cluster.nodes.get(old), "failing", it -> it.getFailures() == 3);

            cluster.nodes.get(old).close();
            Node leader = cluster.nodes.get(cluster.awaitLeader(old));

            awaitShard(failing);
            // The time of the next attempt is rounded up.
            assertThat(System.currentTimeMillis() / 1_000 + 1)
                    .isGreaterThanOrEqualTo(waiting.getNextAttemptTime().getSeconds());
            fail(failing);
            awaitDetail(leader, "failing", detail -> detail.getFailures() == 4);
            assertThat(awaitDetail(leader, "reserved", _ -> true)).isEqualTo(reserved);
            try (HoldLines returned = new HoldLines(agent.ports().ofHttp())) {
                join(returned.open("web-0"), "reserved");
            }
            assertThat(cluster.halts).isEmpty();
        }
    }
}
