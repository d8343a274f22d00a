package dev.synod.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.cli.Main;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.embedded.ExitHandler;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code synodctl zookeeper import} and {@code export} with a server of ZooKeeper, which only this module has
 * beside synodctl.
 */
@Tag("whole")
@Timeout(120)
final class ZooKeeperMoveTest {
    // The client does not accept the lists of List.of, because it asks them whether they contain null.
    private static final List<ACL> OPEN = Collections.singletonList(new ACL(31, new Id("world", "anyone")));
    private static final List<ACL> OWN = Collections.singletonList(new ACL(31, new Id("auth", "")));

    private static LoopbackMember member(Path folder) throws Exception {
        return LoopbackMember.alone(LoopbackMember.settings(folder, "member", "127.0.0.1"),
                (code, message, cause) -> {
                    throw new AssertionError(code + ": " + message, cause);
                });
    }

    private static ZooKeeperServerEmbedded zooKeeper(Path folder) throws Exception {
        Properties settings = new Properties();
        settings.putAll(Map.of("host", "127.0.0.1", "clientPort", "0", "tickTime", "2000",
                "admin.enableServer", "false"));
        ZooKeeperServerEmbedded server = ZooKeeperServerEmbedded.builder()
                .baseDir(Files.createDirectory(folder)).configuration(settings)
                .exitHandler(ExitHandler.LOG_ONLY).build();
        server.start();
        return server;
    }

