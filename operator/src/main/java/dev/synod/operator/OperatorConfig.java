package dev.synod.operator;

import dev.synod.operator.inject.Webhook;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.model.Pulling;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The settings of the operator, from environment variables.
 *
 * @param namespace the namespace in which the operator runs
 * @param pod name of its pod, which identifies the operator in the election
 * @param podLabels labels of its pods, which the network policies of members admit
 * @param watched namespaces; empty for all
 * @param sidecarImage the image for clusters whose spec names none
 * @param lease the Lease by which operators elect the active one; empty for no election
 * @param listen address for probes and metrics
 * @param logLevel the lowest level that is logged
 * @param fixedUser whether the pods that the operator creates name a user id and a group id
 * @param pulling which images of the sidecar the nodes may pull
 * @param priorityClass the default class of members without an application; empty for none
 * @param metricsSecret the Secret with the token for the metrics with names; empty if they are not served
 * @param webhook the settings of the webhook; null if it is not served
 */
record OperatorConfig(
        String namespace, String pod, Map<String, String> podLabels, Set<String> watched, String sidecarImage,
        String lease, InetSocketAddress listen, Level logLevel, boolean fixedUser, Pulling pulling,
        String priorityClass, String metricsSecret, Webhook.@Nullable Settings webhook) {
    static final String NAMESPACE = "SYNOD_OPERATOR_NAMESPACE";
    static final String POD = "SYNOD_OPERATOR_POD";
    static final String POD_LABELS = "SYNOD_OPERATOR_POD_LABELS";
    static final String WATCHED = "SYNOD_OPERATOR_WATCH_NAMESPACES";
    static final String IMAGE = "SYNOD_OPERATOR_SIDECAR_IMAGE";
    static final String LEASE = "SYNOD_OPERATOR_LEASE";
    static final String LISTEN = "SYNOD_OPERATOR_LISTEN";
    static final String LOG_LEVEL = "SYNOD_OPERATOR_LOG_LEVEL";
    static final String FIXED_USER = "SYNOD_OPERATOR_FIXED_USER";
    /** Without the prefix, because an earlier operator does not start with an unknown one of those. */
    static final String WEBHOOK = "SYNOD_WEBHOOK_CONFIGURATION";
    static final String WEBHOOK_LISTEN = "SYNOD_WEBHOOK_LISTEN";
    static final String PULL = "SYNOD_PULL_WITHOUT_REGISTRY";
    static final String PRIORITY_CLASS = "SYNOD_PRIORITY_CLASS";
    static final String METRICS_SECRET = "SYNOD_METRICS_SECRET";

    private static final String PREFIX = "SYNOD_OPERATOR_";
    private static final Set<String> KNOWN =
            Set.of(NAMESPACE, POD, POD_LABELS, WATCHED, IMAGE, LEASE, LISTEN, LOG_LEVEL, FIXED_USER);
    private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
    private static final Pattern DNS_NAME = Pattern.compile("[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?");
    private static final Pattern LABEL =
            Pattern.compile("([A-Za-z0-9][-A-Za-z0-9_./]{0,315})=([-A-Za-z0-9_.]{0,63})");
    private static final Pattern BOOLEAN = Pattern.compile("true|false");
    private static final int PORT_MAX = 65_535;

    /**
     * Reads the settings.
     *
     * @param hostName the host name of this machine; in a pod, this is the name of the pod
     * @throws IllegalArgumentException with the variable, its value and what is allowed
     */
    static OperatorConfig of(Map<String, String> environment, String hostName) {
        for (String name : new TreeSet<>(environment.keySet())) {
            if (name.startsWith(PREFIX) && !KNOWN.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown setting %s; allowed: %s"
                                .formatted(name, String.join(", ", new TreeSet<>(KNOWN))));
            }
        }
        String lease = value(environment, LEASE, "");
        return new OperatorConfig(
                matching(NAMESPACE, value(environment, NAMESPACE, "default"), DNS_LABEL, "a namespace"),
                value(environment, POD, hostName),
                labels(value(environment, POD_LABELS, "app.kubernetes.io/name=synod-operator")),
                namespaces(value(environment, WATCHED, "")),
                image(value(environment, IMAGE, "")),
                lease.isEmpty() ? "" : matching(LEASE, lease, DNS_NAME, "the name of a Lease, or nothing"),
                address(LISTEN, value(environment, LISTEN, "0.0.0.0:8080")),
                level(value(environment, LOG_LEVEL, "info")),
                matching(FIXED_USER, value(environment, FIXED_USER, "true"), BOOLEAN, "true or false")
                        .equals("true"),
                matching(PULL, value(environment, PULL, "true"), BOOLEAN, "true or false").equals("true")
                        ? Pulling.ANY_IMAGE
                        : Pulling.NOT_WITHOUT_REGISTRY,
                value(environment, PRIORITY_CLASS, ""), value(environment, METRICS_SECRET, ""),
                webhook(environment));
    }

    OperatorSettings settings() {
        return new OperatorSettings(sidecarImage, namespace, podLabels, fixedUser, pulling, priorityClass);
    }

    private static Webhook.@Nullable Settings webhook(Map<String, String> environment) {
        String name = value(environment, WEBHOOK, "");
        return name.isEmpty()
                ? null
                : new Webhook.Settings(
                        matching(WEBHOOK, name, DNS_NAME, "the name of a MutatingWebhookConfiguration"),
                        address(WEBHOOK_LISTEN, value(environment, WEBHOOK_LISTEN, "0.0.0.0:9443")));
    }

    private static String value(Map<String, String> environment, String name, String otherwise) {
        String value = environment.getOrDefault(name, "").strip();
        return value.isEmpty() ? otherwise : value;
    }

    private static String matching(String name, String value, Pattern pattern, String allowed) {
        if (!pattern.matcher(value).matches()) {
            throw wrong(name, value, allowed);
        }
        return value;
    }

    private static Map<String, String> labels(String value) {
        Map<String, String> labels = new TreeMap<>();
        for (String each : value.split(",", -1)) {
            var parts = LABEL.matcher(each.strip());
            if (!parts.matches()) {
                throw wrong(POD_LABELS, value, "labels such as name=value, separated by commas");
            }
            labels.put(parts.group(1), parts.group(2));
        }
        return labels;
    }

    private static Set<String> namespaces(String value) {
        Set<String> names = new TreeSet<>();
        Arrays.stream(value.split(",")).map(String::strip).filter(name -> !name.isEmpty()).forEach(
                name -> names.add(matching(WATCHED, name, DNS_LABEL,
                        "a list of namespaces, separated by commas, or nothing for all")));
        return names;
    }

    private static String image(String value) {
        if (value.isEmpty()) {
            throw new IllegalArgumentException(
                    "%s is not set. Set it to the default image of the sidecar, such as synod/sidecar:1.0.0"
                            .formatted(IMAGE));
        }
        return value;
    }

    private static InetSocketAddress address(String name, String value) {
        int colon = value.lastIndexOf(':');
        try {
            int port = Integer.parseInt(value.substring(colon + 1));
            if (colon > 0 && port >= 0 && port <= PORT_MAX) {
                return new InetSocketAddress(value.substring(0, colon), port);
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw wrong(name, value, "an address and a port, such as 0.0.0.0:8080");
    }

    private static Level level(String value) {
        return switch (value) {
            case "debug" -> Level.DEBUG;
            case "info" -> Level.INFO;
            case "warn" -> Level.WARN;
            case "error" -> Level.ERROR;
            default -> throw wrong(LOG_LEVEL, value, "debug, info, warn or error");
        };
    }

    private static IllegalArgumentException wrong(String name, String value, String allowed) {
        return new IllegalArgumentException(name + " is '" + value + "'; allowed: " + allowed);
    }
}
