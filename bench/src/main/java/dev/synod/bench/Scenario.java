package dev.synod.bench;

import dev.synod.bench.Load.Work;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The scenarios, in the order of the report. */
enum Scenario {
    LOCK_1("lock-1", "lock and unlock, 1 client", Quantity.P50, new Load(Work.LOCK, 1, 1, 1)),
    LOCKS_64("locks-64", "64 clients on 64 locks", Quantity.RATE, new Load(Work.LOCK, 64, 64, 64)),
    LOCK_16("lock-16", "16 clients on one lock", Quantity.RATE, new Load(Work.LOCK, 16, 16, 1)),
    WRITE_1("write-1", "write of 256 B, 1 client", Quantity.P50, new Load(Work.WRITE, 1, 1, Load.VALUES)),
    WRITE_256("write-256", "write of 256 B, 256 in flight", Quantity.RATE,
            new Load(Work.WRITE, 3, 256, Load.VALUES)),
    READ_1("read-1", "linearizable read, 1 client", Quantity.P50, new Load(Work.READ, 1, 1, Load.VALUES)),
    READ_256("read-256", "linearizable read, 256 in flight", Quantity.RATE,
            new Load(Work.READ, 3, 256, Load.VALUES)),
    WRITES_AT_20("writes-at-20", "20 writes/s", Quantity.P99,
            new Load(Work.WRITE, 3, 16, Load.VALUES).atRate(20)),
    WRITES_AT_200("writes-at-200", "200 writes/s", Quantity.P99,
            new Load(Work.WRITE, 3, 16, Load.VALUES).atRate(200)),
    LOCKS_AT_20("locks-at-20", "20 locks/s", Quantity.P99,
            new Load(Work.LOCK, 3, 16, Load.VALUES).atRate(20)),
    LOCKS_AT_200("locks-at-200", "200 locks/s", Quantity.P99,
            new Load(Work.LOCK, 3, 16, Load.VALUES).atRate(200)),
    LEAD_3("lead-3", "leader resigns, until the next of 3 knows that it leads", Quantity.P50,
            new Load(Work.LEAD, 3, 3, 1)),
    WATCH_1000("watch-1000", "write until 1,000 watching clients know of it", Quantity.P50,
            new Load(Work.WATCH, 1_000, 1, 1)),
    BARE_WATCH_1000("grpc-watch-1000", "write until 1,000 watching clients with bare gRPC know of it",
            Quantity.P50, new Load(Work.WATCH, 1_000, 1, 1), Protocol.GRPC),
    IDLE_1000("idle-1000", "processor time of the members, a second with 1,000 idle sessions",
            Quantity.MEMBERS_TIME, new Load(Work.IDLE, 1_000, 0, 1)),
    ZOOKEEPER_LOCK_1("zk-lock-1", "lock and unlock with Curator, 1 client", Quantity.P50,
            new Load(Work.LOCK, 1, 1, 1), Protocol.ZOOKEEPER),
    ZOOKEEPER_WRITE_1("zk-write-1", "setData of 256 B, 1 client", Quantity.P50,
            new Load(Work.WRITE, 1, 1, Load.VALUES), Protocol.ZOOKEEPER),
    ZOOKEEPER_WRITE_256("zk-write-256", "setData of 256 B, 256 in flight", Quantity.RATE,
            new Load(Work.WRITE, 3, 256, Load.VALUES), Protocol.ZOOKEEPER),
    ZOOKEEPER_READ_1("zk-read-1", "getData from the member, 1 client", Quantity.P50,
            new Load(Work.READ, 1, 1, Load.VALUES), Protocol.ZOOKEEPER),
    ZOOKEEPER_READ_256("zk-read-256", "getData from the member, 256 in flight", Quantity.RATE,
            new Load(Work.READ, 3, 256, Load.VALUES), Protocol.ZOOKEEPER),
    IDLE_10000("idle-10000", "processor time of the members, a second with 10,000 idle sessions",
            Quantity.MEMBERS_TIME, null),
    KILLED("killed", "leader killed, time without a write", Quantity.OUTAGE, null),
    STOPPED("stopped", "leader stopped (SIGSTOP), time without a write", Quantity.OUTAGE, null),
    DROPPED("dropped", "packets of the leader dropped, time without a write", Quantity.OUTAGE, null),
    START("start", "all members, start to serving", Quantity.START, null),
    COLD("cold", "10 writes/s", Quantity.P50, null),
    COLD_3MS("cold-3ms", "10 writes/s, syncs of 3 ms", Quantity.P50, null),
    AGENT("agent", "an agent with one lock", Quantity.PRIVATE_MEMORY, null),
    AGENT_GATE("agent-gate", "an agent with a gate and a route", Quantity.START, null),
    CAPACITY_KEYS("capacity-keys", "keys of 20 bytes in the default state", Quantity.OBJECTS, null),
    CAPACITY_NODES("capacity-nodes", "ZooKeeper nodes of 300 bytes in the default state", Quantity.OBJECTS,
            null, Protocol.ZOOKEEPER),
    JOBS_1000("jobs-1000", "1,000 jobs due at once, until the last starts", Quantity.LAST_START, null),
    KEYS_1000(StoredObjects.Kind.KEYS, 1_000),
    KEYS_10000(StoredObjects.Kind.KEYS, 10_000),
    KEYS_100000(StoredObjects.Kind.KEYS, 100_000),
    KEYS_1000000(StoredObjects.Kind.KEYS, 1_000_000),
    LOCKS_1000(StoredObjects.Kind.LOCKS, 1_000),
    LOCKS_10000(StoredObjects.Kind.LOCKS, 10_000),
    LOCKS_100000(StoredObjects.Kind.LOCKS, 100_000),
    LOCKS_1000000(StoredObjects.Kind.LOCKS, 1_000_000),
    SESSIONS_1000(StoredObjects.Kind.SESSIONS, 1_000),
    SESSIONS_10000(StoredObjects.Kind.SESSIONS, 10_000),
    SESSIONS_100000(StoredObjects.Kind.SESSIONS, 100_000),
    SESSIONS_1000000(StoredObjects.Kind.SESSIONS, 1_000_000);

