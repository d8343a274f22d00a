package dev.synod.cli.release;

import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.RaiseLevelRequest;
import dev.synod.bytes.Bytes;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.node.Node;
import dev.synod.node.core.Resolver;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Role;
import dev.synod.state.Candidate;
import dev.synod.state.Claim;
import dev.synod.state.Command;
import dev.synod.state.ElectionView;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Label;
import dev.synod.state.Leader;
import dev.synod.state.LockMode;
import dev.synod.state.LockView;
import dev.synod.state.Operation;
import dev.synod.state.Replay;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import dev.synod.state.Waiter;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster of three voters and an observer in this process, with every kind of object in its state.
 */
final class SampleCluster {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int VOTERS = 3;
    private static final int MEMBERS = 4;

    final List<Node> nodes;

    private SampleCluster(List<Node> nodes) {
        this.nodes = nodes;
    }

    /** Starts a new cluster in an empty folder, and fills its state. */
    static SampleCluster created(Path folder, Map<Setting, String> settings) throws StartException {
        SampleCluster cluster = new SampleCluster(start(folder, settings));
        cluster.begin();
        cluster.fill(folder);
        return cluster;
    }

    /** Starts the cluster of an earlier release on its volumes, raises its level, and adds to its state. */
    static SampleCluster raised(Path folder, int level) throws StartException {
        SampleCluster cluster = new SampleCluster(start(folder, Map.of()));
        Predicate<Node> able = node -> node.status().role() == Role.LEADER && node.status().established()
                && node.status().levelSupported() >= level;
        await("a leader that can raise the level", () -> cluster.nodes.stream().anyMatch(able));
        raise(cluster.nodes.stream().filter(able).findFirst().orElseThrow(), level);
        cluster.fill(folder);
        return cluster;
    }

    private static void raise(Node leader, int level) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress("127.0.0.1", leader.ports().ofAdmin(),
                InsecureChannelCredentials.create()).build();
        try {
            var _ = AdminServiceGrpc.newBlockingStub(channel)
                    .raiseLevel(RaiseLevelRequest.newBuilder().setLevel(level).build());
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * Starts the members on their volumes.
     *
     * @param more more settings for the members
     */
    static List<Node> start(Path folder, Map<Setting, String> more) throws StartException {
        List<Node> nodes = new CopyOnWriteArrayList<>();
        Resolver resolver = address -> {
            int member = Integer.parseInt(address.host().substring("member-".length()));
            if (member >= nodes.size()) {
                throw new UnknownHostException(address.host());
            }
            return new InetSocketAddress(InetAddress.getLoopbackAddress(),
                    nodes.get(member).ports().ofPeers());
        };
        for (int i = 0; i < MEMBERS; i++) {
            Settings settings = Settings.defaults()
                    .with(Setting.VOLUME, folder.resolve(name(i)).toString())
                    .with(Setting.INSECURE_PEERS, "true")
                    .with(Setting.SEGMENT_BYTES, "256KiB")
                    .with(Setting.SNAPSHOT_ENTRIES, "100")
                    .with(Setting.DRAIN_TIMEOUT, "1s");
            for (Setting port : List.of(Setting.LISTEN_NATIVE, Setting.LISTEN_HTTP, Setting.LISTEN_PEERS,
                    Setting.LISTEN_ADMIN, Setting.LISTEN_PROBES)) {
                settings = settings.with(port, "127.0.0.1:0");
            }
            for (Map.Entry<Setting, String> setting : more.entrySet()) {
                settings = settings.with(setting.getKey(), setting.getValue());
            }
            nodes.add(Node.start(settings, (code, message, cause) -> System.err.println(message), resolver));
        }
        return nodes;
    }

    static String name(int member) {
        return member < VOTERS ? "voter-" + member : "observer";
    }

    private void begin() {
        List<UUID> ids = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            ids.add(new UUID(7, i + 1));
            addresses.add("member-" + i + ":7401");
        }
        Configuration initial = Configuration.initial(ids.subList(0, VOTERS), addresses.subList(0, VOTERS));
        for (int i = 0; i < MEMBERS; i++) {
            nodes.get(i).format(new UUID(7, 7), ids.get(i), i < VOTERS ? initial : Configuration.NONE);
        }
        for (int i = 0; i < VOTERS; i++) {
            nodes.get(i).activate(PATIENCE);
        }
        await("a leader that adds the observer",
                () -> nodes.stream()
                        .anyMatch(node -> node.status().role() == Role.LEADER && node.coordinator()
                                .addObserver(ids.getLast(), addresses.getLast(), Duration.ofSeconds(1))
                                .join() instanceof Answer.Changed));
        await("the observer", () -> nodes.getLast().status().ready());
    }

