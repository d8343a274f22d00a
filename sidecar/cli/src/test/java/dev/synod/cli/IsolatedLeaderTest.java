package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.Leadership;
import dev.synod.client.LeadershipListener;
import dev.synod.client.Loss;
import dev.synod.node.AgentNode;
import dev.synod.node.core.Halt;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.spec.inject.PodFilesVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client campaigns without the stream Hold, so it follows the standing of its pod by itself. */
@Tag("whole")
final class IsolatedLeaderTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir Path folder;

    private final List<String> events = new CopyOnWriteArrayList<>();

    private static Coordination connect(int port) {
        return Coordination.builder().endpoint("127.0.0.1:" + port).callTimeout(PATIENCE).connect();
    }

    private Candidacy campaign(Coordination client, String name) {
        return client.election("e").candidate(name).start(new LeadershipListener() {
            @Override
            public void onElected(Leadership leadership) {
                events.add(name + " elected");
            }

            @Override
            public void onDeposed(Leadership leadership, Loss loss) {
                events.add(name + " deposed");
            }
        });
    }

    @Test
    void aLeaderWhosePodLeavesItsWorkloadEndsItsWorkFirstAndCampaignsAgainAfterItsReturn() throws Exception {
        Halt halt = (code, message, cause) -> events.add(message);
        Path files = Files.createDirectory(folder.resolve("pod"));
        Files.writeString(files.resolve("candidate"), "shared");
        try (var member = LoopbackMember
                .alone(LoopbackMember.settings(folder.resolve("volume"), "member", "127.0.0.1"), halt);
                var agent = AgentNode
                        .start(LoopbackMember.settings(folder.resolve("unused"), "agent", "127.0.0.1")
                                .with(Setting.FORM, "agent").with(Setting.POD_FILES, files.toString())
                                .with(Setting.MEMBERS, member.address(Setting.LISTEN_PEERS)), halt);
                Coordination first = connect(agent.ports().ofNative());
                Coordination second = connect(member.node().ports().ofNative())) {
            assertThat(campaign(first, "isolated").await(PATIENCE)).isPresent();
            Candidacy remaining = campaign(second, "remaining");

            Files.writeString(files.resolve(PodFilesVolume.NOT_READY_FILE), PodFilesVolume.LEFT_WORKLOAD);
            assertThat(remaining.await(PATIENCE)).isPresent();
            remaining.close();
            Files.delete(files.resolve(PodFilesVolume.NOT_READY_FILE));

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(events).containsExactly("isolated elected",
                            "isolated deposed", "remaining elected", "remaining deposed",
                            "isolated elected"));
        }
    }
}
