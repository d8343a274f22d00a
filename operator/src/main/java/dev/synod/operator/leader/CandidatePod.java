package dev.synod.operator.leader;

import dev.synod.operator.api.Summary;
import dev.synod.operator.observe.PodLife;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.LeaderInjection;
import dev.synod.spec.inject.PodFilesVolume;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What the operator remembers of a pod.
 *
 * @param version its resource version
 * @param address empty if it cannot be asked: it has not started, has ended, or has no agent
 * @param port the probe port of its agent
 * @param labelled whether it has the leader's label
 * @param cost its deletion cost; empty if it has none
 * @param ready whether it is ready, and has not been marked as one that has left its workload
 */
record CandidatePod(Group group, String name, String uid, String version, String address, int port,
        boolean labelled, String cost, boolean ready, boolean terminating, Set<Feature> features)
        implements Summary {
    /** A ReplicaSet deletes the pods with the lowest value first. */
    static final String COST = "controller.kubernetes.io/pod-deletion-cost";
    /** An unusual value, so that the operator recognizes its own, and leaves those of users alone. */
    static final String COST_OF_LEADER = "1007405";

    /** What its agent has. */
    enum Feature {
        GATE, ROUTE,
        /** It sees the annotation that asks for a handover. */
        HANDOVER,
        /** It was notified that its pod has left the workload. */
        LEFT_WORKLOAD
    }

    /**
     * The pods of which one gets the label. They are in one namespace, so that the answers of a tenant change
     * only its own labels.
     *
     * @param source the binding or cluster
     * @param synodNamespace empty for that of the source
     */
    record Group(String namespace, String source, String synodNamespace, String election) {}

    static CandidatePod of(Pod pod) {
        ObjectMeta meta = pod.getMetadata();
        Map<String, String> labels = meta.getLabels();
        Map<String, String> annotations = meta.getAnnotations();
        PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
        int port = pod.getSpec().getInitContainers().stream().flatMap(it -> it.getPorts().stream())
                .filter(it -> AgentPod.PROBES_PORT.equals(it.getName()))
                .mapToInt(ContainerPort::getContainerPort).findFirst().orElse(0);
        // The address of a pod that has ended, or that uses the network of its node, belongs to others.
        boolean hasAgent = port > 0 && !Boolean.TRUE.equals(pod.getSpec().getHostNetwork())
                && !PodLife.isOver(pod);
        Set<Feature> features = features(pod);
        return new CandidatePod(
                new Group(meta.getNamespace(), labels.getOrDefault(AgentPod.AGENT_OF, ""),
                        shortened(annotations.getOrDefault(LeaderInjection.NAMESPACE, namespaceOfAgent(pod))),
                        shortened(annotations.getOrDefault(LeaderInjection.ELECTION, ""))),
                meta.getName(), meta.getUid(), meta.getResourceVersion(),
                hasAgent ? Objects.requireNonNullElse(status.getPodIP(), "") : "", port,
                "true".equals(labels.get(LeaderInjection.LEADER)),
                shortened(annotations.getOrDefault(COST, "")),
                PodLife.isReady(pod) && !features.contains(Feature.LEFT_WORKLOAD), pod.isMarkedForDeletion(),
                features);
    }

    private static Set<Feature> features(Pod pod) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        if (pod.getMetadata().getAnnotations().containsKey(LeaderInjection.PORT)) {
            features.add(Feature.GATE);
        }
        if ("true".equals(pod.getMetadata().getAnnotations().get(LeaderInjection.ROUTE))) {
            features.add(Feature.ROUTE);
        }
        if (features.contains(Feature.GATE)
                && pod.getSpec().getVolumes().stream()
                        .anyMatch(it -> PodFilesVolume.NAME.equals(it.getName()))) {
            features.add(Feature.HANDOVER);
        }
        if (PodFilesVolume.LEFT_WORKLOAD
                .equals(pod.getMetadata().getAnnotations().get(PodFilesVolume.NOT_READY))) {
            features.add(Feature.LEFT_WORKLOAD);
        }
        return features;
    }

    /** It includes the questions to the pod, and their connection. */
    @Override
    public int bytes() {
        return 2_000 + name.length() + cost.length() + group.election().length()
                + group.synodNamespace().length();
    }

    /** Without the pod that has the label, a second one could get it. */
    @Override
    public boolean isInUse() {
        return labelled;
    }

    /** Whether it lacks {@link AgentPod#AGENT_OF}, so that the other pods of its election are unknown. */
    boolean isCopy() {
        return group.source().isEmpty();
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Not empty after {@code synodctl inject --synod-namespace}, which gives the pod another election. */
    private static String namespaceOfAgent(Pod pod) {
        return pod.getSpec().getInitContainers().stream()
                .filter(it -> it.getPorts().stream()
                        .anyMatch(port -> AgentPod.PROBES_PORT.equals(port.getName())))
                .flatMap(it -> it.getEnv().stream()).filter(it -> "SYNOD_NAMESPACE".equals(it.getName()))
                .map(EnvVar::getValue).filter(Objects::nonNull).findFirst().orElse("");
    }

    /** Admission checks only new pods, and an annotation may have 256 KiB. */
    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), 256));
    }

    /** The pod with only the fields that identify it in a patch or an event. */
    Pod reference() {
        return new PodBuilder().withNewMetadata().withNamespace(group.namespace()).withName(name)
                .withUid(uid).withResourceVersion(version).endMetadata().build();
    }
}
