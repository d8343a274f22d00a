package dev.synod.bench.cluster;

import dev.synod.client.Cache;
import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.KeyRange;
import dev.synod.client.LockHandle;
import dev.synod.client.Operation;
import dev.synod.client.Value;
import dev.synod.client.ValueChange;
import dev.synod.client.ValueListener;
import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SidecarProcess.Port;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Synod from a folder distribution, with its published options and AOT cache. */
public final class SynodCluster implements Cluster {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String JAR = "synod-node-";
    private static final String ZOOKEEPER_FLAG = "--listen-zookeeper";

    /** Rules as a platform team would write them; the last one is for the clients of the benchmark. */
    private static final String RULES = """
            container:web        read             default/config/
            container:worker     read,write,hold  default/config/
            agent:reports        read             default/
            application          read,write,hold  *
            """;

    /**
     * The settings of a cluster.
     *
     * @param credentials the credentials that members use between each other
     * @param rules whether the members have access rules, so that clients must send a token
     * @param optimizingCompiler whether the members use the optimizing compiler
     * @param uncached whether the members start without their AOT cache
     * @param zooKeeperPort the port of the first member for clients of ZooKeeper, and the others have the
     *     next ones; 0 for none
     * @param variables further settings of the members, as {@code NAME=VALUE}
     */
    public record Settings(
            Credentials credentials, boolean rules, boolean optimizingCompiler, boolean uncached,
            int zooKeeperPort, List<String> variables, Network network) {
        /** The default settings, on loopback. */
        public Settings(Credentials credentials, int zooKeeperPort) {
            this(credentials, false, false, false, zooKeeperPort, List.of(), Network.LOOPBACK);
        }
    }

    private final String name;
    private final String version;
    private final List<SidecarProcess> members = new ArrayList<>();
    private final List<SidecarProcess> agents = new CopyOnWriteArrayList<>();
    private final Distribution distribution;
    private final Path work;
    private final Credentials credentials;
    private final Network network;
    private final Distribution.Start start;
    private final Optional<Path> token;
    private final int zooKeeperPort;

    /**
     * Does not start the members yet.
     *
     * @param work an empty folder
     * @param prefixes for each member, the words before its command
     */
    public SynodCluster(String name, Path home, Path work, List<List<String>> prefixes, Settings settings)
            throws IOException {
        this.name = name;
        this.work = work;
        credentials = settings.credentials();
        start = settings.uncached() ? new Distribution.Start.Uncached() : new Distribution.Start.Shipped();
        network = settings.network();
        distribution = Distribution.in(home.toString());
        int port = settings.zooKeeperPort();
        zooKeeperPort = port > 0 && hasFlag(home, ZOOKEEPER_FLAG) ? port : 0;
        version = versionOf(distribution);
        List<String> flags = new ArrayList<>();
        if (settings.rules()) {
            Files.createDirectories(work);
            token = Optional.of(Files.writeString(work.resolve("token"), UUID.randomUUID().toString()));
            flags.add("--token-file=" + token.get());
            String rules = zooKeeperPort > 0 ? RULES + "anonymous read,write path:/\n" : RULES;
            flags.add("--access-file=" + Files.writeString(work.resolve("rules"), rules));
        } else {
            token = Optional.empty();
        }
        if (settings.optimizingCompiler()) {
            flags.add("--optimizing-compiler=true");
        }
        List<String> sized = Stream.concat(Stream.of("env"), settings.variables().stream()).toList();
        for (int i = 0; i < prefixes.size(); i++) {
            List<String> own = new ArrayList<>(flags);
            if (zooKeeperPort > 0) {
                own.add(ZOOKEEPER_FLAG + "=" + zooKeeperAddress(i));
            }
            List<String> prefix = Stream.concat(prefixes.get(i).stream(), sized.stream()).toList();
            Distribution started =
                    distribution.startedBy(OwnUser.command(prefix), work.resolve("started-" + i));
            members.add(sidecar(started, "member-" + i, own));
        }
    }

    private SidecarProcess sidecar(Distribution of, String folder, List<String> flags) throws IOException {
        var sidecar = new SidecarProcess(of, work.resolve(folder), credentials, flags);
        if (network == Network.DISTANT) {
            sidecar.dialPeersAt(network.dialled);
        }
        return sidecar;
    }

