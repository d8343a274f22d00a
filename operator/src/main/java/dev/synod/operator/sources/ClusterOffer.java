package dev.synod.operator.sources;

import dev.synod.crd.Access;
import dev.synod.crd.Agents;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.Sidecar;
import dev.synod.operator.api.Key;
import dev.synod.operator.api.Summary;
import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.Names;
import dev.synod.spec.AccessRule;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster offers to agents.
 *
 * @param version its resource version
 * @param isSetUp whether it was created. Before that it has an image too, but a pod would wait for its Secret
 * @param image the desired image; null before the first status
 * @param agentNamespace the Synod namespace for agents; null until it is stored
 * @param versions the releases that members report, by the names of their pods
 * @param separateTeams the Synod namespaces of the teams that have their own, by their Kubernetes namespaces.
 *     Several teams may have the same one
 * @param granted by the clients of teams in the access rules, the Synod namespaces that rules name for them
 */
public record ClusterOffer(Names names, String uid, String version, int voters, Sidecar.Ports ports,
        Agents allowed, boolean isSetUp, @Nullable String image, @Nullable String agentNamespace,
        Map<String, String> versions,
        Map<String, String> separateTeams, Map<String, Set<String>> granted) implements Summary {
    private static final String ALL = "*";

    /** The summary of a cluster. */
    public static ClusterOffer of(CoordinationCluster cluster) {
        CoordinationClusterSpec spec = cluster.getSpec();
        CoordinationClusterStatus status = cluster.getStatus();
        Map<String, String> versions = new HashMap<>();
        for (var member : status == null ? List.<CoordinationClusterStatus.Member>of() : status.members()) {
            if (member.version() != null) {
                versions.put(member.name(), member.version());
            }
        }
        return new ClusterOffer(Names.of(cluster), Objects.toString(cluster.getMetadata().getUid(), ""),
                Objects.toString(cluster.getMetadata().getResourceVersion(), ""), spec.voters().replicas(),
                spec.sidecar().ports(), spec.agents(), status != null && status.clusterId() != null,
                status == null ? null : status.image(), status == null ? null : status.agentNamespace(),
                Map.copyOf(versions), status == null ? Map.of() : Map.copyOf(status.separateTeams()),
                granted(spec));
    }

    private static Map<String, Set<String>> granted(CoordinationClusterSpec spec) {
        Set<String> ofTeams = new HashSet<>(List.of(ALL));
        spec.agents().allow().forEach(entry -> ofTeams.add(AccessRule.AGENT + entry.agent()));
        Map<String, Set<String>> granted = new HashMap<>();
        for (Access.Rule rule : spec.access().rules()) {
            boolean opensAll = AccessObjects.opensAll(rule);
            rule.clients().stream().filter(ofTeams::contains).filter(it -> !opensAll || !it.equals(ALL))
                    .forEach(client -> granted.computeIfAbsent(client, _ -> new HashSet<>())
                            .add(rule.namespace()));
        }
        return granted;
    }

    /** Whether a rule gives a team something in a Synod namespace. */
    public boolean grants(Agents.Allowed entry, String synodNamespace) {
        Set<String> named = grantedTo(entry);
        return named.contains(synodNamespace) || named.contains(ALL);
    }

    /** The Synod namespaces in the rules for a team, with {@code *} for all. */
    public Set<String> grantedTo(Agents.Allowed entry) {
        Set<String> named = new HashSet<>(granted.getOrDefault(ALL, Set.of()));
        named.addAll(granted.getOrDefault(AccessRule.AGENT + entry.agent(), Set.of()));
        return named;
    }

    /** The own Synod namespace of the team in a Kubernetes namespace; null if it has none, or is no team. */
    public @Nullable String synodNamespaceOf(String namespace) {
        return separateTeams.get(namespace);
    }

    /** The key of the cluster with these names. */
    public static Key key(Names names) {
        return new Key(names.namespace(), names.cluster());
    }

    /** Whether both versions give an allowed binding the same agent. Most changes of a status keep it. */
    public boolean servesLike(ClusterOffer other) {
        return uid.equals(other.uid) && ports.equals(other.ports) && Objects.equals(image, other.image)
                && Objects.equals(agentNamespace, other.agentNamespace)
                && Objects.equals(allowed.podWait(), other.allowed.podWait());
    }

    @Override
    public int bytes() {
        return 1_000 + 150 * (allowed.allow().size() + versions.size() + separateTeams.size()
                + granted.values().stream().mapToInt(Set::size).sum());
    }

    @Override
    public boolean isInUse() {
        return isSetUp;
    }
}
