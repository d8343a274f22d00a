package dev.synod.node.settings;

import dev.synod.api.TextFile;
import dev.synod.member.MemberOptions;
import dev.synod.node.access.Access;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.KeyFile;
import dev.synod.node.core.StartException;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.paxos.Options;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The values of all {@link Setting}s, checked. Immutable. */
public final class Settings {
    private static final int HEARTBEATS_MIN = 5;

    private final EnumMap<Setting, String> values;

    private Settings(EnumMap<Setting, String> values) {
        this.values = values;
    }

    /** All settings with their defaults. */
    public static Settings defaults() {
        return new Settings(new EnumMap<>(Setting.class));
    }

    /**
     * Reads the flags, the environment and the settings file. Flags override the environment, which overrides
     * the file.
     *
     * @param environment the environment of the process; unknown variables are ignored, because applications
     *     and {@code synodctl} also use names that begin with {@code SYNOD_}
     * @throws StartException if a setting is invalid; the message names it, its value and the allowed values
     */
    public static Settings of(List<String> arguments, Map<String, String> environment)
            throws StartException {
        EnumMap<Setting, String> flags = fromFlags(arguments);
        EnumMap<Setting, String> variables = fromEnvironment(environment);
        String file = flags.getOrDefault(Setting.CONFIG, variables.get(Setting.CONFIG));
        EnumMap<Setting, String> values =
                file == null || file.isEmpty() ? new EnumMap<>(Setting.class) : fromFile(Path.of(file));
        values.putAll(variables);
        values.putAll(flags);
        Settings settings = new Settings(values);
        settings.checkTogether();
        return settings;
    }

    /** Returns a copy with one more value. Only this value is checked; see {@link #checkTogether}. */
    public Settings with(Setting setting, String value) throws StartException {
        EnumMap<Setting, String> more = new EnumMap<>(Setting.class);
        more.putAll(values);
        put(more, setting, value, setting.key());
        return new Settings(more);
    }

