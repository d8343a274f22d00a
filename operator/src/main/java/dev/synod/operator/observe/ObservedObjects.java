package dev.synod.operator.observe;

import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.ObservedMember;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a cluster that a pass read from the API server, as far as steps depend on them.
 *
 * @param bootstrap the ConfigMap with the bootstrap record; null if there is none
 * @param voters their StatefulSet; null if there is none
 * @param observers their StatefulSet; null if there is none
 * @param pods the pods with the cluster's label
 * @param claims the claims with the cluster's label
 * @param recoveryJob the Job of a recovery or a restore; null if there is none
 * @param recoveryPods pods of such a Job, also of a deleted one
 * @param events the events of the object that {@link #unexplained} names
 * @param at when the objects were read
 * @param lostNodes the deleted nodes of local volumes, by the UID of the claim
 */
public record ObservedObjects(
        @Nullable ConfigMap bootstrap, @Nullable StatefulSet voters, @Nullable StatefulSet observers,
        List<Pod> pods, List<PersistentVolumeClaim> claims, @Nullable Job recoveryJob,
        List<Pod> recoveryPods, List<Event> events, Instant at, Map<String, Observed.LostNode> lostNodes) {
    public ObservedObjects {
        events = List.copyOf(events);
        lostNodes = new HashMap<>(lostNodes);
        pods = List.copyOf(pods);
        claims = List.copyOf(claims);
        recoveryPods = List.copyOf(recoveryPods);
    }

    /** Without events. */
    public ObservedObjects(@Nullable ConfigMap bootstrap, @Nullable StatefulSet voters,
            @Nullable StatefulSet observers, List<Pod> pods, List<PersistentVolumeClaim> claims,
            @Nullable Job recoveryJob, List<Pod> recoveryPods, Instant at) {
        this(bootstrap, voters, observers, pods, claims, recoveryJob, recoveryPods, List.of(), at, Map.of());
    }

    /** Returns the same with events. */
    public ObservedObjects with(List<Event> reported) {
        return new ObservedObjects(bootstrap, voters, observers, pods, claims, recoveryJob, recoveryPods,
                reported, at, lostNodes);
    }

    /** Returns the same with lost nodes. */
    public ObservedObjects withLost(Map<String, Observed.LostNode> nodes) {
        return new ObservedObjects(bootstrap, voters, observers, pods, claims, recoveryJob, recoveryPods,
                events, at, nodes);
    }

    /**
     * UID of an object whose events may explain why a pod does not work; empty if all pods work or conditions
     * explain it.
     */
    public Optional<String> unexplained(Names names) {
        return new PodProblems(names, this, new TreeMap<>()).unexplained();
    }

    /**
     * The bootstrap record of the cluster.
     *
     * @throws IllegalArgumentException if a user made it invalid
     */
    public Optional<BootstrapRecord> record() {
        return Optional.ofNullable(bootstrap).map(BootstrapRecord::of);
    }

    /** The StatefulSet; null when there is none. */
    public @Nullable StatefulSet set(PodSet set) {
        return set == PodSet.VOTERS ? voters : observers;
    }

    /** The number of pods that the StatefulSets ask for. */
    public int replicas() {
        return Stream.of(voters, observers).filter(Objects::nonNull)
                .mapToInt(set -> ObjectReader.replicas(set).count()).sum();
    }

    /** Whether there should be pods, but all are terminating or missing. */
    public boolean hasLostAllPods() {
        return replicas() > 0 && pods.stream().allMatch(Pod::isMarkedForDeletion);
    }

    /** Objects that the cluster should own. */
    public Stream<HasMetadata> owned() {
        return Stream.of(bootstrap, voters, observers, recoveryJob).filter(Objects::nonNull)
                .map(HasMetadata.class::cast);
    }

    /** The image of the sidecar in a pod; empty if the pod does not exist. */
    public Optional<String> sidecarImage(String name) {
        return pods.stream().filter(pod -> pod.getMetadata().getName().equals(name))
                .flatMap(pod -> Stream.concat(pod.getSpec().getInitContainers().stream(),
                        pod.getSpec().getContainers().stream()))
                .filter(container -> container.getName().equals(ObjectReader.SIDECAR))
                .map(Container::getImage).findFirst();
    }

    /** Addresses of the pods that have one, by place. */
    public SortedMap<Slot, String> hosts(Names names) {
        SortedMap<Slot, String> hosts = new TreeMap<>();
        for (Pod pod : pods) {
            Slot slot = names.slotOfPod(pod.getMetadata().getName());
            String address = pod.getStatus() == null ? null : pod.getStatus().getPodIP();
            if (slot != null && address != null && !address.isEmpty()) {
                hosts.put(slot, address);
            }
        }
        return hosts;
    }

    /** Combines the objects with the status of the members, if all members responded. */
    public Observed observed(Names names, SortedMap<Slot, ObservedMember> members,
            @Nullable Confirmed confirmed) {
        return observed(names, members, confirmed, new TreeMap<>());
    }

    /**
     * Combines the objects with the status of the members.
     *
     * @param silent why the other members did not respond
     */
    public Observed observed(Names names, SortedMap<Slot, ObservedMember> members,
            @Nullable Confirmed confirmed, SortedMap<Slot, String> silent) {
        return observed(names, members, confirmed, silent, new TreeMap<>());
    }

    /**
     * The same for members that may not reach each other.
     *
     * @param unlinked the problems of such members; a problem of the pod takes precedence
     */
    public Observed observed(Names names, SortedMap<Slot, ObservedMember> members,
            @Nullable Confirmed confirmed, SortedMap<Slot, String> silent, SortedMap<Slot, String> unlinked) {
        ObjectReader reader = new ObjectReader(names);
        PodProblems problems = new PodProblems(names, this, silent);
        SortedMap<Slot, String> texts = new TreeMap<>(unlinked);
        texts.putAll(problems.texts());
        Optional<BootstrapRecord> record = record();
        SortedMap<Slot, Observed.Claim> placed = reader.claims(claims, pods, at);
        placed.replaceAll((slot, claim) -> claim.with(lostNodes.get(claim.uid())));
        return new Observed(record.map(BootstrapRecord::latch).orElse(null),
                record.map(BootstrapRecord::image).orElse(null),
                record.map(BootstrapRecord::provisionedBytes).orElse(0L),
                voters == null ? null : ObjectReader.replicas(voters),
                observers == null ? null : ObjectReader.replicas(observers),
                reader.pods(pods, this::set), placed, members, confirmed,
                recoveryJob == null ? null : ObjectReader.recoveryJob(recoveryJob, recoveryPods),
                problems.attempts(), texts, at);
    }
}
