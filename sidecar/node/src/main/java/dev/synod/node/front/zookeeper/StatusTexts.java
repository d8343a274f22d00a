package dev.synod.node.front.zookeeper;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.synod.member.Consistency;
import dev.synod.node.core.Version;
import dev.synod.node.loop.NodeStatus;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Role;
import dev.synod.state.tree.Tree;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The answers to four-letter words, in the form that monitoring of ZooKeeper expects. */
final class StatusTexts {
    /** Clients and scripts derive from it what the server can do. Some refuse it without a date. */
    private static final String VERSION = "3.9.5-synod-%s, built on %s".formatted(Version.current(),
            DateTimeFormatter.ofPattern("MM/dd/yyyy HH:mm 'UTC'", Locale.ROOT).format(Version.builtAt()));

    /** Longer lists are cut. */
    private static final int CHARACTERS_MAX = 1 << 20;

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final String NOT_SERVING =
            "This ZooKeeper instance is not currently serving requests\n";

    private final ZooKeeperPort zooKeeper;
    private final PathCheck check;
    private final NodeStatus status;
    private final TreeCoordinator.Counts tree;
    private final StringBuilder text = new StringBuilder();

    StatusTexts(ZooKeeperPort zooKeeper, PathCheck check) {
        this.check = check;
        this.zooKeeper = zooKeeper;
        this.status = zooKeeper.status.get();
        this.tree = zooKeeper.trees.counts();
    }

    /** Answers a word on the event loop; {@code dump} later, when it has read the state. */
    CompletableFuture<String> answer(String word) {
        if (word.equals("dump") && status.ready()) {
            return zooKeeper.coordinator.read(Consistency.stale(), PATIENCE, state -> dump(Tree.of(state)))
                    .exceptionally(notServing -> NOT_SERVING);
        }
        return CompletableFuture.completedFuture(textOf(word));
    }

    private String textOf(String word) {
        switch (word) {
            case "ruok" -> text.append("imok");
            case "isro" -> text.append(status.ready() ? "rw" : "null");
            case "gtmk" -> text.append("306");
            case "conf" -> conf();
            case "envi" -> envi();
            case "srvr", "stat", "mntr", "cons", "dirs", "dump", "wchs", "wchc", "wchp", "srst", "crst" -> {
                if (status.ready()) {
                    serving(word);
                } else {
                    text.append(NOT_SERVING);
                }
            }
            default -> text.append(word).append(" is unknown. Supported: ruok, isro, conf, envi, srvr, stat,")
                    .append(" mntr, cons, dirs, dump, wchs, wchc, wchp, srst, crst and gtmk.\n");
        }
        return text.toString();
    }

    private void serving(String word) {
        switch (word) {
            case "srvr" -> {
                version();
                server();
            }
            case "stat" -> {
                version();
                text.append("Clients:\n");
                connections(false, connection -> true);
                server();
            }
            case "mntr" -> mntr();
            // The Go client refuses the short line of a connection without a session, such as its own.
            case "cons" -> connections(true, connection -> connection.report().hasSession());
            case "dirs" -> line("datadir_size: ", status.stateBytes());
            case "wchs" -> {
                Map<Long, Set<String>> watched = zooKeeper.trees.watchedPaths();
                text.append(watched.size()).append(" connections watching ")
                        .append(watched.values().stream().flatMap(Set::stream).distinct().count())
                        .append(" paths\n");
                line("Total watches:", tree.watches());
            }
            case "wchc" -> zooKeeper.trees.watchedPaths().forEach(
                    (session, paths) -> list(sessionName(session), paths));
            case "wchp" -> byPath(zooKeeper.trees.watchedPaths()).forEach(this::list);
            case "srst", "crst" -> {
                if (word.equals("srst")) {
                    zooKeeper.meters.counts().reset();
                } else {
                    zooKeeper.connections().forEach(connection -> connection.report().counts().reset());
                }
                line(word.equals("srst") ? "Server" : "Connection", " stats reset.");
            }
            default -> throw new IllegalArgumentException(word);
        }
    }

    /** Asks for the nodes of a session only if there is space for them in the text. */
    private String dump(Tree tree) {
        List<Long> owners = tree.owners();
        line("Sessions with Ephemerals (", owners.size() + "):");
        for (long session : owners) {
            if (text.length() >= CHARACTERS_MAX) {
                break;
            }
            list(sessionName(session), tree.ephemerals(session));
        }
        line("Connections (", zooKeeper.connections().size() + "):");
        connections(true, connection -> true);
        return text.toString();
    }