    private static EnumMap<Setting, String> fromFlags(List<String> arguments) throws StartException {
        EnumMap<Setting, String> values = new EnumMap<>(Setting.class);
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            int equals = argument.indexOf('=');
            String flag = equals < 0 ? argument : argument.substring(0, equals);
            Setting setting = flagged(flag);
            if (setting.isSecret()) {
                throw new StartException(ExitCode.USAGE, """
                        %s shows a secret to all users of this machine; set the variable %s instead, or %s \
                        in the file of --config""".formatted(flag, setting.variable(), setting.key()));
            }
            if (setting.kind() instanceof Kind.Secret) {
                throw new StartException(ExitCode.USAGE,
                        "%s would show the secret to other users of this machine; set %s instead"
                                .formatted(flag, setting.variable()));
            }
            String value;
            if (equals >= 0) {
                value = argument.substring(equals + 1);
            } else if (setting.kind() instanceof Kind.Flag) {
                value = "true";
            } else if (i + 1 < arguments.size()) {
                value = arguments.get(++i);
            } else {
                throw new StartException(ExitCode.USAGE,
                        "%s has no value: %s; allowed: %s"
                                .formatted(flag, setting.description(), setting.kind().allowed()));
            }
            if (!isUnsetNamespace(setting, value)) {
                put(values, setting, value, flag);
            }
        }
        return values;
    }

    /**
     * The injection passes this variable in flags, and Kubernetes keeps the reference if it is not set. The
     * application then uses the default namespace, and so must its agent.
     */
    private static boolean isUnsetNamespace(Setting setting, String value) {
        return (setting == Setting.JOBS_NAMESPACE || setting == Setting.ELECTION_NAMESPACE)
                && value.equals("$(SYNOD_NAMESPACE)");
    }

    private static Setting flagged(String flag) throws StartException {
        for (Setting setting : Setting.values()) {
            if (setting.flag().equals(flag)) {
                return setting;
            }
        }
        throw new StartException(ExitCode.USAGE,
                "unknown setting " + flag + "; --help lists all settings");
    }

    private static EnumMap<Setting, String> fromEnvironment(Map<String, String> environment)
            throws StartException {
        EnumMap<Setting, String> values = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            String value = environment.get(setting.variable());
            // Kubernetes sets SYNOD_LEADER_PORT in all pods beside a Service with the name synod-leader.
            if (value != null && !(setting == Setting.LEADER_PORT && value.contains("://"))) {
                put(values, setting, value, setting.variable());
            }
        }
        return values;
    }

    private static EnumMap<Setting, String> fromFile(Path file) throws StartException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(TextFile.read(file)));
        } catch (TextFile.NotTextException e) {
            throw new StartException(ExitCode.CONFIGURATION, Setting.CONFIG.flag() + " " + e.getMessage(), e);
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException(ExitCode.CONFIGURATION,
                    "%s %s cannot be read: %s; use a file with lines `name = value`"
                            .formatted(Setting.CONFIG.flag(), file, e),
                    e);
        }
        EnumMap<Setting, String> values = new EnumMap<>(Setting.class);
        for (String key : properties.stringPropertyNames()) {
            Setting setting = flagged(file, key);
            // Properties keeps spaces at the end, which nobody sees in a path.
            put(values, setting, properties.getProperty(key).stripTrailing(), key + " in " + file);
        }
        return values;
    }

    private static Setting flagged(Path file, String key) throws StartException {
        for (Setting setting : Setting.values()) {
            if (setting.key().equals(key) && setting != Setting.CONFIG) {
                return setting;
            }
        }
        throw new StartException(ExitCode.USAGE,
                file + " sets " + key + ", which is not a setting for files; --help lists all settings");
    }

    private static void put(EnumMap<Setting, String> values, Setting setting, String value, String where)
            throws StartException {
        String wrong = isBlankDefault(setting, value) ? null : setting.kind().wrong(value);
        if (wrong != null) {
            String shown = setting.kind() instanceof Kind.Secret ? "***" : value;
            throw new StartException(ExitCode.USAGE,
                    "%s is \"%s\": %s. Meaning: %s. Allowed: %s"
                            .formatted(where, shown, wrong, setting.description(), setting.kind().allowed()));
        }
        values.put(setting, value);
    }

    private static boolean isBlankDefault(Setting setting, String value) {
        String fallback = setting.fallback();
        return value.isEmpty() && (fallback == null || fallback.isEmpty());
    }

    /**
     * Checks the settings that depend on each other.
     *
     * @throws StartException if they contradict each other
     */
    public void checkTogether() throws StartException {
        Duration heartbeat = duration(Setting.HEARTBEAT);
        Duration timeout = duration(Setting.ELECTION_TIMEOUT);
        // Duration.multipliedBy would initialize BigDecimal: 15 ms of processor time at each start.
        if (timeout.toNanos() < HEARTBEATS_MIN * heartbeat.toNanos()) {
            throw new StartException(ExitCode.USAGE, """
                    %s is %s at a heartbeat of %s: a single late heartbeat would start an election; make \
                    the timeout at least %s times as long as the heartbeat"""
                    .formatted(Setting.ELECTION_TIMEOUT.flag(), text(Setting.ELECTION_TIMEOUT),
                            text(Setting.HEARTBEAT), HEARTBEATS_MIN));
        }
        checkSecurity();
        if (isAgent() && members().isEmpty()) {
            throw new StartException(ExitCode.USAGE, """
                    an agent without %s has no member to forward calls to; set the address of at least one \
                    member's peer port"""
                    .formatted(Setting.MEMBERS.flag()));
        }
        if (isAgent() && path(Setting.ACCESS_FILE) != null) {
            throw new StartException(ExitCode.USAGE, """
                    %s is set for an agent, but access is checked by members: set it there, with rules for \
                    the client agent:NAME"""
                    .formatted(Setting.ACCESS_FILE.flag()));
        }
    }

    private void checkSecurity() throws StartException {
        boolean insecure = flag(Setting.INSECURE_PEERS);
        List<Setting> files = List.of(Setting.TLS_CERT, Setting.TLS_KEY, Setting.TLS_CA);
        for (Setting file : files) {
            if (!insecure && path(file) == null) {
                throw new StartException(ExitCode.USAGE, """
                        %s is not set, but the ports for members and administration need TLS: set \
                        --tls-cert, --tls-key and --tls-ca, or, for tests on loopback addresses, %s"""
                        .formatted(file.flag(), Setting.INSECURE_PEERS.flag()));
            }
            if (insecure && path(file) != null) {
                throw new StartException(ExitCode.USAGE,
                        "%s and %s cannot be used together; remove one of them"
                                .formatted(Setting.INSECURE_PEERS.flag(), file.flag()));
            }
        }
        for (Setting port : List.of(Setting.LISTEN_PEERS, Setting.LISTEN_ADMIN)) {
            if (insecure && !address(port).isLoopback()) {
                throw new StartException(ExitCode.USAGE, """
                        %s is %s with %s: without TLS, only loopback addresses are allowed; use 127.0.0.1, \
                        or set --tls-cert, --tls-key and --tls-ca"""
                        .formatted(port.flag(), text(port), Setting.INSECURE_PEERS.flag()));
            }
        }
        for (HostPort member : insecure ? members() : List.<HostPort>of()) {
            if (!member.isLoopback()) {
                throw new StartException(ExitCode.USAGE,
                        "%s names %s with %s: without TLS, only loopback addresses are allowed"
                                .formatted(Setting.MEMBERS.flag(), member, Setting.INSECURE_PEERS.flag()));
            }
        }
    }

    /** The value of a setting as text; empty if it has none. */
    public String text(Setting setting) {
        String value = values.get(setting);
        String fallback = setting.fallback();
        return value != null ? value : fallback == null ? "" : fallback;
    }

    /** The value as a path; null if none is set. */
    public @Nullable Path path(Setting setting) {
        String text = text(setting);
        return text.isEmpty() ? null : Path.of(text);
    }

    /** The value of a {@link Kind.Flag}. */
    public boolean flag(Setting setting) {
        return text(setting).equals("true");
    }

    /** The value of a {@link Kind.Span}. */
    public Duration duration(Setting setting) {
        if (setting.kind() instanceof Kind.Span span) {
            return span.parse(text(setting));
        }
        throw new IllegalArgumentException(setting + " is not a duration");
    }

    /** The value of a {@link Kind.SpanOrNever}, in nanoseconds. */
    private long nanos(Setting setting) {
        if (setting.kind() instanceof Kind.SpanOrNever span) {
            return span.nanos(text(setting));
        }
        throw new IllegalArgumentException(setting + " is not a duration that allows never");
    }

    /**
     * The value of a {@link Kind.Whole} or {@link Kind.Size}; {@link MemberOptions#AUTO} for {@code auto}.
     */
    public int count(Setting setting) {
        return count(setting, setting.kind());
    }

    private int count(Setting setting, Kind kind) {
        return switch (kind) {
            case Kind.OrAuto(Kind number) ->
                    text(setting).equals(Kind.OrAuto.AUTO) ? MemberOptions.AUTO : count(setting, number);
            case Kind.Whole number -> Math.toIntExact(number.parse(text(setting)));
            case Kind.Size size -> Math.toIntExact(size.parse(text(setting)));
            default -> throw new IllegalArgumentException(setting + " is not a number");
        };
    }

    /** The value of a {@link Kind.Address}. */
    public HostPort address(Setting setting) {
        HostPort address = HostPort.parse(text(setting));
        if (address == null) {
            throw new IllegalArgumentException(setting + " is not an address");
        }
        return address;
    }

    /** Whether the ports for peers and administration have no TLS, and are only for this user. */
    public boolean isOwnerOnly() {
        return flag(Setting.INSECURE_PEERS) && flag(Setting.OWNER_ONLY);
    }

    /** Whether this process is an agent. */
    public boolean isAgent() {
        return text(Setting.FORM).equals("agent");
    }

    /**
     * The members to which an agent connects.
     *
     * @throws StartException if one of them does not have the form {@code host:port}
     */
    public List<HostPort> members() throws StartException {
        List<HostPort> members = new ArrayList<>();
        for (String text : text(Setting.MEMBERS).split(",", -1)) {
            if (text.isBlank()) {
                continue;
            }
            HostPort member = HostPort.parse(text.strip());
            if (member == null) {
                throw new StartException(ExitCode.USAGE, """
                        %s names "%s", which is not host:port; allowed: a list such as \
                        db-0.db:7401,db-1.db:7401"""
                        .formatted(Setting.MEMBERS.flag(), text.strip()));
            }
            members.add(member);
        }
        return members;
    }

    // ---- derived options ----------------------------------------------------------------------------------

    /** The name of this process. */
    public String memberName() {
        String name = text(Setting.MEMBER_NAME);
        String host = System.getenv("HOSTNAME");
        return name.isEmpty() ? host == null || host.isEmpty() ? "synod" : host : name;
    }

    /** The folder of the volume. */
    public Path volume() {
        return Path.of(text(Setting.VOLUME));
    }

    /**
     * The keys of the volume; none if it is not encrypted.
     *
     * @throws StartException if the file cannot be used
     */
    public VolumeKeys volumeKeys() throws StartException {
        Path file = path(Setting.VOLUME_KEY);
        try {
            return file == null ? VolumeKeys.NONE : KeyFile.read(file);
        } catch (IOException e) {
            throw new StartException(ExitCode.CONFIGURATION,
                    "%s cannot be used: %s".formatted(Setting.VOLUME_KEY.flag(), e.getMessage()), e);
        }
    }

    /**
     * The security of connections between processes.
     *
     * @throws StartException if the TLS files cannot be used
     */
    public PeerSecurity security() throws StartException {
        CertificateFiles files = certificates();
        return files == null ? PeerSecurity.NONE : PeerSecurity.of(files);
    }

    /**
     * The security of the connections of a member.
     *
     * @param keys the keys of its volume, which also encrypt the private key of its own certificate
     */
    public PeerSecurity memberSecurity(VolumeKeys keys) throws StartException {
        CertificateFiles files = certificates();
        return files == null ? PeerSecurity.NONE : PeerSecurity.ofMember(files, volume(), keys);
    }

    private @Nullable CertificateFiles certificates() {
        Path certificate = path(Setting.TLS_CERT);
        Path key = path(Setting.TLS_KEY);
        Path authorities = path(Setting.TLS_CA);
        return flag(Setting.INSECURE_PEERS) || certificate == null || key == null || authorities == null
                ? null
                : new CertificateFiles(certificate, key, authorities, text(Setting.POD_NAMESPACE));
    }

    /**
     * The options of the member.
     *
     * @param queues the number of queues that share the memory for waiting requests
     */
    public MemberOptions memberOptions(int queues) {
        // The queues are longer than the limits of the ports, because a full queue refuses every client.
        int callsMax = CallLimits.callsOfKindMax(count(Setting.MAX_AGENTS));
        Options timing = new Options(
                duration(Setting.HEARTBEAT).toNanos(),
                duration(Setting.ELECTION_TIMEOUT).toNanos(),
                Options.DEFAULT.windowEntries(),
                Options.DEFAULT.windowBytes(),
                Options.DEFAULT.frameBytesMax(),
                Options.DEFAULT.chunkBytes(),
                callsMax);
        MemberOptions usual = MemberOptions.of(timing);
        return new MemberOptions(timing, usual.driftPerMille(), usual.marginNanos(),
                usual.renewalNanosMax(), count(Setting.SNAPSHOT_ENTRIES), count(Setting.SNAPSHOT_BYTES),
                count(Setting.KEEP_ENTRIES), usual.keepBytes(), usual.digestEvery(),
                usual.historyRevisions(), usual.historyNanos(), callsMax + callsMax / 4,
                usual.waitingBytesMax() / queues,
                usual.bookmarkNanos(), usual.silenceNanos(), usual.levelMin(), usual.levelMax(),
                nanos(Setting.UPGRADE_AFTER), count(Setting.STATE_SIZE));
    }

    /**
     * The settings of the native API.
     *
     * @throws StartException if tokens or rules cannot be used
     */
    public ApiSettings api() throws StartException {
        Access access = Access.of(path(Setting.TOKEN_FILE), path(Setting.CLIENT_TOKENS),
                path(Setting.ACCESS_FILE));
        return ApiSettings.withAccess(text(Setting.CLUSTER_NAME), memberName(), access)
                .runningEarlierTimes(flag(Setting.RUN_EARLIER_TIMES));
    }
}