    private static boolean hasFlag(Path home, String flag) throws IOException {
        Process help = new ProcessBuilder(home.resolve("bin/synod").toString(), "--help").start();
        return new String(help.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains(flag);
    }

    private static String versionOf(Distribution distribution) throws IOException {
        try (Stream<Path> jars = Files.list(distribution.home().resolve("lib"))) {
            String jar = jars.map(file -> file.getFileName().toString())
                    .filter(file -> file.startsWith(JAR)).findFirst().orElseThrow();
            boolean cached = Files.exists(distribution.home().resolve("lib/sidecar.aot"));
            return jar.substring(JAR.length(), jar.length() - ".jar".length())
                    + (cached ? "" : " without AOT cache");
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public int members() {
        return members.size();
    }

    @Override
    public void create() throws IOException {
        if (network == Network.DISTANT) {
            Zone.separate();
        }
        for (int i = 0; i < members.size(); i++) {
            start(i);
        }
        members.forEach(SidecarProcess::awaitStarted);
        SidecarProcess.formCluster(members);
        if (network == Network.DISTANT) {
            for (SidecarProcess member : members) {
                List<String> prefix = Zone.enter(member.port(Port.PEERS));
                launchAgent(distribution.startedBy(prefix, work.resolve("zone-of-" + member)));
            }
            agents.forEach(SidecarProcess::awaitReady);
            // On a busy machine, an agent cannot tell which member is nearest, and tries again after 45 s.
            Await.until("the agents to move to the members of their zones", Duration.ofSeconds(1),
                    Duration.ofMinutes(5), () -> nearAgents() == members.size());
        }
    }

    @Override
    public void start(int member) throws IOException {
        members.get(member).start(start);
    }

    @Override
    public ProcessHandle process(int member) {
        return members.get(member).handle();
    }

    @Override
    public boolean serves(int member) {
        return Question.http(members.get(member).port(Port.PROBES), "/healthz/ready").answer()
                .contains(" 200 ");
    }

    @Override
    public boolean leads(int member) {
        return members.get(member).leads();
    }

    @Override
    public long syncs(int member) throws IOException {
        return (long) Question.http(members.get(member).port(Port.PROBES), "/metrics")
                .number("synod_wal_sync_seconds_count");
    }

    @Override
    public long term(int member) {
        return members.get(member).status().getAccepted().getRound();
    }

    @Override
    public Map<Counter, Double> counters(int member) throws IOException {
        String metrics = Question.http(members.get(member).port(Port.PROBES), "/metrics").answer();
        Map<Counter, Double> counters = new EnumMap<>(Counter.class);
        counters.put(Counter.SYNCS, (double) syncs(member));
        counters.put(Counter.PROMOTED_BYTES,
                Question.numberIn(metrics, "jvm_gc_memory_promoted_bytes_total"));
        counters.put(Counter.FULL_COLLECTIONS,
                Question.series(metrics, "jvm_gc_pause_seconds_count{action=\"end of major GC\"").sum());
        Question.series(metrics, "synod_snapshot_written_bytes_total")
                .forEach(bytes -> counters.put(Counter.SNAPSHOT_BYTES, bytes));
        return counters;
    }

    /** The number of entries of the log that a member knows to be decided. */
    public long writes(int member) {
        return members.get(member).status().getDecidedIndex();
    }

    /** With zones, the number of agents that have sent most of their bytes to the member of their zone. */
    public int nearAgents() {
        int near = 0;
        for (int i = 0; i < members.size(); i++) {
            near += Zone.busiestPort(agents.get(i).handle()) == members.get(i).port(Port.PEERS) ? 1 : 0;
        }
        return near;
    }

    /** The address of the native API of a member. */
    public String endpoint(int member) {
        return members.get(member).endpoint();
    }

    /** Starts another agent of the members, and waits until it is ready. */
    public SidecarProcess startAgent() throws IOException {
        SidecarProcess agent = launchAgent();
        agent.awaitReady();
        return agent;
    }

    /** Starts another agent of the members with these additional flags. It is not ready yet. */
    public SidecarProcess launchAgent(String... additional) throws IOException {
        return launchAgent(distribution, additional);
    }

    private synchronized SidecarProcess launchAgent(Distribution of, String... additional)
            throws IOException {
        List<String> flags = new ArrayList<>(SidecarProcess.agentFlags(members));
        flags.addAll(List.of(additional));
        SidecarProcess agent = sidecar(of, "agent-" + agents.size(), flags);
        agents.add(agent);
        agent.start(new Distribution.Start.Shipped());
        return agent;
    }

    @Override
    public boolean servesGrpc() {
        return true;
    }

    @Override
    public Client connectGrpc(int member) throws IOException {
        return new BareSynodClient(entrance(member).endpoint(), tokenText());
    }

    @Override
    public Client connect(int member) {
        return connect(entrance(member));
    }

    /** With zones, a client calls the agent of its zone, which chooses a member. */
    private SidecarProcess entrance(int member) {
        return (network == Network.DISTANT ? agents : members).get(member);
    }

    /** Connects a client to a member or an agent. */
    public Client connect(SidecarProcess sidecar) {
        Coordination.Builder builder = Coordination.builder().endpoint(sidecar.endpoint())
                .connectTimeout(PATIENCE).callTimeout(PATIENCE);
        token.ifPresent(builder::tokenFile);
        return new Application(builder.connect());
    }

    @Override
    public AutoCloseable openSessions(int member, int count) throws IOException {
        return new SynodSessions(members.get(member).endpoint(), tokenText(), count);
    }

    @Override
    public Holder openHolder(String lock) throws Exception {
        return new SynodHolder(members, (Certificate) credentials, lock);
    }

    @Override
    public void leaveSessions(int member, int count) throws IOException {
        SynodSessions.leave(members.get(member).endpoint(), tokenText(), count, TimeUnit.HOURS.toSeconds(1));
    }

    private String tokenText() throws IOException {
        return token.isEmpty() ? "" : Files.readString(token.get());
    }

    private String zooKeeperAddress(int member) {
        return "127.0.0.1:" + (zooKeeperPort + member);
    }

    @Override
    public boolean servesZooKeeper() {
        return zooKeeperPort > 0;
    }

    @Override
    public Client connectZooKeeper(int member) throws Exception {
        return new ZooKeeperClient(zooKeeperAddress(member), new Credentials.None(), false);
    }

    @Override
    public void close() {
        members.forEach(SidecarProcess::close);
        agents.forEach(SidecarProcess::close);
    }

    private static final class Application implements Client {
        private final Coordination coordination;
        private final AtomicBoolean listens = new AtomicBoolean();
        private volatile SessionHealth worst = SessionHealth.STEADY;
        private @Nullable Cache protectedValues;

        Application(Coordination coordination) {
            this.coordination = coordination;
        }

        @Override
        public CompletableFuture<?> create(String key, byte[] value) {
            return write(key, value);
        }

        @Override
        public CompletableFuture<?> createAll(List<String> keys, byte[] value) {
            return coordination.values().commit()
                    .then(keys.stream().map(key -> Operation.put(key, Value.of(value)))
                            .toArray(Operation[]::new))
                    .runAsync();
        }

        @Override
        public CompletableFuture<?> write(String key, byte[] value) {
            return coordination.values().putAsync(key, Value.of(value));
        }

        @Override
        public CompletableFuture<?> read(String key) {
            return coordination.values().getAsync(key);
        }

        @Override
        public Held lock(String lock) throws InterruptedException {
            LockHandle held = coordination.lock(lock).acquire(PATIENCE);
            held.ensureHeld();
            return held::close;
        }

        @Override
        public void changeUnderLock(String lock, byte[] value) throws InterruptedException {
            Cache cache = protectedValues();
            try (LockHandle held = coordination.lock(lock).acquire(PATIENCE)) {
                cache.waitFor(held.fencingToken());
                if (cache.get(PROTECTED + lock).isEmpty()) {
                    throw new IllegalStateException("the cache lacks the value of " + lock);
                }
                coordination.values().whileHeld(held).put(PROTECTED + lock, Value.of(value));
            }
        }

        private synchronized Cache protectedValues() {
            if (protectedValues == null) {
                protectedValues = coordination.values().cache(PROTECTED);
            }
            return protectedValues;
        }

        @Override
        public void hold(String lock) throws InterruptedException {
            coordination.lock(lock).acquire(PATIENCE).onLost(_ -> note(SessionHealth.LOST)).ensureHeld();
            if (!listens.getAndSet(true)) {
                // Any change leaves ACTIVE first.
                coordination.session().onState(_ -> note(SessionHealth.DOUBTED));
            }
        }

        private synchronized void note(SessionHealth health) {
            worst = worst == SessionHealth.LOST ? worst : health;
        }

        @Override
        public SessionHealth worstHealth() {
            return worst;
        }

        @Override
        public Held lead(String election) throws InterruptedException {
            Candidacy candidacy = coordination.election(election)
                    .candidate("candidate-" + ThreadLocalRandom.current().nextLong(Long.MAX_VALUE)).start();
            if (candidacy.await(PATIENCE).isEmpty()) {
                candidacy.close();
                throw new IllegalStateException("no leadership within " + PATIENCE);
            }
            return candidacy::close;
        }

        @Override
        public void watch(String key, Runnable changed) {
            KeyRange range = KeyRange.key(key);
            long next = coordination.values().list(range).revision() + 1;
            coordination.values().watch(range, next, new ValueListener() {
                @Override
                public void onChanges(List<ValueChange> changes, long revision) {
                    changed.run();
                }

                @Override
                public void onCompacted(long lowestRevision) {
                    // This happens only to watches that begin in the past.
                }
            });
        }

        @Override
        public void close() {
            coordination.forceClose(); // also frees the locks of hold()
        }
    }
}
