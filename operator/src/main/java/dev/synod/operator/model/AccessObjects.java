package dev.synod.operator.model;

import dev.synod.crd.Access;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.spec.AccessPolicy;
import dev.synod.spec.AccessRule;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the objects for {@code spec.access}: the rules for the members, and a token for each container. */
public final class AccessObjects {
    /** The field with the rules. */
    static final String RULES = "rules";

    private static final String AGENTS = "agents";
    /** Without this field, an operator of release 0.11.0 would open a port that has no rules. */
    private static final String FORMAT = "format";
    /** More than rules can name. */
    private static final int AGENTS_MAX = 2_000;

    private AccessObjects() {}

    /** The rules in the form that members read. */
    public static AccessPolicy policy(CoordinationClusterSpec spec) {
        Access access = spec.access();
        return new AccessPolicy(access.rules().stream()
                .map(rule -> new AccessRule(rule.clients(), rule.verbs(), rule.namespace(), rule.prefixes()))
                .toList(), access.mode() == Access.Mode.Audit, zookeeper(access));
    }

    private static AccessPolicy.@Nullable ZooKeeper zookeeper(Access access) {
        Access.ZooKeeper port = access.zookeeper();
        if (port == null) {
            return null;
        }
        return new AccessPolicy.ZooKeeper(port.rules().stream()
                .map(rule -> new AccessPolicy.PathRule(rule.clients(), rule.verbs(), rule.paths())).toList(),
                (port.mode() == null ? access.mode() : port.mode()) == Access.Mode.Audit);
    }

    /** The containers of the template that have all rights despite the rules, because of a mount. */
    public static List<String> administrators(CoordinationClusterSpec spec) {
        if (spec.template() == null || !policy(spec).exists()) {
            return List.of();
        }
        PodSpec pod = spec.template().spec();
        return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .filter(container -> container.getVolumeMounts().stream()
                        .anyMatch(mount -> SidecarContainer.TOKEN_VOLUME.equals(mount.getName())))
                .map(Container::getName).toList();
    }

    /**
     * Whether a rule allows every client everything. Members treat it like a cluster without rules, so it
     * gives a team nothing.
     */
    public static boolean opensAll(Access.Rule rule) {
        return rule.clients().contains("*") && rule.namespace().equals("*") && (rule.verbs().contains("*")
                || AccessRule.VERBS.stream().filter(it -> !it.equals("*")).allMatch(rule.verbs()::contains));
    }

    /** Names of the template's containers, including init containers; none without a template. */
    public static List<String> containers(CoordinationClusterSpec spec) {
        return spec.template() == null ? List.of() : containers(spec.template().spec()).toList();
    }

    /** Names of the containers in a pod except the sidecar, including init containers. */
    public static Stream<String> containers(PodSpec pod) {
        return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .map(Container::getName).filter(name -> !name.equals(SidecarContainer.NAME));
    }

    /** Names of agents in the rules. Invalid names are ignored. */
    public static List<String> agents(CoordinationClusterSpec spec) {
        return policy(spec).agents();
    }

    /** All names that agents have had since the cluster was created, as {@link #file} stored them. */
    public static List<String> agentsSince(@Nullable ConfigMap stored) {
        String names = stored == null || stored.getData() == null ? null : stored.getData().get(AGENTS);
        return names == null ? List.of() : names.lines().filter(name -> !name.isBlank()).toList();
    }

    /**
     * The rules for the members, which reload them after a change, and the names of agents. A name is kept
     * when no rule contains it any more, because agents may still use its certificate, which must not expire.
     */
    public static ConfigMap file(DesiredObjects desired, @Nullable ConfigMap stored) {
        List<String> agents = Stream.concat(agents(desired.spec()).stream(), agentsSince(stored).stream())
                .distinct().limit(AGENTS_MAX).toList();
        String rules = policy(desired.spec()).file();
        return new ConfigMapBuilder().withMetadata(desired.meta(desired.names().access()))
                .withData(Map.of(RULES, rules, AGENTS, String.join("\n", agents), FORMAT, "2"))
                .build();
    }

    /**
     * The token that each container presents to its sidecar.
     *
     * @param data the tokens by the container's name, encoded for a Secret
     */
    public static Secret tokens(DesiredObjects desired, Map<String, String> data) {
        return new SecretBuilder().withMetadata(desired.meta(desired.names().containerTokens()))
                .withType("Opaque").withData(data).build();
    }
}
