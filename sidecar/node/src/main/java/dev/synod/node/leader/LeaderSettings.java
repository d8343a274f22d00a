package dev.synod.node.leader;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Kind;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.spec.inject.LeaderPorts;
import dev.synod.state.Reply;
import dev.synod.state.Validity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** Checks and reads the settings of an agent whose pod is a candidate. */
public final class LeaderSettings {
    private static final int PORT_MAX = 65_535;
    private static final int PATH_LENGTH_MAX = 1_024;
    private static final Duration DRAIN_WITH_ROUTE = Duration.ofSeconds(3);

    private LeaderSettings() {}

    /** Whether the agent reports if its pod leads. */
    public static boolean hasElection(Settings settings) {
        return isSet(settings, Setting.ELECTION);
    }

    /** Whether the agent campaigns and has a gate. */
    public static boolean hasGate(Settings settings) {
        return isSet(settings, Setting.LEADER_PORT);
    }

    static String namespace(Settings settings) {
        Setting given = isSet(settings, Setting.ELECTION_NAMESPACE)
                ? Setting.ELECTION_NAMESPACE
                : Setting.DEFAULT_NAMESPACE;
        return isSet(settings, given) ? settings.text(given) : "default";
    }

    /** The addresses to which the gate connects. */
    static List<InetSocketAddress> application(Settings settings) {
        InetAddress pod = InetAddress.ofLiteral(settings.text(Setting.POD_ADDRESS));
        return Kind.PortList.parse(settings.text(Setting.LEADER_PORT)).stream()
                .map(port -> new InetSocketAddress(pod, port)).toList();
    }

    /** Without a route, new clients are refused during a drain, so there is none unless it is asked for. */
    static Duration drain(Settings settings) {
        if (isSet(settings, Setting.LEADER_DRAIN)) {
            return settings.duration(Setting.LEADER_DRAIN);
        }
        return settings.flag(Setting.LEADER_ROUTE) ? DRAIN_WITH_ROUTE : Duration.ZERO;
    }

    /**
     * Checks the settings that depend on each other.
     *
     * @throws StartException if one is missing or invalid
     */
    public static void check(Settings settings) throws StartException {
        needs(settings, Setting.LEADER_CHECK, Setting.LEADER_PORT);
        needs(settings, Setting.LEADER_DRAIN, Setting.LEADER_PORT);
        if (settings.flag(Setting.LEADER_ROUTE)) {
            needs(settings, Setting.LEADER_ROUTE, Setting.LEADER_PORT);
        }
        needs(settings, Setting.LEADER_PORT, Setting.ELECTION);
        if (!hasElection(settings)) {
            return;
        }
        if (!settings.isAgent()) {
            throw wrong(settings, Setting.ELECTION, "only agents support it; remove it from this member");
        }
        needs(settings, Setting.ELECTION, Setting.POD_UID);
        if (namespace(settings).contains("/")) {
            throw wrong(settings, Setting.ELECTION_NAMESPACE, "a namespace cannot contain a '/'");
        }
        Reply.Refused refused = Validity.name("the election with its namespace",
                namespace(settings) + "/" + settings.text(Setting.ELECTION));
        if (refused != null) {
            throw wrong(settings, Setting.ELECTION, refused.text());
        }
        if (hasGate(settings)) {
            checkGate(settings);
        }
    }

    private static void checkGate(Settings settings) throws StartException {
        needs(settings, Setting.LEADER_PORT, Setting.POD_ADDRESS);
        List<InetSocketAddress> application = application(settings);
        InetAddress pod = application.getFirst().getAddress();
        if (pod.isAnyLocalAddress() || pod.isLoopbackAddress() && !settings.flag(Setting.INSECURE_PEERS)) {
            throw wrong(settings, Setting.POD_ADDRESS, """
                    the gate would lead clients to loopback, which applications trust; use the address of \
                    the pod""");
        }
        for (Setting own : Setting.values()) {
            for (int i = 0; i < portsOf(own, settings); i++) {
                int port = LeaderPorts.number(settings.address(own).port(), i);
                if (port > PORT_MAX) {
                    throw wrong(settings, own, "each further --leader-port adds 10; use a lower port");
                }
                if (application.contains(new InetSocketAddress(pod, port))) {
                    throw wrong(settings, Setting.LEADER_PORT,
                            "the agent itself uses this port for %s; use the port of the application"
                                    .formatted(own.flag()));
                }
            }
        }
        String path = settings.text(Setting.LEADER_CHECK);
        if (!path.isEmpty() && (path.length() > PATH_LENGTH_MAX || !path.matches("/[!-~]*"))) {
            throw wrong(settings, Setting.LEADER_CHECK,
                    "use a path such as /healthz, with at most %s ASCII characters and no spaces"
                            .formatted(PATH_LENGTH_MAX));
        }
    }

    /** How many ports an agent with a gate opens for a setting. */
    private static int portsOf(Setting setting, Settings settings) {
        int route = settings.flag(Setting.LEADER_ROUTE) ? 1 : 0;
        return switch (setting) {
            case LISTEN_PEERS, LISTEN_ADMIN, LISTEN_FINISH -> 0;
            case LISTEN_GATE -> application(settings).size();
            case LISTEN_ROUTE -> route * application(settings).size();
            case LISTEN_LINK -> route;
            default -> setting.kind() instanceof Kind.Address && isSet(settings, setting) ? 1 : 0;
        };
    }

    private static boolean isSet(Settings settings, Setting setting) {
        return !settings.text(setting).isEmpty();
    }

    private static void needs(Settings settings, Setting given, Setting needed) throws StartException {
        if (isSet(settings, given) && !isSet(settings, needed)) {
            throw wrong(settings, given, "it needs %s (%s)".formatted(needed.flag(), needed.variable()));
        }
    }

    private static StartException wrong(Settings settings, Setting setting, String why) {
        return new StartException(ExitCode.USAGE,
                "%s is \"%s\": %s".formatted(setting.flag(), settings.text(setting), why));
    }
}
