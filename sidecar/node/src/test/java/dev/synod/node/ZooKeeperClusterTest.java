package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Curator at three members. */
@Tag("whole")
final class ZooKeeperClusterTest {
    private static final int VOTERS = 3;
    private static final int ROUNDS = 10;
    private static final long PATIENCE_SECONDS = 60;

    private final List<CuratorFramework> clients = new ArrayList<>();
    private final List<ConnectionState> states = new CopyOnWriteArrayList<>();
    private Cluster cluster;
    private int leader;

    @BeforeEach
    void start(@TempDir Path folder) throws StartException {
        cluster = new Cluster(folder, VOTERS);
        leader = cluster.awaitLeader();
    }

    @AfterEach
    void end() {
        clients.forEach(CuratorFramework::close);
        cluster.close();
        assertThat(cluster.halts).isEmpty();
    }

    /** A client of these members, in any order. */
    private CuratorFramework connect(Integer... members) throws InterruptedException {
        String addresses = List.of(members).stream()
                .map(member -> "127.0.0.1:"
                        + cluster.nodes.get(member).ports().port(Setting.LISTEN_ZOOKEEPER))
                .collect(Collectors.joining(","));
        CuratorFramework client = CuratorFrameworkFactory.builder().connectString(addresses)
                .ensembleTracker(true).retryPolicy(new RetryForever(100)).build();
        client.getConnectionStateListenable().addListener((same, state) -> states.add(state));
        client.start();
        clients.add(client);
        assertThat(client.blockUntilConnected((int) PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        return client;
    }

    private static int read(CuratorFramework client) throws Exception {
        return Integer.parseInt(new String(client.getData().forPath("/count"), StandardCharsets.UTF_8));
    }

    @Test
    void clientsOfAllMembersIncrementANumberUnderALock() throws Exception {
        connect(0).create().forPath("/count", "0".getBytes(StandardCharsets.UTF_8));
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        for (int member = 0; member < VOTERS; member++) {
            CuratorFramework client = connect(member);
            workers.add(CompletableFuture
                    .runAsync(() -> IntStream.range(0, ROUNDS).forEach(i -> increment(client))));
        }
        workers.forEach(CompletableFuture::join);
        CuratorFramework client = connect(0);
        client.sync().forPath("/count");
        assertThat(read(client)).isEqualTo(VOTERS * ROUNDS);
    }

    /** Curator's lock orders its holders, but a member may still be behind: hence the sync. */
    private static void increment(CuratorFramework client) {
        var lock = new InterProcessMutex(client, "/lock");
        try {
            lock.acquire();
            client.sync().forPath("/count");
            int next = read(client) + 1;
            client.setData().forPath("/count", Integer.toString(next).getBytes(StandardCharsets.UTF_8));
            lock.release();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void theLeaderReportsTheFollowersThatAnswer() {
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(() -> reportsFollowers(cluster.awaitLeader(), 2));
        int gone = (cluster.awaitLeader() + 1) % VOTERS;
        cluster.nodes.get(gone).close();
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(() -> reportsFollowers(cluster.awaitLeader(gone), 1));
    }

    private boolean reportsFollowers(int member, int count) throws IOException {
        int port = cluster.nodes.get(member).ports().port(Setting.LISTEN_ZOOKEEPER);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("mntr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .contains("\nzk_synced_followers\t" + count + "\n");
        }
    }

    @Test
    void theReportedSizeOfTheStateCountsNodesAsItsLimitDoes() throws Exception {
        CuratorFramework client = connect(leader);
        long before = cluster.nodes.get(leader).status().stateBytes();
        client.create().forPath("/small", new byte[0]);
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(() -> cluster.nodes.get(leader).status().stateBytes() - before > 256);
    }

    @Test
    void aCacheFollowsWhatClientsOfOtherMembersWrite() throws Exception {
        CuratorFramework writer = connect(0);
        writer.create().forPath("/tree");
        try (CuratorCache cache = CuratorCache.build(connect(1), "/tree")) {
            cache.start();
            writer.create().forPath("/tree/a", new byte[1]);
            writer.create().forPath("/tree/a/b", new byte[2]);
            writer.setData().forPath("/tree/a", new byte[3]);
            await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> size(cache, "/tree/a") == 3
                    && size(cache, "/tree/a/b") == 2);
            writer.delete().forPath("/tree/a/b");
            await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> size(cache, "/tree/a/b") < 0);
        }
    }

    /** Bytes of a node in a cache; -1 when it has no such node. */
    private static int size(CuratorCache cache, String path) {
        return cache.get(path).map(node -> node.getData().length).orElse(-1);
    }

    @Test
    void aClientOfAFollowerDoesNotNoticeThatTheLeaderDies() throws Exception {
        CuratorFramework client = connect((leader + 1) % VOTERS);
        client.create().withMode(CreateMode.EPHEMERAL).forPath("/mine");
        cluster.nodes.get(leader).abandon();
        for (int i = 0; i < ROUNDS; i++) {
            client.create().forPath("/after-" + i);
        }
        assertThat(client.checkExists().forPath("/mine")).isNotNull();
        assertThat(states).containsExactly(ConnectionState.CONNECTED);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT) // the others run while its client waits
    void aClientWhoseMemberDiesGoesOnAtAnotherWithTheSameSession() throws Exception {
        int away = (leader + 1) % VOTERS;
        CuratorFramework client = connect(away);
        long session = client.getZookeeperClient().getZooKeeper().getSessionId();
        client.create().withMode(CreateMode.EPHEMERAL).forPath("/mine");
        client.getZookeeperClient().getZooKeeper().updateServerList(
                "127.0.0.1:" + cluster.nodes.get(leader).ports().port(Setting.LISTEN_ZOOKEEPER));
        cluster.nodes.get(away).abandon();
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(() -> states.contains(ConnectionState.RECONNECTED));
        assertThat(client.checkExists().forPath("/mine").getEphemeralOwner()).isEqualTo(session);
        assertThat(states).doesNotContain(ConnectionState.LOST);
    }
}
