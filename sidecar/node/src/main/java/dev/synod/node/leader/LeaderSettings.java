package dev.synod.node.leader;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Kind;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.state.Reply;
import dev.synod.state.Validity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** Checks and reads the settings of an agent whose pod is a candidate. */
public final class LeaderSettings {
    private static final int PATH_LENGTH_MAX = 1_024;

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
        return isSet(settings, Setting.ELECTION_NAMESPACE)
                ? settings.text(Setting.ELECTION_NAMESPACE)
                : "default";
    }

    /** The address to which the gate and the check connect. */
    static InetSocketAddress application(Settings settings) {
        return new InetSocketAddress(InetAddress.ofLiteral(settings.text(Setting.POD_ADDRESS)),
                settings.count(Setting.LEADER_PORT));
    }

    /**
     * Checks the settings that depend on each other.
     *
     * @throws StartException if one is missing or invalid
     */
    public static void check(Settings settings) throws StartException {
        needs(settings, Setting.LEADER_CHECK, Setting.LEADER_PORT);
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
        InetAddress pod = application(settings).getAddress();
        if (pod.isAnyLocalAddress() || pod.isLoopbackAddress() && !settings.flag(Setting.INSECURE_PEERS)) {
            throw wrong(settings, Setting.POD_ADDRESS, """
                    the gate would lead clients to loopback, which applications trust; use the address of \
                    the pod""");
        }
        for (Setting own : Setting.values()) {
            boolean listens = own.kind() instanceof Kind.Address && isSet(settings, own)
                    && !List.of(Setting.LISTEN_PEERS, Setting.LISTEN_ADMIN, Setting.LISTEN_FINISH)
                            .contains(own);
            if (listens && settings.address(own).port() == settings.count(Setting.LEADER_PORT)) {
                throw wrong(settings, Setting.LEADER_PORT,
                        "the agent itself uses this port for %s; use the port of the application"
                                .formatted(own.flag()));
            }
        }
        String path = settings.text(Setting.LEADER_CHECK);
        if (!path.isEmpty() && (path.length() > PATH_LENGTH_MAX || !path.matches("/[!-~]*"))) {
            throw wrong(settings, Setting.LEADER_CHECK,
                    "use a path such as /healthz, with at most %s ASCII characters and no spaces"
                            .formatted(PATH_LENGTH_MAX));
        }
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