    /**
     * The sessions that watch each path, only for the first paths, which fill the text.
     *
     * @param watched paths by session, ascending
     */
    static Map<String, Set<String>> byPath(Map<Long, Set<String>> watched) {
        TreeMap<String, Set<String>> sessions = new TreeMap<>();
        int characters = 0;
        for (Map.Entry<Long, Set<String>> session : watched.entrySet()) {
            String name = sessionName(session.getKey());
            for (String path : session.getValue()) {
                if (characters >= CHARACTERS_MAX && path.compareTo(sessions.lastKey()) > 0) {
                    break;
                }
                characters += sessions.containsKey(path) ? 0 : path.length();
                sessions.computeIfAbsent(path, same -> new TreeSet<>()).add(name);
                while (characters - sessions.lastKey().length() >= CHARACTERS_MAX) {
                    characters -= sessions.lastKey().length();
                    sessions.pollLastEntry();
                }
            }
        }
        return sessions;
    }

    private static String sessionName(long session) {
        return "0x" + Long.toHexString(session);
    }

    private void list(String head, Iterable<String> entries) {
        if (text.length() < CHARACTERS_MAX) {
            text.append(head).append('\n');
        }
        for (String entry : entries) {
            if (text.length() >= CHARACTERS_MAX) {
                return;
            }
            text.append('\t').append(entry).append('\n');
        }
    }

    private void line(String name, Object value) {
        text.append(name).append(value).append('\n');
    }

    private void version() {
        line("Zookeeper version: ", VERSION);
    }

    private String mode() {
        if (status.configuration().voters().size() == 1) {
            return "standalone";
        }
        boolean votes =
                status.configuration().voters().stream()
                        .anyMatch(voter -> voter.uuid().equals(status.self()));
        return status.role() == Role.LEADER ? "leader" : votes ? "follower" : "observer";
    }

    private void server() {
        FrameCounts meters = zooKeeper.meters.counts();
        text.append("Latency min/avg/max: ").append(meters.minMillis()).append('/')
                .append(decimal(meters.meanMillis())).append('/').append(meters.maxMillis()).append('\n');
        line("Received: ", meters.framesReceived());
        line("Sent: ", meters.framesSent());
        line("Connections: ", zooKeeper.connections().size());
        line("Outstanding: ", outstanding());
        line("Zxid: 0x", Long.toHexString(status.revision()));
        line("Mode: ", mode());
        line("Node count: ", tree.nodes());
    }

    private int outstanding() {
        return zooKeeper.connections().stream().mapToInt(ZooKeeperConnection::outstanding).sum();
    }

    private static String decimal(double number) {
        return String.format(Locale.ROOT, "%.4f", number);
    }

    private void connections(boolean whole, Predicate<ZooKeeperConnection> listed) {
        for (ZooKeeperConnection connection : zooKeeper.connections()) {
            if (text.length() < CHARACTERS_MAX && listed.test(connection)
                    && check.maySeeConnectionsOf(connection.caller())) {
                text.append(' ').append(connection.describe(whole)).append('\n');
            }
        }
        text.append('\n');
    }

    private void mntr() {
        FrameCounts meters = zooKeeper.meters.counts();
        metric("version", VERSION);
        metric("server_state", mode());
        metric("min_latency", meters.minMillis());
        metric("avg_latency", decimal(meters.meanMillis()));
        metric("max_latency", meters.maxMillis());
        metric("packets_received", meters.framesReceived());
        metric("packets_sent", meters.framesSent());
        metric("num_alive_connections", zooKeeper.connections().size());
        metric("outstanding_requests", outstanding());
        metric("znode_count", tree.nodes());
        metric("watch_count", tree.watches());
        metric("ephemerals_count", tree.ephemerals());
        metric("approximate_data_size", status.stateBytes());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            metric("open_file_descriptor_count", system.getOpenFileDescriptorCount());
            metric("max_file_descriptor_count", system.getMaxFileDescriptorCount());
        }
        if (mode().equals("leader")) {
            metric("synced_followers", status.followersInSync());
        }
        metric("quorum_size", status.configuration().voters().size());
        metric("uptime", ManagementFactory.getRuntimeMXBean().getUptime());
    }

    private void metric(String name, Object value) {
        text.append("zk_").append(name).append('\t').append(value).append('\n');
    }

    private void conf() {
        InetSocketAddress address = zooKeeper.address();
        line("clientPort=", address == null ? -1 : address.getPort());
        line("tickTime=", zooKeeper.settings.ttlMin().toMillis() / 2);
        line("maxClientCnxns=", ZooKeeperPort.CONNECTIONS_MAX);
        line("minSessionTimeout=", zooKeeper.settings.ttlMin().toMillis());
        line("maxSessionTimeout=", zooKeeper.settings.ttlMax().toMillis());
        line("serverId=", number());
    }

    /** The number of this member in ballots; 0 if it is not known yet. */
    private int number() {
        MemberRef own = status.self() == null ? null : status.configuration().member(status.self());
        return own == null ? 0 : own.number();
    }

    private void envi() {
        text.append("Environment:\n");
        line("zookeeper.version=", VERSION);
        for (String property : List.of("java.version", "java.vendor", "os.name", "os.arch", "os.version")) {
            line(property + "=", System.getProperty(property));
        }
    }
}
