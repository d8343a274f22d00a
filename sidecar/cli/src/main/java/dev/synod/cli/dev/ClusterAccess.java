package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.yaml.YamlObject;
import dev.synod.node.settings.ClientFolder;
import dev.synod.spec.AccessPolicy;
import dev.synod.spec.AccessRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The access rules of a file, and the names of the containers in it.
 *
 * @param policy the content of {@code spec.access}
 * @param containers sorted names of the template's containers; empty without rules
 */
record ClusterAccess(AccessPolicy policy, List<String> containers) {
    /** Every client may do everything. */
    static final ClusterAccess NONE = new ClusterAccess(AccessPolicy.NONE, List.of());

    /** The client name of all applications behind an agent on this machine. */
    static final String AGENT = AccessRule.AGENT + AccessRule.DEFAULT_AGENT;

    private static final String CONTAINER_ALLOWED =
            "a name of a container: 1 to 63 of a-z, 0-9 and '-', beginning and ending with a letter or digit";

    /**
     * Reads the rules and, if there are any, the names of the containers.
     *
     * @param spec valid, and with its defaults
     * @param written the same spec as in the file
     */
    static ClusterAccess of(Map<?, ?> spec, @Nullable YamlObject written) {
        if (written == null || !written.has("access")) {
            return NONE;
        }
        Map<?, ?> access = ClusterFile.field(spec, "access", Map.class);
        var policy = new AccessPolicy(rules(access).map(ClusterAccess::rule).toList(), audits(access),
                access.get("zookeeper") instanceof Map<?, ?> port
                        ? new AccessPolicy.ZooKeeper(rules(port).map(ClusterAccess::pathRule).toList(),
                                audits(port.get("mode") == null ? access : port))
                        : null);
        return policy.exists()
                ? new ClusterAccess(policy, templateContainers(written.object("template")))
                : NONE;
    }

    private static Stream<Map<?, ?>> rules(Map<?, ?> part) {
        List<?> rules = ClusterFile.field(part, "rules", List.class);
        return rules.stream().map(rule -> (Map<?, ?>) rule);
    }

    private static boolean audits(Map<?, ?> part) {
        return "Audit".equals(part.get("mode"));
    }

    private static AccessPolicy.PathRule pathRule(Map<?, ?> rule) {
        return new AccessPolicy.PathRule(texts(rule, "clients"), texts(rule, "verbs"), texts(rule, "paths"));
    }

    private static AccessRule rule(Map<?, ?> rule) {
        return new AccessRule(texts(rule, "clients"), texts(rule, "verbs"),
                ClusterFile.field(rule, "namespace", String.class), texts(rule, "prefixes"));
    }

    private static List<String> texts(Map<?, ?> rule, String name) {
        List<?> texts = ClusterFile.field(rule, name, List.class);
        return texts.stream().map(String.class::cast).toList();
    }

    private static List<String> templateContainers(@Nullable YamlObject template) {
        YamlObject pod = template == null ? null : template.object("spec");
        List<String> names = new ArrayList<>();
        if (pod != null) {
            Stream.concat(pod.objects("initContainers").stream(), pod.objects("containers").stream())
                    .forEach(container -> {
                        String name = container.required("name", CONTAINER_ALLOWED);
                        if (!AccessRule.isContainer(name)) {
                            throw container.wrong("name", name, CONTAINER_ALLOWED);
                        }
                        names.add(name);
                    });
        }
        return names.stream().distinct().sorted().toList();
    }

    /**
     * Clients in the rules that cannot exist on this machine, which has no certificates and no Unix sockets.
     */
    List<String> absent() {
        return policy.clients().stream()
                .filter(client -> client.startsWith("user:")
                        || client.startsWith(AccessRule.AGENT) && !client.equals(AGENT))
                .toList();
    }

    /**
     * Returns the client as which a command runs.
     *
     * @param wanted the client that the user chose; null for the only container, or for {@code application}
     *     if there is none
     * @throws CommandException if there is no such client, or if there are several containers and the user
     *     chose none
     */
    String client(@Nullable String wanted) {
        if (!policy.exists()) {
            if (wanted == null) {
                return AGENT;
            }
            throw new CommandException(ExitStatus.USAGE,
                    "--as is %s, but the file has no access rules (spec.access.rules): leave --as out"
                            .formatted(wanted));
        }
        List<String> clients = new ArrayList<>();
        containers.forEach(name -> clients.add(AccessRule.CONTAINER + name));
        clients.add(ClientFolder.APPLICATION);
        clients.add(AGENT);
        String allowed = String.join(", ", clients);
        if (wanted == null && containers.size() > 1) {
            throw new CommandException(ExitStatus.USAGE, """
                    the cluster has several containers with access rules: choose the client for the command \
                    with --as; allowed: %s"""
                    .formatted(allowed));
        }
        if (wanted != null && !clients.contains(wanted)) {
            throw new CommandException(ExitStatus.USAGE, "--as is " + wanted + "; allowed: " + allowed);
        }
        return wanted == null ? clients.getFirst() : wanted;
    }
}
