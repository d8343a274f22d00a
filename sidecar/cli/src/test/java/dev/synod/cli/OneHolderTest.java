package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.node.AgentNode;
import dev.synod.node.core.Halt;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.testkit.link.LinkProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sidecar tells a holder that has died from a holder whose connection broke. */
@Tag("whole")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OneHolderTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir static Path folder;

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private LoopbackMember member;
    private AgentNode agent;

    @BeforeAll
    void start() throws StartException {
        Halt halt = (code, message, cause) -> halts.add(message);
        member = LoopbackMember.alone(LoopbackMember.settings(folder.resolve("volume"), "member", "127.0.0.1")
                .with(Setting.NATIVE_SOCKET, folder.resolve("member").toString()), halt);
        agent = AgentNode.start(LoopbackMember.settings(folder.resolve("unused"), "agent", "127.0.0.1")
                .with(Setting.FORM, "agent").with(Setting.MEMBERS, member.address(Setting.LISTEN_PEERS))
                .with(Setting.NATIVE_SOCKET, folder.resolve("agent").toString()), halt);
    }

    @AfterAll
    void stop() {
        agent.close();
        member.close();
        assertThat(halts).isEmpty();
    }

    private int port(String sidecar) {
        return (sidecar.equals("agent") ? agent : member.node()).ports().ofNative();
    }

    private static Coordination.Builder client(int port) {
        return Coordination.builder().endpoint("127.0.0.1:" + port).callTimeout(PATIENCE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "unix:agent"})
    void aKilledHolderFreesItsLockLongBeforeItsTtl(String way) throws IOException, InterruptedException {
        String endpoint = way.startsWith("unix:")
                ? "unix://" + folder.resolve(way.substring("unix:".length()))
                : "127.0.0.1:" + port(way);
        Process holder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
                Main.class.getName(), "lock", "run", "killed", "--ttl", "1h", "--endpoint", endpoint, "--",
                "sh", "-c", "echo held; exec cat").redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (Coordination next = client(port("member")).connect()) {
            assertThat(holder.inputReader().readLine()).isEqualTo("held");

            holder.destroyForcibly();

            try (LockHandle granted = next.lock("killed").acquire(PATIENCE)) {
                assertThat(granted.isHeld()).isTrue();
            }
        } finally {
            holder.destroyForcibly(); // closes the input of cat, too
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "agent"})
    void aHolderBehindABrokenProxyStopsBeforeTheNextOneStarts(String sidecar) throws Exception {
        var proxy = new LinkProxy(port(sidecar));
        try (Coordination first = client(proxy.port()).ttl(Duration.ofSeconds(3))
                .callTimeout(Duration.ofSeconds(2)).connect();
                Coordination next = client(port("member")).connect()) {
            LockHandle held = first.lock("proxied").acquire(PATIENCE);
            CompletableFuture<Boolean> overlaps =
                    next.lock("proxied").acquireAsync().thenApply(granted -> held.isHeld());

            proxy.close();

            assertThat(overlaps.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isFalse();
            first.forceClose();
            next.forceClose();
        } finally {
            proxy.close();
        }
    }
}
