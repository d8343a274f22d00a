package dev.synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.node.AgentNode;
import dev.synod.node.core.Halt;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.testkit.link.LinkProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The connection to a member breaks once, while all processes stay alive. */
@Tag("whole")
final class BrokenConnectionTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void aWaiterBehindAnAgentKeepsItsPlace(@TempDir Path folder) throws Exception {
        List<String> halts = new CopyOnWriteArrayList<>();
        Halt halt = (_, message, _) -> halts.add(message);
        try (var member = LoopbackMember.alone(LoopbackMember.settings(folder, "member", "127.0.0.1"), halt);
                var proxy = new LinkProxy(member.node().ports().ofPeers());
                var agent = AgentNode.start(LoopbackMember.settings(folder, "agent", "127.0.0.1")
                        .with(Setting.FORM, "agent").with(Setting.MEMBERS, "127.0.0.1:" + proxy.port()),
                        halt);
                Coordination waiter = connect(agent.ports().ofNative());
                Coordination other = connect(member.node().ports().ofNative())) {
            LockHandle holder = other.lock("a").acquire();
            CompletableFuture<LockHandle> first = waiter.lock("a").acquireAsync();
            awaitQueue(other, 1);
            CompletableFuture<LockHandle> second = other.lock("a").acquireAsync();
            awaitQueue(other, 2);

            proxy.drop(LinkProxy.Ends.BOTH);
            proxy.heal();
            await().atMost(PATIENCE).ignoreExceptions()
                    .until(() -> waiter.lock("free").tryAcquire().isPresent());
            holder.close();

            assertThat(CompletableFuture.anyOf(first, second)).succeedsWithin(PATIENCE);
            assertThat(second).isNotDone();
            first.join().close();
            second.join().close();
        }
        assertThat(halts).isEmpty();
    }

    private static Coordination connect(int port) {
        return Coordination.builder().endpoint("127.0.0.1:" + port).connect();
    }

    private static void awaitQueue(Coordination client, int length) {
        await().atMost(PATIENCE).until(() -> client.lock("a").view().queue().size() == length);
    }
}
