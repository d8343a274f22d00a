package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that stops, and the session of an agent that knows no other member. */
@Tag("whole")
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
final class StoppingMemberTest {
    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"the session ends", "the other members stop"})
    void itWaitsForTheAgentUntil(String event) throws Exception {
        try (var cluster = new Cluster(folder, 3, 3, null, Map.of(Setting.DRAIN_TIMEOUT, "5m"))) {
            Node member = cluster.nodes.get((cluster.awaitLeader() + 1) % 3);
            Settings settings = Cluster.settings(folder.resolve("none"), "agent").with(Setting.FORM, "agent")
                    .with(Setting.MEMBERS, "127.0.0.1:" + member.ports().ofPeers());
            try (AgentNode agent = AgentNode.start(settings, (_, message, _) -> cluster.halts.add(message))) {
                await().atMost(Cluster.PATIENCE).until(agent::connected);
                ManagedChannel channel =
                        NettyChannelBuilder.forAddress("127.0.0.1", agent.ports().ofNative()).usePlaintext()
                                .build();
                AttachedSession session = WholeMember.session(channel);

                Thread stop = Thread.ofPlatform().start(member::drain);
                assertThat(stop.join(Duration.ofSeconds(2))).isFalse();

                if (event.equals("the session ends")) {
                    session.requests().onCompleted();
                } else {
                    cluster.nodes.stream().filter(other -> other != member).forEach(Node::close);
                }
                assertThat(stop.join(Duration.ofSeconds(40))).as("before the session expires").isTrue();
                channel.shutdownNow();
            }
            assertThat(cluster.halts).isEmpty();
        }
    }
}
