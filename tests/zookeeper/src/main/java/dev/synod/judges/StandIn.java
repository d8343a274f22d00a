package dev.synod.judges;

import dev.synod.node.AgentNode;
import dev.synod.node.Node;
import dev.synod.node.core.Halt;
import dev.synod.node.core.StartException;
import dev.synod.node.loop.MemberHost.Formatted;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.paxos.Configuration;
import dev.synod.state.InitialState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A member in the JVM of the tests, in place of a ZooKeeper server. Started again with the same folder, it
 * continues with its data. With {@code run --agent}, clients connect to an agent in front of it.
 */
public final class StandIn implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long POLL_NANOS = Duration.ofMillis(2).toNanos();

    /** Properties of the JVM that ZooKeeper's server reads too. */
    static final String SUPER_DIGEST = "zookeeper.DigestAuthenticationProvider.superDigest";

    /**
     * The host for the other ports of a member. Curator looks for free ports of 127.0.0.1 long before it uses
     * them.
     */
    private static final String OTHER_HOST = "127.0.0.2";

    private static final String PRUNE_MILLIS = "znode.container.checkIntervalMs";

    private static final int MINUTE_MILLIS = 60_000;

    private static final boolean HAS_AGENT = System.getenv("SYNOD_JUDGES_AGENT") != null;

    private final Node node;
    private final @Nullable AgentNode agent;
    private final Pruner pruner;

    private StandIn(Node node, @Nullable AgentNode agent) {
        this.node = node;
        this.agent = agent;
        this.pruner = Pruner.start(node, Integer.getInteger(PRUNE_MILLIS, MINUTE_MILLIS));
    }

    /**
     * Starts the only member of a cluster, and returns when it serves clients.
     *
     * @param folder where its volume is
     * @param port the port for clients; 0 for any that is free
     * @param sessionMinMillis the shortest timeout of sessions
     * @param sessionMaxMillis the longest timeout of sessions
     */
    public static StandIn alone(Path folder, int port, int sessionMinMillis, int sessionMaxMillis) {
        StandIn started =
                start(folder, port, sessionMinMillis, sessionMaxMillis, List.of("127.0.0.1:0"), 0);
        try {
            started.awaitReady();
        } catch (IllegalStateException e) {
            started.close();
            throw e;
        }
        return started;
    }

    /** Returns when the member serves clients. */
    public void awaitReady() {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!node.status().ready() || agent != null && !agent.connected()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "the member is not ready after " + PATIENCE.toSeconds() + " s: " + node.status());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /**
     * Starts one member of a cluster, and does not wait for the others.
     *
     * @param peers the peer addresses of all members
     * @param index the index of this member in {@code peers}
     */
    public static StandIn start(Path folder, int port, int sessionMinMillis, int sessionMaxMillis,
            List<String> peers, int index) {
        Path volume = folder.resolve("synod");
        boolean isNew = Files.notExists(volume); // otherwise it contains the cluster and its members
        try {
            Settings settings = LoopbackMember.settings(volume, "member-" + index, OTHER_HOST)
                    .with(Setting.STATE_SIZE, "64MiB")
                    .with(Setting.LISTEN_ZOOKEEPER, HAS_AGENT ? OTHER_HOST + ":0" : "127.0.0.1:" + port)
                    .with(Setting.LISTEN_PEERS, peers.get(index))
                    .with(Setting.ZOOKEEPER_SESSION_MIN, Math.max(1_000, sessionMinMillis) + "ms")
                    .with(Setting.ZOOKEEPER_SESSION_MAX, sessionMaxMillis + "ms");
            String superDigest = System.getProperty(SUPER_DIGEST);
            if (superDigest != null) {
                settings = settings.with(Setting.ZOOKEEPER_SUPER_DIGEST, superDigest);
            }
            Halt halt = (code, message, cause) -> {
                throw new IllegalStateException("the sidecar in " + folder + " halted: " + message, cause);
            };
            Node node = Node.start(settings, halt);
            if (isNew) {
                create(node, peers, index);
            }
            return new StandIn(node, HAS_AGENT ? agent(node, peers.get(index), port, halt) : null);
        } catch (StartException e) {
            throw new IllegalStateException("the member in " + folder + " cannot start", e);
        }
    }

    private static AgentNode agent(Node member, String peerAddress, int port, Halt halt)
            throws StartException {
        String host = peerAddress.substring(0, peerAddress.lastIndexOf(':'));
        return AgentNode.start(LoopbackMember.settings(Path.of("unused"), "agent", OTHER_HOST)
                .with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, host + ":" + member.ports().ofPeers())
                .with(Setting.LISTEN_ZOOKEEPER, "127.0.0.1:" + port), halt);
    }

    /** Formats the new volume for this member. */
    private static void create(Node node, List<String> peers, int index) {
        List<UUID> members = peers.stream().map(StandIn::named).toList();
        List<String> addresses = peers.size() == 1 ? List.of("alone.invalid:7401") : peers;
        Formatted outcome = node.format(named(String.join(",", peers)), members.get(index),
                Configuration.initial(members, addresses), InitialState.FROM_ONE);
        if (!(outcome instanceof Formatted.Done)) {
            node.close();
            throw new IllegalStateException("the volume cannot be formatted: " + outcome);
        }
        node.activate(PATIENCE);
    }

    private static UUID named(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the port for clients. */
    public int port() {
        return (agent == null ? node.ports() : agent.ports()).port(Setting.LISTEN_ZOOKEEPER);
    }

    /** Ends the member as a crash would. */
    public void kill() {
        closeAllButMember();
        node.abandon();
    }

    private void closeAllButMember() {
        pruner.close();
        if (agent != null) {
            agent.close();
        }
    }

    @Override
    public void close() {
        closeAllButMember();
        node.close();
    }
}
