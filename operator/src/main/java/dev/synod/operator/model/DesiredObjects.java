package dev.synod.operator.model;

import dev.synod.crd.Agents;
import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.Labels;
import dev.synod.operator.plan.Mebibytes;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The common input of all builders, with a method for each object that they build.
 *
 * @param names the names of all objects
 * @param owner the cluster's object, with which all others are deleted
 * @param spec the desired state
 * @param image the image of the sidecar, as recorded for the cluster
 * @param restart value of the annotation that requests a restart; empty if there is none
 * @param noted size in bytes of the state for which members need memory, as recorded for the cluster; empty
 *     before the cluster is created, and then the spec counts
 * @param settings the settings of the operator
 * @param teams the namespaces that get certificates and that the members accept
 * @param keepsPortOpen whether the stored rules stay, because of an {@link UpgradeHold}
 */
public record DesiredObjects(
        Names names, OwnerReference owner, CoordinationClusterSpec spec, String image, String restart,
        OptionalLong noted, OperatorSettings settings, Teams teams, boolean keepsPortOpen) {
    /** The label with the name of the cluster that Argo CD may also use for the name of an application. */
    static final String INSTANCE = "app.kubernetes.io/instance";

    /**
     * Creates the input for a cluster.
     *
     * @param pinnedImage the recorded image of the cluster; empty before it is created
     */
    public static DesiredObjects of(CoordinationCluster cluster, Optional<String> pinnedImage,
            OperatorSettings settings) {
        ObjectMeta meta = cluster.getMetadata();
        OwnerReference owner = new OwnerReferenceBuilder().withApiVersion(cluster.getApiVersion())
                .withKind(cluster.getKind()).withName(meta.getName()).withUid(meta.getUid())
                .withController(true)
                .withBlockOwnerDeletion(true).build();
        String asked = cluster.getSpec().image();
        Map<String, String> annotations = meta.getAnnotations();
        String restart = annotations == null
                ? ""
                : annotations.getOrDefault(Annotations.RESTART, "");
        return new DesiredObjects(Names.of(cluster), owner, cluster.getSpec(),
                asked == null ? pinnedImage.orElse(settings.sidecarImage()) : asked, restart,
                OptionalLong.empty(), settings, Teams.of(cluster.getSpec().agents().allow()), false);
    }

    /** Returns the same with memory for a state of this size, whatever the spec contains. */
    public DesiredObjects provisionedFor(OptionalLong stateBytes) {
        return new DesiredObjects(names, owner, spec, image, restart, stateBytes, settings, teams,
                keepsPortOpen);
    }

    /** Returns the same with another image of the sidecar than in the spec. */
    public DesiredObjects keeping(String other) {
        return new DesiredObjects(names, owner, spec, other, restart, noted, settings, teams, keepsPortOpen);
    }

    /** Returns the same with other namespaces than in {@code spec.agents.allow}. */
    public DesiredObjects allowing(Teams other) {
        return new DesiredObjects(names, owner, spec, image, restart, noted, settings, other, keepsPortOpen);
    }

    /** Returns the same with the stored rules, or with those of the spec. */
    public DesiredObjects keepingPortOpen(boolean isOpen) {
        return new DesiredObjects(names, owner, spec, image, restart, noted, settings, teams, isOpen);
    }

    /** The teams that the members accept. */
    public Agents agents() {
        return teams.accepted();
    }

    /** Returns the same without the priority class of the operator. */
    public DesiredObjects withoutDefaultPriority() {
        return new DesiredObjects(names, owner, spec, image, restart, noted, settings.withPriorityClass(""),
                teams, keepsPortOpen);
    }

    /** Whether members get that class. An application in their pods must not outrank others by it. */
    public boolean hasDefaultPriority() {
        return !settings.priorityClass().isEmpty() && spec.template() == null
                && spec.scheduling().priorityClassName() == null;
    }

    /** Size of the state in the spec, rounded up to whole mebibytes. */
    public long askedStateBytes() {
        Quantity asked = Quantity.parse(spec.sidecar().stateSize());
        return Mebibytes.roundedUp(Quantity.getAmountInBytes(asked).longValue());
    }

    /**
     * Size of the state in the members' settings: that of the spec, but at most the size for which they have
     * memory.
     */
    long stateBytes() {
        return Math.min(askedStateBytes(), provisionedBytes());
    }

    /** Size of the state for which members have memory. */
    public long provisionedBytes() {
        return noted.orElseGet(this::askedStateBytes);
    }

    /** Selects all pods of the cluster. This never changes. */
    public Map<String, String> selector() {
        return new TreeMap<>(Map.of(Labels.CLUSTER, names.cluster()));
    }

    /**
     * Selects the pods of a set by its constant name, and never by the current leader (cloudnative-pg#10103).
     */
    public Map<String, String> selector(PodSet set) {
        Map<String, String> labels = selector();
        labels.put(Labels.SET, set == PodSet.VOTERS ? "voter" : "observer");
        return labels;
    }

    /** Labels of all objects. */
    Map<String, String> labels() {
        Map<String, String> labels = selector();
        labels.put("app.kubernetes.io/name", "synod");
        labels.put(INSTANCE, names.cluster());
        labels.put("app.kubernetes.io/part-of", names.cluster());
        labels.put("app.kubernetes.io/component", "coordination");
        labels.put("app.kubernetes.io/managed-by", "synod-operator");
        return labels;
    }

    ObjectMeta meta(String name) {
        return new ObjectMetaBuilder().withName(name).withNamespace(names.namespace()).withLabels(labels())
                .withOwnerReferences(owner).build();
    }

    /** The headless Service of all members. */
    public Service peers() {
        return PeerService.of(this);
    }

    /**
     * Allows the eviction of only one voter at a time; empty for a single voter, which could otherwise never
     * be evicted.
     *
     * @param pods number of existing voters, because surplus voters may still vote
     */
    public Optional<PodDisruptionBudget> disruptionBudget(int pods) {
        return Math.max(spec.voters().replicas(), pods) == 1
                ? Optional.empty()
                : Optional.of(VoterBudget.of(this));
    }

    /** Restricts connections to the members. */
    public NetworkPolicy networkPolicy() {
        return MemberNetworkPolicy.of(this);
    }

    /**
     * The StatefulSet of a set of pods.
     *
     * @param replicas as decided by the plan, never directly from the spec
     * @param claimSize the size in its claim template, which cannot be changed after its creation
     */
    public StatefulSet set(PodSet set, int replicas, String claimSize) {
        return MemberSet.of(this, set, replicas, claimSize);
    }

    /**
     * A pod as the set of voters would create it, for a dry run. Its name is constant, because a refusal
     * repeats it, and a text that changes would look like a new problem.
     */
    public Pod samplePod() {
        var template = set(PodSet.VOTERS, 1, spec.storage().size()).getSpec().getTemplate();
        return new PodBuilder().withNewMetadataLike(template.getMetadata()).withNamespace(names.namespace())
                .withName(names.dryRun()).endMetadata().withNewSpecLike(template.getSpec())
                .addToVolumes(JobPod.claim(Names.VOLUME, names.claim(Slot.voter(0)))).endSpec().build();
    }

    /**
     * Hash of the desired pods of a set, without the application's images. A pod with another hash is
     * recreated.
     */
    public String podHash(PodSet set) {
        return PodHash.of(MemberPod.of(this, set));
    }

    /** Images of the application's containers, as one text. If only they differ, the pod is patched. */
    public String appImages() {
        return AppImages.text(MemberPod.of(this, PodSet.VOTERS).getSpec().getContainers());
    }
}
