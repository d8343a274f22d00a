package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.rpc.ServedApi;
import dev.synod.node.settings.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The stream {@code Hold} while sidecars fail or stop. */
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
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

    @ParameterizedTest
    @EnumSource
    void aStoppingSidecarEndsOnlyTheSessionsOfApplicationsThatHaveLeft(Form form) throws Exception {
        int leader = cluster.awaitLeader();
        Node follower = cluster.nodes.get((leader + 1) % 3);
        Running sidecar = form == Form.MEMBER ? follower : agent;
        ServedApi api = form == Form.MEMBER ? follower.api() : agent.api();
        if (form == Form.MEMBER) {
            agent.close();
        }
        int other = cluster.nodes.get(leader).ports().ofHttp();
        try (HoldLines working = new HoldLines(sidecar.ports().ofHttp()).open("working");
                HoldLines rival = new HoldLines(other).open("rival")) {
            working.ping();
            try (HoldLines ended = new HoldLines(sidecar.ports().ofHttp()).open("ended")) {
                ended.ping();
                ended.hold(1, "'lock':'a'");
                ended.granted(1);
            }
            // Only the stream and the attachment of the working application remain.
            await().atMost(Cluster.PATIENCE).pollInterval(Duration.ofMillis(5))
                    .until(() -> api.common().openCalls() == 2);

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(sidecar::drain);
            assertThat(working.error()).startsWith("DRAINING");
            working.socket.close();
            stopped.join();

            rival.hold(1, "'lock':'a'");
            rival.granted(1);
            assertThat(working.closeSessionAt(other, "")).as("the session was still open").isTrue();
        }
    }

    @Test
    void anAgentClosesASessionThatItDoesNotKnow() throws Exception {
        try (HoldLines holder = new HoldLines(cluster.nodes.getFirst().ports().ofHttp()).open("holder")) {
            assertThat(holder.closeSessionAt(agent.ports().ofHttp(), "")).isTrue();
            assertThat(holder.closeSessionAt(agent.ports().ofHttp(), "")).isFalse();
        }
    }
}
