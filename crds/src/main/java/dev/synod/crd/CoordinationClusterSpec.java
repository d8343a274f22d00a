package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * The desired state. Missing fields get their default here as in the CRD, so that objects stored before a
 * field existed are read alike.
 *
 * @param voters members that vote
 * @param observers members that only learn decisions
 * @param image the image of the sidecar; null if the operator chooses it
 * @param storage volumes of the members
 * @param template the application beside the members; null for a cluster without one
 * @param sidecar the member's container
 * @param tls source of the certificates
 * @param tuning the timing of members
 * @param scheduling where pods may run
 * @param upgrade when the members start to use new data formats. The definition has no default for it,
 *     because the operator of the first release refuses a cluster with a field that it does not know
 * @param access access rules for clients; without a default for the same reason
 * @param bootstrap how a new cluster starts; without a default for the same reason
 * @param pods settings for all pods; without a default for the same reason
 * @param agents agents in other namespaces; without a default for the same reason
 * @param hibernate whether all pods are stopped; without a default for the same reason
 * @param backup scheduled backups; null for none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "!has(self.access) || !self.access.rules.exists(r, r.clients.exists(c, " + Access.NO_CONTAINER
                + "))",
        fieldPath = ".access.rules", reason = "FieldValueInvalid",
        message = "spec.access.rules must name containers and initContainers of spec.template",
        messageExpression = "'given: a container that is not there'")
@ValidationRule(
        value = """
                !has(self.access) || !has(self.access.zookeeper) \
                || !self.access.zookeeper.rules.exists(r, r.clients.exists(c,\s""" + Access.NO_CONTAINER
                + "))",
        fieldPath = ".access.zookeeper.rules", reason = "FieldValueInvalid",
        message = "spec.access.zookeeper.rules must name containers and initContainers of spec.template",
        messageExpression = "'given: a container that is not there'")
@ValidationRule(
        value = """
                !has(self.access) || size(self.access.rules) == 0 || !has(self.template) \
                || !has(self.template.spec.volumes) \
                || self.template.spec.volumes.all(v, !v.name.startsWith('synod-'))""",
        fieldPath = ".access.rules", reason = "FieldValueInvalid",
        message = """
                spec.access.rules must be empty while spec.template has a volume that begins with synod-, \
                which is reserved for the volumes of tokens: choose another name for the volume""",
        messageExpression = "'given: such a volume'")
@ValidationRule(
        value = """
                !has(self.access) || !has(self.access.zookeeper) || !has(self.template) \
                || !has(self.template.spec.volumes) \
                || self.template.spec.volumes.all(v, !v.name.startsWith('synod-'))""",
        fieldPath = ".access.zookeeper", reason = "FieldValueInvalid",
        message = """
                spec.access.zookeeper must not be set while spec.template has a volume that begins with \
                synod-, which is reserved for the volumes of tokens: choose another name for the volume""",
        messageExpression = "'given: such a volume'")
@ValidationRule(
        value = "!has(self.agents) || size(self.agents.allow) == 0 || self.tls.provider != 'Secret'",
        fieldPath = ".agents.allow", reason = "FieldValueInvalid",
        message = """
                spec.agents.allow must be empty while you provide the certificates, because the operator \
                then cannot issue those of bindings""",
        messageExpression = "'given: spec.tls.provider Secret'")
@ValidationRule(
        value = """
                !has(self.bootstrap) || !has(self.bootstrap.restore) || has(self.backup) \
                || has(self.bootstrap.restore.source)""",
        fieldPath = ".backup", reason = "FieldValueRequired",
        message = "spec.backup must be set with spec.bootstrap.restore, unless that has a source",
        messageExpression = "'given: no spec.backup'")
