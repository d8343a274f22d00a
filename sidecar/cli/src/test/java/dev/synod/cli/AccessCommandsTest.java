package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The user that runs this test calls a member over its Unix socket, and has a few rights. */
@Tag("whole")
@Timeout(120)
final class AccessCommandsTest {
    /** Starts the only member of a cluster with a Unix socket, which members of the test kit do not have. */
    private static LoopbackMember start(Path folder, Path rules, Path socket) throws StartException {
        return LoopbackMember.alone(LoopbackMember.settings(folder.resolve("volume"), "member", "127.0.0.1")
                .with(Setting.ACCESS_FILE, rules.toString())
                .with(Setting.NATIVE_SOCKET, socket.toString()), (code, message, cause) -> {
                    throw new AssertionError(code + ": " + message, cause);
                });
    }

    @Test
    void aContainerUsesItsTokenOnZooKeepersPortAndSeesItsRights(@TempDir Path folder) throws Exception {
        Path rules = Files.writeString(folder.resolve("rules"), """
                mode names audit
                mode paths enforce
                application  read,write  path:/orders
                """);
        Path token = Files.writeString(folder.resolve("token"), "of-application\n");
        Path wrong = Files.writeString(folder.resolve("wrong"), "of-nobody\n");
        try (LoopbackMember member = LoopbackMember.alone(
                LoopbackMember.settings(folder.resolve("volume"), "member", "127.0.0.1")
                        .with(Setting.ACCESS_FILE, rules.toString())
                        .with(Setting.TOKEN_FILE, token.toString()),
                (code, message, cause) -> {
                    throw new AssertionError(code + ": " + message, cause);
                })) {
            String endpoint = member.address(Setting.LISTEN_NATIVE);
            String server = member.address(Setting.LISTEN_ZOOKEEPER);

            assertThat(Run.of("whoami", "--endpoint", endpoint, "--token-file", token).out()).isEqualTo("""
                    application (by token)
                    may do nothing
                    the rules are only audited: other requests are logged and served
                    on ZooKeeper's port: may read /orders
                    on ZooKeeper's port: may write /orders
                    """);
            assertThat(Run.of("can", "write", "a", "--endpoint", endpoint, "--token-file", token).out())
                    .startsWith("yes: the rules are only audited; when they are enforced, the client");
            assertThat(Run.of("kv", "put", "a", "b", "--endpoint", endpoint, "--token-file", token,
                    "--timeout", "60s").status()).isZero();

            assertThat(Run.of("zk", "create", "/orders", "--server", server, "--token-file", token,
                    "--timeout", "60s").status()).isZero();
            Run other = Run.of("zk", "create", "/other", "--server", server, "--token-file", token,
                    "--timeout", "60s");
            assertThat(other.status()).isEqualTo(ExitStatus.DENIED.status());
            assertThat(other.err()).contains("access rules", "synodctl whoami");
            // After a refused token, the command continues without one.
            assertThat(Run.of("zk", "get", "/zookeeper/config", "--server", server, "--token-file", wrong,
                    "--timeout", "60s").status()).isZero();
        }
    }

    @Test
    void whoamiAndCanShowTheNameAndTheRightsOfAClient(@TempDir Path folder) throws Exception {
        Object uid = Files.getAttribute(folder, "unix:uid");
        Path rules = Files.writeString(folder.resolve("rules"), """
                user:%s  read,write  default/config/
                user:%s  hold        *
                """.formatted(uid, uid));
        Path socket = folder.resolve("socket");
        try (LoopbackMember member = start(folder, rules, socket)) {
            String endpoint = "unix://" + socket;

            assertThat(Run.of("whoami", "--endpoint", endpoint).out()).isEqualTo("""
                    user:%s (by socket)
                    may read default/config/
                    may write default/config/
                    may hold every name
                    on ZooKeeper's port: may do nothing
                    """.formatted(Files.getOwner(folder).getName()));

            assertThat(Run.of("wait", "--for", "leader", "--endpoint", endpoint).status()).isZero();

            Run yes = Run.of("can", "write", "config/", "--endpoint", endpoint);
            assertThat(yes.status()).isZero();
            assertThat(yes.out()).startsWith("yes: ").contains("may write default/config/");

            Run no = Run.of("can", "break", "config/", "--endpoint", endpoint);
            assertThat(no.status()).isEqualTo(ExitStatus.NO.status());
            assertThat(no.out()).startsWith("no: ").contains("may not break default/config/");

            Run wrong = Run.of("can", "wirte", "config/", "--endpoint", endpoint);
            assertThat(wrong.status()).isEqualTo(ExitStatus.USAGE.status());
            assertThat(wrong.err()).contains("read, write, hold, break, administer");

            Run unnamed = Run.of("whoami", "--endpoint", "127.0.0.1:" + member.node().ports().ofNative());
            assertThat(unnamed.status()).isEqualTo(ExitStatus.DENIED.status());
            assertThat(unnamed.err()).contains("the client has no name");
        }
    }
}
