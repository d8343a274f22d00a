package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.kubernetes.model.annotation.LabelSelector;
import io.fabric8.kubernetes.model.annotation.StatusReplicas;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The observed state. If it is deleted, nothing is lost.
 *
 * @param observedGeneration generation of the spec to which this status applies
 * @param clusterId identity of the cluster; null before it is created
 * @param image desired image of the sidecar; null before the first pass
 * @param voters number of ready and of desired voters, such as 3/3
 * @param leader name of the leader's pod; null if none is known
 * @param epoch the epoch of the newest known configuration; null before the first one
 * @param observerReplicas number of observer pods
 * @param observerSelector label selector of the observers' pods, as text
 * @param state size of the replicated state; null before it is known
 * @param upgrade which data formats the members use, and whether the cluster can go back; null before it is
 *     known
 * @param conditions one of each type
 * @param members one for each pod
 * @param agentNamespace the Synod namespace behind agents; null before it is known
 * @param checkedAt when the operator last confirmed this status, RFC 3339; null before the first pass
 * @param backup null without backups in the spec
 * @param restoreResult null unless a restore has created this cluster
 * @param teams the namespaces that the members accept; null if there are none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CoordinationClusterStatus(
        @JsonPropertyDescription("""
                Generation of the spec to which this status applies. It is -1 until an operator has seen \
                the cluster.""") @Nullable Long observedGeneration,
        @JsonPropertyDescription("""
                UUID of the cluster. It is stored in its volumes, messages and \
                backups.""") @Nullable String clusterId,
        @JsonPropertyDescription("Desired image of the sidecar.") @Nullable String image,
        @JsonPropertyDescription("""
                Number of ready voters and desired voters, such as 3/3.""") @Nullable String voters,
        @JsonPropertyDescription("Pod of the leader, if a quorum confirmed it.") @Nullable String leader,
        @JsonPropertyDescription("""
                Number that increases with each change of the voters.""") @Nullable Integer epoch,
        @JsonPropertyDescription("""
                Number of existing observer pods.""") @StatusReplicas Integer observerReplicas,
        @JsonPropertyDescription("""
                Label selector of the observers' pods, for \
                autoscalers.""") @LabelSelector @Nullable String observerSelector,
        @JsonPropertyDescription("Size of the replicated state.") @Nullable State state,
        @JsonPropertyDescription("""
                Which data formats the members use, and whether the cluster can go back to its previous \
                release.""") @Nullable Upgrade upgrade,
        @JsonPropertyDescription("The conditions, which docs/operate/read-the-status.md describes.") @Size(
                max = 16) List<Condition> conditions,
        @JsonPropertyDescription("The pods of the members, and the state of the member in each pod.") @Size(
                max = 128) List<Member> members,
        @JsonPropertyDescription("""
                Synod namespace that applications behind agents get when they \
                start.""") @Nullable String agentNamespace,
        @JsonPropertyDescription("""
                Time at which the operator last wrote this status. It does so at least every ten minutes, so \
                a much older status is no longer maintained.""") @Nullable String checkedAt,
        @JsonPropertyDescription("The backups, if spec.backup is set.") @Nullable BackupStatus backup,
        @JsonPropertyDescription("""
                The backup from which spec.bootstrap.restore has created this cluster, or why it started \
                empty.""") @Nullable String restoreResult,
        @JsonPropertyDescription("""
                The namespaces of spec.agents.allow that the members accept.""") @Size(
                max = 256) @Nullable List<Team> teams) {
    /** The status of a cluster without teams. */
    public CoordinationClusterStatus(@Nullable Long observedGeneration, @Nullable String clusterId,
            @Nullable String image, @Nullable String voters, @Nullable String leader, @Nullable Integer epoch,
            @Nullable Integer observerReplicas, @Nullable String observerSelector, @Nullable State state,
            @Nullable Upgrade upgrade,
            @Nullable List<Condition> conditions, @Nullable List<Member> members,
            @Nullable String agentNamespace, @Nullable String checkedAt, @Nullable BackupStatus backup,
            @Nullable String restoreResult) {
        this(observedGeneration, clusterId, image, voters, leader, epoch, observerReplicas, observerSelector,
                state, upgrade, conditions, members, agentNamespace, checkedAt, backup, restoreResult, null);
    }

    public CoordinationClusterStatus(@Nullable Long observedGeneration, @Nullable String clusterId,
            @Nullable String image, @Nullable String voters, @Nullable String leader, @Nullable Integer epoch,
            @Nullable Integer observerReplicas, @Nullable String observerSelector, @Nullable State state,
            @Nullable Upgrade upgrade,
            @Nullable List<Condition> conditions, @Nullable List<Member> members,
            @Nullable String agentNamespace, @Nullable String checkedAt, @Nullable BackupStatus backup,
            @Nullable String restoreResult, @Nullable List<Team> teams) {
        this.observedGeneration = observedGeneration;
        this.clusterId = clusterId;
        this.image = image;
        this.voters = voters;
        this.leader = leader;
        this.epoch = epoch;
        this.observerReplicas = observerReplicas == null ? 0 : observerReplicas;
        this.observerSelector = observerSelector;
        this.state = state;
        this.upgrade = upgrade;
        this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
        this.members = members == null ? List.of() : List.copyOf(members);
        this.agentNamespace = agentNamespace;
        this.checkedAt = checkedAt;
        this.backup = backup;
        this.restoreResult = restoreResult;
        this.teams = teams == null || teams.isEmpty() ? null : List.copyOf(teams);
    }

    /** Returns the same with another time of the check. */
    public CoordinationClusterStatus withCheckedAt(String time) {
        return new CoordinationClusterStatus(observedGeneration, clusterId, image, voters, leader, epoch,
                observerReplicas, observerSelector, state, upgrade, conditions, members, agentNamespace,
                time, backup, restoreResult, teams);
    }

    /** The Synod namespaces of the teams that have their own, by their Kubernetes namespaces. */
    public Map<String, String> separateTeams() {
        Map<String, String> separate = new TreeMap<>();
        for (Team team : teams == null ? List.<Team>of() : teams) {
            if (team.synodNamespace() != null) {
                separate.put(team.namespace(), team.synodNamespace());
            }
        }
        return separate;
    }

    /**
     * A namespace whose agents the members accept.
     *
     * @param namespace a namespace of Kubernetes
     * @param synodNamespace its own Synod namespace; null if it has none
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Team(
            @JsonPropertyDescription("Namespace of Kubernetes.") @Required String namespace,
            @JsonPropertyDescription("""
                    Synod namespace of the team. If not set, it has none of its own, and the cluster has the \
                    condition NamesShared.""") @Nullable String synodNamespace) {}

    /**
     * The size of the replicated state, as quantities.
     *
     * @param size current maximum, as decided in the log; null before a quorum confirmed it
     * @param used how much of it is used; null before a quorum confirmed it
     * @param provisioned size of the state for which the members have memory; null before the cluster is
     *     created
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record State(
            @JsonPropertyDescription("""
                    Current maximum size. It changes to spec.sidecar.stateSize when all members run with \
                    that value.""") @Nullable String size,
            @JsonPropertyDescription("""
                    How much of the state is in use, accurate to an eighth of the size. Metrics have the \
                    exact value.""") @Nullable String used,
            @JsonPropertyDescription("""
                    Size of the state for which the members have memory. It is larger than \
                    spec.sidecar.stateSize while more is in use.""") @Nullable String provisioned) {}

    /**
     * Levels of the data formats that members share.
     *
     * @param level the level in use
     * @param supported the highest one that all members support
     * @param raisesAt when the operator raises the level automatically; null if it does not
     * @param message whether the cluster can go back to its previous release, and until when
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Upgrade(
            @JsonPropertyDescription("Level of the data formats in use. It is never lowered.") Integer level,
            @JsonPropertyDescription("""
                    Highest level that all members support. While it is above level, the cluster can go back \
                    to its previous release.""") Integer supported,
            @JsonPropertyDescription("""
                    Time at which the operator raises the level automatically.""") @Nullable String raisesAt,
            @JsonPropertyDescription("""
                    Whether the cluster can go back to its previous release, and until \
                    when.""") String message) {}

    /**
     * A condition, in the form of Kubernetes' own conditions.
     *
     * @param type such as Ready
     * @param status True, False or Unknown
     * @param reason one word of letters
     * @param message a human-readable explanation
     * @param lastTransitionTime when the status last changed, RFC 3339
     * @param observedGeneration generation of the spec
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Condition(
            @JsonPropertyDescription("""
                    Type of the condition, such as Ready.""") @Required @Size(min = 1, max = 64) String type,
            @JsonPropertyDescription("Status of the condition.") @Required Truth status,
            @JsonPropertyDescription("Reason of the status, as one word for programs.") @Required @Size(
                    max = 128) String reason,
            @JsonPropertyDescription("Explanation for people, and what to do.") @Required @Size(
                    max = 4096) String message,
            @JsonPropertyDescription("""
                    Time of the last change of the status.""") @Required String lastTransitionTime,
            @JsonPropertyDescription("""
                    Generation of the spec to which the condition \
                    applies.""") @Nullable Long observedGeneration) {
        /** Whether this condition has the type {@code wanted} and is True. */
        public boolean isTrue(String wanted) {
            return type.equals(wanted) && status == Truth.True;
        }
    }

    /** Status of a condition. The names are those in the API. */
    public enum Truth {
        /** The condition is met. */
        True,
        /** The condition is not met. */
        False,
        /** The operator does not know. */
        Unknown
    }

    /**
     * A pod, and the member in it.
     *
     * @param name the name of the pod
     * @param id UUID of the member; null while it has none
     * @param role the role of the member in the configuration
     * @param health the health of the member, as it reports it
     * @param version the version of the program; null if the member does not respond
     * @param message problem of the member; null if there is none
     * @param node the node of the pod; null if it has none
     * @param zone the zone of that node; null if it is not known
     * @param lostNode the deleted node that had its local volume; null if there is none
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Member(
            @JsonPropertyDescription("Name of the pod.") @Required String name,
            @JsonPropertyDescription("""
                    UUID of the member, which is stored on its volume.""") @Nullable String id,
            @JsonPropertyDescription("""
                    Role of the member in the configuration of the cluster.""") @Required Role role,
            @JsonPropertyDescription("Health of the member, as it reports it.") @Required Health health,
            @JsonPropertyDescription("Version of the sidecar.") @Nullable String version,
            @JsonPropertyDescription("""
                    Problem of the member or its pod, and what to do.""") @Nullable String message,
            @JsonPropertyDescription("Node of the pod.") @Nullable String node,
            @JsonPropertyDescription("Zone of that node, if the operator knows it.") @Nullable String zone,
            @JsonPropertyDescription("""
                    Node of the member's local volume, if it was deleted.""") @Nullable String lostNode) {
        /** Without a lost node. */
        public Member(String name, @Nullable String id, Role role, Health health, @Nullable String version,
                @Nullable String message, @Nullable String node, @Nullable String zone) {
            this(name, id, role, health, version, message, node, zone, null);
        }
    }

    /** Role of a member in the configuration. The names are those in the API. */
    public enum Role {
        /** It votes. */
        Voter,
        /** It learns decisions but does not vote. */
        Observer,
        /** The configuration does not contain it. */
        None
    }

    /** Health of a member. The names are those in the API. */
    public enum Health {
        /** It works and has caught up. */
        Healthy,
        /** It runs, but is not up to date or knows no leader. */
        Behind,
        /** Its volume is empty. */
        Empty,
        /** It found its volume damaged, and has to be replaced. */
        Faulty,
        /** It does not respond. */
        Unreachable
    }
}
