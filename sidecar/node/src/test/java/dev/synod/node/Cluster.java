package dev.synod.node;

import static org.awaitility.Awaitility.await;

import dev.synod.bytes.Bytes;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.node.core.Resolver;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Role;
import dev.synod.state.Command;
import dev.synod.state.InitialState;
import dev.synod.state.KeyRange;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster of members in this JVM, each with its own folder, ports and Unix socket. */
final class Cluster implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    final UUID id = UUID.randomUUID();
    final List<UUID> uuids = new ArrayList<>();
    final List<Node> nodes = new ArrayList<>();
    final List<String> halts = new CopyOnWriteArrayList<>();
    private final List<LoopbackMember> members = new ArrayList<>();

    /** Starts members with empty folders, and creates a cluster from them. */
    Cluster(Path folder, int voters) throws StartException {
        this(folder, voters, voters, null, Map.of());
    }

    /** The same over TLS, with one certificate for all members. */
    Cluster(Path folder, int voters, CertificateFiles tls) throws StartException {
        this(folder, voters, voters, tls, Map.of());
    }

    /**
     * Creates a cluster of which only the first {@code started} voters ever run.
     *
     * @param more settings of all members
     */
    Cluster(Path folder, int voters, int started, @Nullable CertificateFiles tls, Map<Setting, String> more)
            throws StartException {
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < started; i++) {
            Settings own = settings(folder.resolve("member-" + i), "m" + i)
                    .with(Setting.NATIVE_SOCKET, folder.resolve("s" + i).toString());
            for (Map.Entry<Setting, String> each : more.entrySet()) {
                own = own.with(each.getKey(), each.getValue());
            }
            var member = new LoopbackMember(tls == null ? own : LoopbackMember.secured(own, tls),
                    (code, message, cause) -> halts.add(code + ": " + message), Resolver.SYSTEM);
            members.add(member);
            nodes.add(member.node());
            uuids.add(member.id());
            addresses.add(member.address(Setting.LISTEN_PEERS));
        }
        for (int i = started; i < voters; i++) {
            uuids.add(UUID.randomUUID());
            addresses.add("peer-" + i + ".invalid:7401");
        }
        LoopbackMember.createCluster(id, Configuration.initial(uuids, addresses), InitialState.FROM_ONE,
                members, PATIENCE);
    }

    /** Returns settings for a process that often takes snapshots. */
    static Settings settings(Path folder, String name) throws StartException {
        return LoopbackMember.settings(folder, name, "127.0.0.1")
                .with(Setting.SNAPSHOT_ENTRIES, "300")
                .with(Setting.KEEP_ENTRIES, "100");
    }

    /** Restarts a member with its folder and ports. */
    void restart(int index) throws StartException {
        nodes.set(index, members.get(index).restart());
    }

    /**
     * The leader, as soon as all running members have applied the start of its term. Members are ready before
     * that, while the leader still refuses some changes.
     */
    int awaitLeader(Integer... without) {
        List<Node> running = IntStream.range(0, nodes.size()).filter(i -> !List.of(without).contains(i))
                .mapToObj(nodes::get).toList();
        return nodes.indexOf(await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5))
                .until(() -> running.stream().filter(node -> leads(node, running)).findAny(),
                        Optional::isPresent)
                .orElseThrow());
    }

    private static boolean leads(Node leader, List<Node> running) {
        var status = leader.status();
        return status.role() == Role.LEADER && running.stream()
                .allMatch(node -> node.status().ready() && termOf(node).equals(status.promised()));
    }

    private static Ballot termOf(Node node) {
        return node.coordinator().read(Consistency.stale(), PATIENCE, StateMachine::term).join();
    }

    /** Writes a value through a member. */
    CompletableFuture<Answer> put(int through, String key, String value) {
        Bytes bytes = Bytes.of(value.getBytes(StandardCharsets.UTF_8));
        return nodes.get(through).coordinator().submit(
                Command.Commit.of(Request.NONE, new Operation.Put(key, bytes)), PATIENCE);
    }

    /** The value of a key as a linearizable read; empty if there is none. */
    String get(int through, String key) {
        var wanted = new Operation.Range(KeyRange.of(key), 1, false);
        return nodes.get(through).coordinator().read(Consistency.linearizable(), PATIENCE,
                state -> state.range(wanted, 0) instanceof Reply.Ranged ranged
                        && !ranged.found().values().isEmpty()
                                ? text(ranged.found().values().getFirst().value())
                                : "")
                .join();
    }

    private static String text(Bytes bytes) {
        return new String(bytes.array(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        members.forEach(LoopbackMember::close);
    }
}