    /** How clients talk to the members. */
    enum Protocol {
        /** Each system with its own client. */
        OWN,
        /** gRPC without a client library, for all systems that serve it. */
        GRPC,
        /** The client of ZooKeeper, for all systems that serve it. */
        ZOOKEEPER
    }

    /** The name in options and JSON. */
    final String id;
    final String title;
    /** The most important quantity. */
    final Quantity headline;
    @SuppressWarnings("ImmutableEnumChecker") // a record of numbers
    private final @Nullable Load load;
    @SuppressWarnings("ImmutableEnumChecker") // a record of a kind and a number
    private final @Nullable StoredObjects objects;
    final Protocol protocol;

    Scenario(String id, String title, Quantity headline, @Nullable Load load) {
        this(id, title, headline, load, Protocol.OWN);
    }

    Scenario(String id, String title, Quantity headline, @Nullable Load load, Protocol protocol) {
        this.id = id;
        this.title = title;
        this.headline = headline;
        this.load = load;
        this.objects = null;
        this.protocol = protocol;
    }

    Scenario(StoredObjects.Kind kind, int count) {
        id = kind.title + "-" + count;
        title = String.format(Locale.ROOT, "%,d %s", count, kind.title);
        headline = Quantity.START;
        load = null;
        objects = new StoredObjects(kind, count);
        protocol = Protocol.OWN;
    }

    /** The load; empty if the scenario is something else. */
    Optional<Load> load() {
        return Optional.ofNullable(load);
    }

    /** The objects that the cluster stores meanwhile; empty if the scenario does not depend on them. */
    Optional<StoredObjects> objects() {
        return Optional.ofNullable(objects);
    }

    /** Whether the scenario needs a new cluster. That takes long, so it is measured only on request. */
    boolean needsNewCluster() {
        return objects != null || isOnlyForSynod() || isCold();
    }

    /** Whether the scenario measures processes in their first minute. */
    boolean isCold() {
        return this == COLD || this == COLD_3MS || this == AGENT || this == AGENT_GATE;
    }

    /** Whether the peers have nothing like it. */
    boolean isOnlyForSynod() {
        return this == AGENT || this == AGENT_GATE || this == JOBS_1000 || headline == Quantity.OBJECTS;
    }

    /** Whether the scenario has only one round, because it takes long and hardly varies. */
    boolean isMeasuredOnce() {
        return this == IDLE_1000 || this == IDLE_10000 || (needsNewCluster() && !isCold());
    }

    /** Whether the scenario needs so many sessions that they would put load on other scenarios. */
    boolean hasManySessions() {
        return this == IDLE_10000 || load != null && load.clients() > 100;
    }

    /** Whether the leader fails, so that another member must take over. */
    boolean needsAnotherLeader() {
        return this == KILLED || this == STOPPED || this == DROPPED;
    }

    static Scenario of(String id) {
        return Arrays.stream(values()).filter(scenario -> scenario.id.equals(id)).findFirst()
                .orElseThrow(
                        () -> new UsageException("there is no scenario '" + id + "'; there are " + ids()));
    }

    private static String ids() {
        return Arrays.stream(values()).map(scenario -> scenario.id).collect(Collectors.joining(", "));
    }

    /** The scenarios with a load. */
    static List<Scenario> loads() {
        return Arrays.stream(values()).filter(scenario -> scenario.load != null).toList();
    }

    /** The scenarios with a load at a fixed rate. */
    static List<Scenario> atFixedRate() {
        return Arrays.stream(values())
                .filter(scenario -> scenario.load != null && scenario.load.hasFixedRate())
                .toList();
    }

    /** The scenarios with many objects. */
    static List<Scenario> withObjects() {
        return Arrays.stream(values()).filter(scenario -> scenario.objects != null).toList();
    }
}