public record CoordinationClusterSpec(
        @JsonPropertyDescription("""
                The members that vote. A majority of them must be available.""") @Default("{}") Voters voters,
        @JsonPropertyDescription("""
                Members without a vote, which have a copy of all data and serve reads, watches and sessions. \
                The scale subresource changes their number.""") @Default("{}") Observers observers,
        @JsonPropertyDescription("""
                Image of the sidecar. If not set, the cluster uses the image of the operator's release at \
                the time when the cluster is created, and keeps it when the operator is upgraded. When all \
                members run an image that is set here, the operator records it, and the members keep it if \
                you remove the field. If you remove the field earlier, they return to the recorded \
                image.""") @Size(
                min = 1, max = 512) @Nullable String image,
        @JsonPropertyDescription("The volume of each member.") @Default("{}") Storage storage,
        @JsonPropertyDescription("""
                Pod template of the application. Its containers run in the pods of voters and observers, \
                beside the sidecar. If not set, the pods contain only members, and applications connect \
                through agents. For labels and annotations without an application, use \
                pods.""") @Nullable PodTemplate template,
        @JsonPropertyDescription("The sidecar's container in each pod.") @Default("{}") Sidecar sidecar,
        @JsonPropertyDescription("""
                Source of the certificates of members, agents and the operator.""") @Default("{}") Tls tls,
        @JsonPropertyDescription("""
                Timing of the members. The defaults are suitable for \
                one region.""") @Default("{}") Tuning tuning,
        @JsonPropertyDescription("""
                Where the pods may run. By default, they prefer different nodes and zones. Values set here \
                or in template replace this default.""") @Default("{}") Scheduling scheduling,
        @JsonPropertyDescription("""
                When the members start to use the data formats of a new release. After that, the cluster \
                cannot go back to the previous release.""") Upgrade upgrade,
        @JsonPropertyDescription("""
                Access rules for clients. If not set, every client may do everything.""") Access access,
        @JsonPropertyDescription("""
                How a new cluster starts. A change has no effect on a cluster that \
                runs.""") Bootstrap bootstrap,
        @JsonPropertyDescription("""
                Labels, annotations, ServiceAccount and pull Secrets for the pods of all members, with or \
                without an application. Values set here replace those in template.""") Pods pods,
        @JsonPropertyDescription("""
                Agents, also those in other namespaces. If not set, only pods in the namespace of the \
                cluster can use it.""") Agents agents,
        @JsonPropertyDescription("""
                If true, all pods are stopped, also those of the application in template. The volumes are \
                kept, and certificates are still renewed. A change of the voters is completed \
                first.""") @JsonInclude(JsonInclude.Include.NON_DEFAULT) Boolean hibernate,
        @JsonPropertyDescription("""
                Scheduled backups to a bucket or a claim, from which bootstrap.restore also reads. If not \
                set, the operator takes no backups.""") @Nullable Backup backup) {
    /** The defaults for an empty spec. */
    public static final CoordinationClusterSpec DEFAULT =
            new CoordinationClusterSpec(null, null, null, null, null, null, null, null, null, null, null,
                    null, null, null, null, null);

    /** Replaces null, which Jackson passes for missing fields, by the defaults. */
    @SuppressWarnings("NullAway") // Jackson passes null
    public CoordinationClusterSpec(@Nullable Voters voters, @Nullable Observers observers,
            @Nullable String image,
            @Nullable Storage storage, @Nullable PodTemplate template, @Nullable Sidecar sidecar,
            @Nullable Tls tls, @Nullable Tuning tuning, @Nullable Scheduling scheduling,
            @Nullable Upgrade upgrade, @Nullable Access access, @Nullable Bootstrap bootstrap,
            @Nullable Pods pods, @Nullable Agents agents, @Nullable Boolean hibernate,
            @Nullable Backup backup) {
        this.voters = voters == null ? new Voters(null) : voters;
        this.observers = observers == null ? new Observers(null) : observers;
        this.image = image;
        this.storage = storage == null ? Storage.DEFAULT : storage;
        this.template = template;
        this.sidecar = sidecar == null ? Sidecar.DEFAULT : sidecar;
        this.tls = tls == null ? new Tls(null, null) : tls;
        this.tuning = tuning == null ? Tuning.DEFAULT : tuning;
        this.scheduling = scheduling == null ? Scheduling.DEFAULT : scheduling;
        this.upgrade = upgrade == null ? Upgrade.DEFAULT : upgrade;
        this.access = access == null ? Access.DEFAULT : access;
        this.bootstrap = bootstrap == null ? Bootstrap.DEFAULT : bootstrap;
        this.pods = pods == null ? Pods.DEFAULT : pods;
        this.agents = agents == null ? Agents.DEFAULT : agents;
        this.hibernate = hibernate != null && hibernate;
        this.backup = backup;
    }
}