    private static ZooKeeper client(int port) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, 10_000, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        connected.await();
        return client;
    }

    /** All but the zxids, which are new, and the number of children, of which ephemeral ones stay behind. */
    private static String kept(ZooKeeper client, String path) throws Exception {
        Stat stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        return (data == null ? "null" : new String(data, UTF_8)) + " " + stat.getVersion() + " "
                + stat.getAversion() + " " + stat.getCtime() + " " + stat.getMtime() + " "
                + (stat.getCversion() + stat.getNumChildren()) / 2 + " " + client.getACL(path, null);
    }

    @Test
    @SuppressWarnings("try") // closing a client may be interrupted
    void aWholeTreeIsCopiedWithItsVersionsListsAndCounters(@TempDir Path folder) throws Exception {
        try (ZooKeeperServerEmbedded server = zooKeeper(folder.resolve("zookeeper"));
                LoopbackMember member = member(folder.resolve("member"));
                ZooKeeper source = client(server.getClientPort());
                ZooKeeper copy = client(member.node().ports().port(Setting.LISTEN_ZOOKEEPER))) {
            source.addAuthInfo("digest", "anna:secret".getBytes(UTF_8));
            copy.addAuthInfo("digest", "anna:secret".getBytes(UTF_8));
            source.create("/app", "é".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
            source.setData("/app", "x".repeat(900_000).getBytes(UTF_8), -1);
            source.create("/app/secret", null, OWN, CreateMode.PERSISTENT);
            source.setACL("/app", OPEN, -1);
            source.create("/queue", new byte[0], OPEN, CreateMode.PERSISTENT);
            for (int i = 0; i < 300; i++) {
                String job = source.create("/queue/job-", ("job " + i).getBytes(UTF_8), OPEN,
                        i % 3 == 0 ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.PERSISTENT_SEQUENTIAL);
                if (i % 3 == 1) {
                    source.delete(job, -1);
                }
            }

            int status = Main.commandLine().execute("zookeeper", "import",
                    "127.0.0.1:" + server.getClientPort(), "--auth-file", authFile(), "--admin",
                    "127.0.0.1:" + member.node().ports().ofAdmin());

            assertThat(status).isZero();
            assertThat(copy.getChildren("/queue", false)).hasSize(100).contains("job-0000000299");
            for (String path : List.of("/", "/app", "/app/secret", "/queue", "/queue/job-0000000299")) {
                assertThat(kept(copy, path)).as(path).isEqualTo(kept(source, path));
            }
            assertThat(copy.create("/queue/job-", null, OPEN,
                    CreateMode.PERSISTENT_SEQUENTIAL)).isEqualTo("/queue/job-0000000300");
        }
    }

    private static String authFile() throws Exception {
        Path file = Files.writeString(Files.createTempFile("auth", ""), "digest:anna:secret");
        file.toFile().deleteOnExit();
        return file.toString();
    }

    private static int export(LoopbackMember member, ZooKeeperServerEmbedded server, String... more)
            throws Exception {
        List<String> arguments = new ArrayList<>(List.of("zookeeper", "export",
                "127.0.0.1:" + server.getClientPort(), "--auth-file", authFile(), "--admin",
                "127.0.0.1:" + member.node().ports().ofAdmin()));
        arguments.addAll(List.of(more));
        return Main.commandLine().execute(arguments.toArray(String[]::new));
    }

    /** What an export keeps. The counter is only kept if there are sequential nodes. */
    private static String exported(ZooKeeper client, String path) throws Exception {
        byte[] data = client.getData(path, false, null);
        return (data == null ? "null" : new String(data, UTF_8)) + " " + client.getACL(path, null) + " "
                + client.getAllChildrenNumber(path);
    }

    @Test
    @SuppressWarnings("try") // closing a client may be interrupted
    void aTreeGoesBackToZooKeeper(@TempDir Path folder) throws Exception {
        try (ZooKeeperServerEmbedded server = zooKeeper(folder.resolve("zookeeper"));
                LoopbackMember member = member(folder.resolve("member"));
                ZooKeeper source = client(member.node().ports().port(Setting.LISTEN_ZOOKEEPER));
                ZooKeeper copy = client(server.getClientPort())) {
            source.addAuthInfo("digest", "anna:secret".getBytes(UTF_8));
            copy.addAuthInfo("digest", "anna:secret".getBytes(UTF_8));
            source.create("/app", "x".repeat(900_000).getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
            source.create("/app/secret", null, OWN, CreateMode.PERSISTENT);
            source.create("/app/secret/below", new byte[0], OWN, CreateMode.PERSISTENT);
            source.create("/locks", new byte[0], OPEN, CreateMode.CONTAINER);
            source.create("/locks/lock-", new byte[0], OPEN, CreateMode.EPHEMERAL_SEQUENTIAL);
            source.create("/cache", null, OPEN, CreateMode.PERSISTENT_WITH_TTL, null, 600_000);
            source.create("/queue", new byte[0], OPEN, CreateMode.PERSISTENT);
            List<Op> changes = new ArrayList<>();
            for (int i = 0; i < 1_500; i++) {
                changes.add(Op.create("/queue/job-", ("job " + i).getBytes(UTF_8), OPEN,
                        CreateMode.PERSISTENT_SEQUENTIAL));
                if (i < 1_400) {
                    changes.add(Op.delete(String.format(Locale.ROOT, "/queue/job-%010d", i), -1));
                }
                if (i % 50 == 49) {
                    source.multi(changes);
                    changes.clear();
                }
            }

            assertThat(export(member, server)).isZero();
            List<String> paths = List.of("/app", "/app/secret", "/app/secret/below", "/cache", "/queue",
                    "/queue/job-0000001499");
            for (String path : paths) {
                assertThat(exported(copy, path)).as(path).isEqualTo(exported(source, path));
            }
            assertThat(copy.getChildren("/locks", false)).isEmpty();
            assertThat(copy.create("/queue/job-", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL))
                    .isEqualTo("/queue/job-0000001500");

            copy.setData("/queue/job-0000001499", "of the server".getBytes(UTF_8), -1);
            copy.setACL("/app/secret/below", OPEN, -1);
            assertThat(export(member, server)).isOne();
            assertThat(copy.getData("/queue/job-0000001499", false, null))
                    .isEqualTo("of the server".getBytes(UTF_8));
            assertThat(export(member, server, "--overwrite")).isZero();
            for (String path : paths) {
                assertThat(exported(copy, path)).as(path).isEqualTo(exported(source, path));
            }
        }
    }
}
