package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.settings.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The stream {@code Hold} through an agent, while members fail. */
@Tag("whole")
@Timeout(180)
final class HoldFailoverTest {
    @TempDir Path folder;

    private Cluster cluster;
    private AgentNode agent;

    @BeforeEach
    void start() throws Exception {
        cluster = new Cluster(folder, 3);
        cluster.awaitLeader();
        agent = AgentNode.start(Cluster.settings(folder.resolve("none"), "agent").with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, cluster.nodes.stream()
                        .map(node -> "127.0.0.1:" + node.ports().ofPeers()).collect(Collectors.joining(","))),
                (code, message, cause) -> cluster.halts.add(code + ": " + message));
        await().atMost(Cluster.PATIENCE).pollInterval(Duration.ofMillis(5)).until(agent::connected);
    }

    @AfterEach
    void stop() {
        agent.close();
        cluster.close();
        assertThat(cluster.halts).isEmpty();
    }

    @Test
    void grantsAndWaitsOutlastEachMember() throws Exception {
        try (HoldLines holder = new HoldLines(agent.ports().ofHttp()).open("holder");
                HoldLines waiter = new HoldLines(agent.ports().ofHttp()).open("waiter")) {
            holder.hold(1, "'lock':'a'");
            holder.granted(1);
            holder.hold(2, "'election':'a'");
            holder.granted(2);
            waiter.hold(1, "'lock':'a'");
            waiter.hold(2, "'election':'a'");

            for (int member = 0; member < cluster.nodes.size(); member++) {
                cluster.nodes.get(member).abandon();
                holder.hold(3, "'lock':'b'");
                holder.granted(3);
                holder.drop(3);
                assertThat(holder.ended(3)).startsWith("DROPPED");
                cluster.restart(member);
                cluster.awaitLeader();
                waiter.ping();
            }

            for (int id = 1; id <= 2; id++) {
                holder.drop(id);
                assertThat(holder.ended(id)).startsWith("DROPPED");
                waiter.granted(id);
            }
        }
    }

    @Test
    void aSidecarThatStopsEndsTheStream() throws Exception {
        try (HoldLines holder = new HoldLines(agent.ports().ofHttp()).open("holder")) {
            agent.drain();
            assertThat(holder.error()).startsWith("DRAINING");
        }
    }
}