    /** Creates every kind of object, before the snapshot and after it. */
    private void fill(Path folder) {
        use("first", "old");
        long before = read(StateMachine::appliedIndex);
        List<CompletableFuture<Answer>> many = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            many.add(submit(commit(Request.NONE, new Operation.Put("default/counter", bytes("" + i)))));
        }
        many.forEach(CompletableFuture::join);
        await("a snapshot on every member", () -> IntStream.range(0, MEMBERS)
                .allMatch(member -> hasSnapshotAfter(folder.resolve(name(member)), before)));
        long second = use("second", "new");
        reply(acquire(second, "old/lock", LockMode.EXCLUSIVE, 1));
        reply(acquire(second, "old/shared", LockMode.SHARED, 0));
        reply(acquire(second, "old/permits", LockMode.PERMIT,
                read(StateMachine::level) >= Claim.MIXED_PERMITS_LEVEL ? 3 : 2));
        reply(new Command.Campaign(Request.unremembered(second), "default/old/election", "second",
                bytes("standby")));
        put(Request.NONE, "default/old/changed", "2");
        reply(commit(Request.NONE, new Operation.Delete(KeyRange.of("default/old/deleted"))));
    }

    private static boolean hasSnapshotAfter(Path volume, long index) {
        try (Stream<Path> files = Files.list(volume)) {
            return files.map(file -> file.getFileName().toString()).anyMatch(
                    name -> name.endsWith(".snapshot") && Long.parseLong(name.split("-", -1)[0]) > index);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a session that creates every kind of object, and returns its number. */
    private long use(String identity, String name) {
        var attached = (Reply.Attached) reply(new Command.OpenSession(3_600_000, identity,
                List.of(new Label("zone", "a")), Bytes.of(new byte[32])));
        long session = attached.session();
        String prefix = name + "/";
        reply(acquire(session, prefix + "lock", LockMode.EXCLUSIVE, 1));
        reply(acquire(session, prefix + "shared", LockMode.SHARED, 0));
        reply(acquire(session, prefix + "permits", LockMode.PERMIT, 2));
        reply(new Command.Campaign(Request.unremembered(session), "default/" + prefix + "election", "owner",
                bytes("here I am")));
        reply(commit(Request.unremembered(session),
                new Operation.Put("default/" + prefix + "bound", bytes("mine"), session)));
        put(Request.NONE, "default/" + prefix + "changed", "1");
        put(Request.NONE, "default/" + prefix + "deleted", "1");
        put(new Request(session, 5, 5), "default/" + prefix + "once", "1");
        new SampleTree(this, attached, name).fill();
        return session;
    }

    private static Command acquire(long session, String name, LockMode mode, int holders) {
        return new Command.AcquireLock(Request.unremembered(session), "default/" + name, "owner", mode,
                holders, true);
    }

    private static Command commit(Request request, Operation operation) {
        return new Command.Commit(request, List.of(), List.of(operation), List.of(), List.of());
    }

    void put(Request request, String key, String value) {
        reply(commit(request, new Operation.Put(key, bytes(value))));
    }

    static Bytes bytes(String text) {
        return Bytes.of(text.getBytes(StandardCharsets.UTF_8));
    }

    private CompletableFuture<Answer> submit(Command command) {
        return nodes.get(2).coordinator().submit(command, PATIENCE);
    }

    <T> T read(Function<StateMachine, T> query) {
        return nodes.getFirst().coordinator().read(Consistency.linearizable(), PATIENCE, query).join();
    }

    Reply reply(Command command) {
        Answer answer = submit(command).join();
        if (answer instanceof Answer.Replied replied && !(replied.reply() instanceof Reply.Refused)) {
            return replied.reply();
        }
        throw new IllegalStateException(command + " returned " + answer);
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("timed out while waiting for " + what);
            }
            LockSupport.parkNanos(10_000_000);
        }
    }

    /** The objects below {@code default/}: a line for each session, lock, election, value and node. */
    static String contents(StateMachine state) {
        StringBuilder text = new StringBuilder();
        for (Session s : state.sessions()) {
            text.append("session %d: %s, %d ms, %s%n".formatted(s.id(), s.identity(), s.ttlMillis(),
                    s.labels()));
        }
        KeyRange range = KeyRange.prefix("default/");
        for (String name : state.locks(range, 100)) {
            LockView lock = state.lock(name);
            text.append("lock %s: %s; queue %s%n".formatted(name,
                    lock.holders().stream().map(SampleCluster::text).collect(Collectors.joining(", ")),
                    lock.queue().stream().map(Waiter::claimant).toList()));
        }
        for (String name : state.elections(range, 100)) {
            ElectionView election = state.election(name);
            Leader leader = Objects.requireNonNull(election.leader());
            text.append("election %s: %s, token %d, '%s'; queue %s%n".formatted(name, leader.claimant(),
                    leader.token(), text(leader.value()),
                    election.candidates().stream().map(Candidate::claimant).toList()));
        }
        var found = (Reply.Ranged) state.range(new Operation.Range(range, 0, false), 0);
        for (KeyValue v : found.found().values()) {
            text.append("value %s: '%s', version %d, created %d, changed %d, session %d%n".formatted(v.key(),
                    text(v.value()), v.version(), v.createRevision(), v.modRevision(), v.session()));
        }
        text.append(SampleTree.contents(state));
        var changes = (Replay.Changes) state.replay(range, state.compactedRevision() + 1, 1_000);
        return text.append("history: %d changes%n".formatted(changes.events().size())).toString();
    }

    private static String text(Holder holder) {
        return holder.claimant() + " " + holder.claim().mode() + ", token " + holder.token();
    }

    static String text(Bytes bytes) {
        return new String(bytes.array(), StandardCharsets.UTF_8);
    }
}
