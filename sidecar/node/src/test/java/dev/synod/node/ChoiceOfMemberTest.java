package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A whole agent learns about three whole members, and chooses among them. */
@Tag("whole")
@Timeout(400)
final class ChoiceOfMemberTest {
    /** Enough for three surveys. */
    private static final Duration MOVE = Duration.ofMinutes(4);

    @TempDir Path folder;

    private Cluster cluster;
    @SuppressWarnings("NullAway.Init") // each test starts it with its own addresses
    private AgentNode agent;

    @BeforeEach
    void start() throws Exception {
        cluster = new Cluster(folder, 3);
        cluster.awaitLeader();
    }

    private void startAgent(int port, int otherPort) throws Exception {
        agent = AgentNode.start(Cluster.settings(folder.resolve("none"), "agent").with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, "127.0.0.1:" + port + ",127.0.0.1:" + otherPort),
                (code, message, cause) -> cluster.halts.add(code + ": " + message));
        await().atMost(Cluster.PATIENCE).until(agent::connected);
    }

    @AfterEach
    void stop() {
        agent.close();
        cluster.close();
        assertThat(cluster.halts).isEmpty();
    }

    private HoldLines application(String name) throws Exception {
        return new HoldLines(agent.ports().ofHttp()).open(name);
    }

    /** When this returns, the earlier requests of the application are in the log. */
    private static void takeOwnLock(HoldLines application) throws Exception {
        application.hold(9, "'lock':'own'");
        application.granted(9);
        application.drop(9);
        assertThat(application.ended(9)).startsWith("DROPPED");
    }

    @Test
    void anAgentContinuesAtAVoterThatItWasNotGiven() throws Exception {
        try (var dead = new Way()) {
            startAgent(cluster.nodes.getFirst().ports().ofPeers(), dead.port());
            try (HoldLines application = application("holder")) {
                takeOwnLock(application);

                cluster.nodes.getFirst().abandon();

                takeOwnLock(application);
            }
        }
    }

    @Test
    void aMoveToANearerMemberKeepsGrantsPlacesAndConnectionsOfZooKeeper() throws Exception {
        cluster.nodes.get(2).close(); // no agent moves until it is back
        cluster.awaitLeader(2);
        try (var far = new Way(); var near = new Way()) {
            far.leadTo(cluster.nodes.get(0), Duration.ofMillis(20));
            startAgent(far.port(), near.port());
            near.leadTo(cluster.nodes.get(1), Duration.ZERO);
            try (HoldLines holder = application("holder");
                    HoldLines waiter = application("waiter");
                    HoldLines rival = new HoldLines(cluster.nodes.get(0).ports().ofHttp()).open("rival");
                    CuratorFramework curator = CuratorFrameworkFactory.newClient(
                            "127.0.0.1:" + agent.ports().port(Setting.LISTEN_ZOOKEEPER),
                            new RetryForever(100))) {
                List<HoldLines> queue = List.of(holder, waiter, rival);
                List<ConnectionState> states = new CopyOnWriteArrayList<>();
                curator.getConnectionStateListenable().addListener((_, state) -> states.add(state));
                curator.start();
                curator.create().forPath("/before");
                claimInOrder(queue);

                cluster.restart(2);
                await().atMost(MOVE).until(() -> {
                    for (HoldLines application : queue) {
                        application.ping();
                    }
                    return cluster.nodes.get(1).status().sessionsAttached() == 2;
                });

                for (int id = 1; id <= 2; id++) {
                    holder.drop(id);
                    assertThat(holder.ended(id)).startsWith("DROPPED");
                    waiter.granted(id);
                }
                curator.create().forPath("/after");
                assertThat(states).containsExactly(ConnectionState.CONNECTED);
            }
        }
    }

    private static void claimInOrder(List<HoldLines> queue) throws Exception {
        for (HoldLines application : queue) {
            for (int id = 1; id <= 2; id++) {
                application.hold(id, id == 1 ? "'lock':'a'" : "'election':'a'");
                if (application == queue.getFirst()) {
                    application.granted(id);
                }
            }
            takeOwnLock(application);
        }
    }

    /** A proxy with a delay. Its connections end with their processes. */
    private static final class Way implements AutoCloseable {
        private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

        Way() throws IOException {}

        int port() {
            return listener.getLocalPort();
        }

        void leadTo(Node member, Duration delay) {
            inBackground(() -> {
                while (true) {
                    Socket client = listener.accept();
                    var server = new Socket(listener.getInetAddress(), member.ports().ofPeers());
                    inBackground(() -> copy(client, server, delay));
                    inBackground(() -> copy(server, client, Duration.ZERO));
                }
            });
        }

        private static boolean copy(Socket from, Socket to, Duration delay) throws IOException {
            try (from; to) {
                to.setTcpNoDelay(true);
                byte[] bytes = new byte[1 << 16];
                for (int read; (read = from.getInputStream().read(bytes)) > 0;) {
                    LockSupport.parkNanos(delay.toNanos());
                    to.getOutputStream().write(bytes, 0, read);
                }
            }
            return true;
        }

        /** The task ends with an exception when its socket is closed. */
        private static void inBackground(Callable<Boolean> task) {
            Thread.ofPlatform().daemon().start(new FutureTask<>(task));
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }
}
