package dev.synod.node.settings;

import dev.synod.spec.SidecarMemory;
import dev.synod.spec.inject.LeaderPorts;
import dev.synod.state.Limits;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * All settings of a member or agent. Flags, environment variables, the settings file, {@code --help} and
 * {@code docs/operate/configuration.md} are derived from this table. A flag overrides the environment, which
 * overrides the file given by {@code --config}, which overrides the default.
 */
@SuppressWarnings("ImmutableEnumChecker") // kinds are records of values
public enum Setting {
    // spotless:off
    CONFIG(new Kind.File(), null, """
            file with more settings: lines of `name = value`, with the names of this table without leading \
            dashes"""),
    FORM(Kind.Choice.of("member", "agent"), "member", """
            `member`: a voter or observer with a volume; `agent`: no volume, serves its pod and forwards \
            calls to members"""),
    VOLUME(new Kind.File(), "/var/lib/synod",
            "folder of the member's volume, used by this member only, on a local disk or block device"),
    VOLUME_KEY(new Kind.File(), null, """
            file with the key that encrypts the volume, 32 bytes in Base64, see docs/operate/encryption.md; \
            the volume is not encrypted if empty"""),
    CLUSTER_NAME(new Kind.Text(), "synod", "name of the cluster, shown in the status"),
    MEMBER_NAME(new Kind.Text(), "",
            "name of this process, shown in the status and in logs; if empty, the host name"),
    MEMBERS(new Kind.Text(), "", """
            members to which an agent connects: `host:port` of their peer ports, separated by commas; an \
            agent needs at least one"""),
    LISTEN_NATIVE(Kind.Address.onLoopback(), "127.0.0.1:7400",
            "address of the native gRPC API for applications of this pod"),
    NATIVE_SOCKET(new Kind.File(), null,
            "Unix socket of the native gRPC API, in addition to the port; none if empty"),
    LISTEN_HTTP(Kind.Address.onLoopback(), "127.0.0.1:7404",
            "address of the HTTP/JSON API for applications of this pod"),
    LISTEN_ZOOKEEPER(Kind.Address.onLoopback(), null, """
            address of ZooKeeper's protocol for applications of this pod, such as localhost:2181, which \
            means both 127.0.0.1 and ::1; none if empty"""),
    LISTEN_PEERS(Kind.Address.anywhere(), "0.0.0.0:7401", "address for members and agents"),
    LISTEN_ADMIN(Kind.Address.anywhere(), "0.0.0.0:7402", "address for the operator and for administration"),
    LISTEN_PROBES(Kind.Address.anywhere(), "0.0.0.0:7403", "address for metrics and probes over HTTP"),
    ZOOKEEPER_SESSION_MIN(new Kind.Span(Limits.TTL_MILLIS_MIN, Limits.TTL_MILLIS_MAX), "4s",
            "shortest session timeout that clients of ZooKeeper get"),
    ZOOKEEPER_SESSION_MAX(new Kind.Span(Limits.TTL_MILLIS_MIN, Limits.TTL_MILLIS_MAX), "40s",
            "longest session timeout that clients of ZooKeeper get"),
    ZOOKEEPER_GRACE(new Kind.Span(0, Limits.TTL_MILLIS_MAX), null, """
            how long a session lives after a client of ZooKeeper closed its connection: a short time frees \
            the locks of a dead process sooner, but a client that reconnects later has lost its session; \
            the session timeout if empty"""),
    ZOOKEEPER_SUPER_DIGEST(new Kind.Text(), null, """
            client of ZooKeeper that may do everything, as in ZooKeeper's property superDigest: a user, a \
            colon, and the SHA-1 of `user:password` in Base64; none if empty. Set it in the environment or \
            the settings file: the flag is refused, because all users of the machine can see it"""),
    POD_ADDRESS(new Kind.Ip(), null, """
            IP address of this pod, which clients of ZooKeeper have in access control lists with the scheme \
            `ip`; the address of their connection if empty. A gate connects to it"""),
    POD_NAMESPACE(new Kind.Text(), null, """
            Kubernetes namespace of this pod. An agent does not start with a certificate that was issued for \
            another namespace; not checked if empty"""),
    DEFAULT_NAMESPACE(new Kind.Namespace(), null, """
            Synod namespace that an agent puts into each request that names none; `default` if empty. \
            Members ignore it"""),
    POD_UID(new Kind.Text(), null, "UID of this pod, which an agent with --election reports to the operator"),
    POD_PROBES(new Kind.Text(), null, """
            HTTP probes of the application that the agent repeats, as the injection writes them; none if \
            empty"""),
    POD_PROBES_ADDRESS(new Kind.Ip(), "127.0.0.1", "IP address to which a kubelet sends --pod-probes"),
    STARTED_FILE(new Kind.File(), null, """
            file that an agent creates when it passes its startup probe; if the file exists, that probe does \
            not wait for a member"""),
    ELECTION(new Kind.Text(), null, """
            election for which an agent reports at /v1/leading on the probe port whether its pod leads; \
            none if empty"""),
    ELECTION_NAMESPACE(new Kind.Text(), null, "namespace of --election; --default-namespace if empty"),
    POD_FILES(new Kind.File(), null, """
            folder in which the downward API shows the labels `candidate`, `agent-of` and `leader` and the \
            annotations `handover` and `not-ready` of synod.dev. If one of the first two is empty, the pod \
            of an agent is a copy, and gets no work. Files such as `pod-template-hash` show its version"""),
    POD_GRACE(new Kind.Span(0, 3_600_000), "0s",
            "grace period of this pod, within which a stopping route waits for the leader's label to move"),
    LEADER_PORT(new Kind.PortList(LeaderPorts.COUNT_MAX), null, """
            ports of the application at --pod-address. The agent campaigns in --election, and its gate \
            forwards to these ports while it leads; if empty, the application campaigns itself"""),
    LEADER_CHECK(new Kind.Text(), null, """
            path that the agent requests at the first --leader-port every second, and that must answer with \
            200 to 399; if empty, it is enough that the application listens"""),
    LEADER_ROUTE(new Kind.Flag(), "false",
            "open the route, which passes connections to the leader in any pod; only with --leader-port"),
    LEADER_DRAIN(new Kind.Span(0, 300_000), null, """
            time in which running requests may end before a planned handover; if empty, 3s with \
            --leader-route, and otherwise none"""),
    LEADER_PROTOCOL(Kind.Choice.of("auto", "opaque"), "auto",
            "`auto`: a handover recognizes plain HTTP; `opaque`: it treats every protocol as unknown"),
    LEADER_TTL(new Kind.Span(2_000, 300_000), "10s",
            "TTL of the session with which the agent campaigns: the wait after it has failed"),
    LISTEN_GATE(Kind.Address.anywhere(), "0.0.0.0:7405",
            "address of the gate, only with --leader-port; each further --leader-port adds 10"),
    LISTEN_ROUTE(Kind.Address.anywhere(), "0.0.0.0:7407",
            "address of the route, only with --leader-route; each further --leader-port adds 10"),
    LISTEN_LINK(Kind.Address.anywhere(), "0.0.0.0:7408",
            "address at which the routes of other pods reach the gate, only with --leader-route"),
    GATE_CONNECTIONS(new Kind.Whole(1, 16_384), "1024",
            "connections of the gate and the route at the same time; each needs up to 256 KiB of memory"),
    JOBS(new Kind.Text(), null, """
            jobs for which an agent sends a request to its own pod, as in the annotation `synod.dev/jobs`, \
            with semicolons between them; none if empty"""),
    JOBS_NAMESPACE(new Kind.Text(), null, "namespace of --jobs; --default-namespace if empty"),
    JOBS_SECRETS(new Kind.File(), null,
            "folder with a file `NAME/KEY` for each `${secret:NAME/KEY}` in --jobs; read before each run"),
    JOB_SECRET(new Kind.Secret(), null, """
            secret that the requests of --jobs have in the header `Synod-Secret`; refused as a flag, which \
            other users could see; no header if empty"""),
    LISTEN_FINISH(Kind.Address.anywhere(), "0.0.0.0:7406", """
            address at which the preStop hooks of the pod wait for runs; only if one of --jobs has \
            finish-within"""),
    TOKEN_FILE(new Kind.File(), null, """
            file with the bearer token that applications must send to the loopback ports; no token is \
            required if empty"""),
    CLIENT_TOKENS(new Kind.File(), null, """
            folder with one file for each container that may call the loopback ports; the file has the name \
            of the container and contains its token; read again when it changes"""),
    ACCESS_FILE(new Kind.File(), null, """
            file with access rules for the clients of a member, see docs/operate/access.md; read again when \
            it changes; everything is allowed if empty"""),
    TLS_CERT(new Kind.File(), null,
            "certificate of this process and its chain without the root, PEM; read again when it changes"),
    TLS_KEY(new Kind.File(), null, "private key of this process, PEM, PKCS#8"),
    TLS_CA(new Kind.File(), null, "certificates of the trusted authorities for peers and operators, PEM"),
    INSECURE_PEERS(new Kind.Flag(), "false", """
            disable TLS and authentication for peers and administration, for tests and the local mode; only \
            on loopback addresses"""),
    OWNER_ONLY(new Kind.Flag(), "false", """
            with --insecure-peers, let only programs of the same user call the ports for peers and \
            administration, as the local mode does; the same on every member"""),
    HEARTBEAT(new Kind.Span(10, 10_000), "100ms",
            "time between two heartbeats of the leader; the same on every member"),
    ELECTION_TIMEOUT(new Kind.Span(50, 60_000), "1s", """
            longest time without a message from the leader before a member starts an election; at least \
            five heartbeats, the same on every member"""),
    POLLING(new Kind.Flag(), "false", """
            let a busy member poll briefly for its next event instead of sleeping, which shortens requests \
            but takes more processor time; only with epoll"""),
    OPTIMIZING_COMPILER(new Kind.Flag(), "false", """
            let a member use the optimizing compiler of the JVM, which saves processor time under a steady \
            load, but needs more memory and is slower at first; see docs/performance.md"""),
    STATE_SIZE(new Kind.Size(SidecarMemory.STATE_BYTES_MIN, SidecarMemory.STATE_BYTES_MAX), "16MiB", """
            size of the replicated state for which this member has memory; the smallest value of all \
            members applies, and the heap must be large enough, see docs/operate/budgets.md"""),
    MAX_AGENTS(new Kind.Whole(1, SidecarMemory.AGENTS_MAX), "2048", """
            most agents that this member serves, including those that it takes over from a failed member; \
            the heap must be large enough, see docs/operate/budgets.md"""),
    UPGRADE_AFTER(new Kind.SpanOrNever(new Kind.Span(0, 604_800_000)), "10m", """
            how long all members must run a release with newer formats before the cluster uses them; until \
            then the cluster can go back to the previous release"""),
    RUN_EARLIER_TIMES(new Kind.Flag(), "false", """
            let a new job run a planned time from before the creation of the cluster, although an earlier \
            cluster may have run it; temporary clusters for tests do that"""),
    SNAPSHOT_ENTRIES(new Kind.OrAuto(new Kind.Whole(100, 10_000_000)), Kind.OrAuto.AUTO, """
            number of entries between two snapshots; auto is about 10000, and grows with the state"""),
    SNAPSHOT_BYTES(new Kind.OrAuto(new Kind.Size(64 << 10, 1 << 30)), Kind.OrAuto.AUTO, """
            size of the entries between two snapshots; auto is about half of the state, but at most a fifth \
            of --state-size, and at least 4 MiB"""),
    KEEP_ENTRIES(new Kind.Whole(0, 10_000_000), "5000",
            "number of entries kept before a snapshot, for members that are a little behind; at most 4 MiB"),
    SEGMENT_BYTES(new Kind.Size(256 << 10, 256 << 20), "8MiB", "size of one file of the write-ahead log"),
    PEER_QUEUE_BYTES(new Kind.Size(64 << 10, 256 << 20), "8MiB",
            "size of the frames that may wait for one peer; further frames are dropped and sent again later"),
    DRAIN_TIMEOUT(new Kind.Span(0, 300_000), "10s", """
            time after SIGTERM in which the process transfers its leadership, notifies its applications and \
            exits"""),
    LOG_FORMAT(Kind.Choice.of("logfmt", "json"), "logfmt", "format of the log"),
    LOG_LEVEL(Kind.Choice.of("error", "warn", "info", "debug"), "info", "lowest level that is logged");
    // spotless:on

    private final Kind kind;
    private final @Nullable String fallback;
    private final String description;

    Setting(Kind kind, @Nullable String fallback, String description) {
        this.kind = kind;
        this.fallback = fallback;
        this.description = description;
    }

    /** The name in the settings file: {@code election-timeout}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The flag: {@code --election-timeout}. */
    public String flag() {
        return "--" + key();
    }

    /** The environment variable: {@code SYNOD_ELECTION_TIMEOUT}. */
    public String variable() {
        return "SYNOD_" + name();
    }

    /** Whether the value must not be in the arguments of the process, which other users can read. */
    boolean isSecret() {
        return this == ZOOKEEPER_SUPER_DIGEST;
    }

    /** The type of its values. */
    public Kind kind() {
        return kind;
    }

    /** The default; null or empty if there is none. */
    public @Nullable String fallback() {
        return fallback;
    }

    /** The description, in one line. */
    public String description() {
        return description;
    }
}
