package dev.synod.operator.observe;

import dev.synod.operator.model.AppImages;
import dev.synod.operator.model.BackupJobs;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.PodHash;
import dev.synod.operator.model.RecoveryPod;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what the plan needs to know about a cluster's objects. Objects of others are ignored. */
public final class ObjectReader {
    static final String SIDECAR = "synod";
    /** Reasons of a waiting container that is about to start. Any other reason is a failure. */
    static final Set<String> STARTING = Set.of("ContainerCreating", "PodInitializing");
    private static final UUID NOBODY = new UUID(0, 0);
    /**
     * If a file system can grow while its pod runs, it has grown after this time, because the kubelet checks
     * each pod at least every 90 s. Until then its condition looks like that of a file system that grows only
     * when a pod mounts it.
     */
    private static final Duration ONLINE_RESIZE_MAX = Duration.ofMinutes(2);

    private final Names names;

    /** Creates a reader for one cluster. */
    public ObjectReader(Names names) {
        this.names = names;
    }

    /** A set of pods. */
    public static Observed.Replicas replicas(StatefulSet set) {
        long bytes = set.getSpec().getVolumeClaimTemplates().stream()
                .mapToLong(ObjectReader::requested).max().orElse(0);
        Integer replicas = set.getSpec().getReplicas();
        return new Observed.Replicas(replicas == null ? 1 : replicas, bytes);
    }

    /** Pods by place. All containers except the sidecar are treated as the application's. */
    public SortedMap<Slot, Observed.Pod> pods(Collection<Pod> pods) {
        return pods(pods, set -> null);
    }

    /**
     * Pods by place. Containers that others add to pods, such as the proxy of a service mesh, are not treated
     * as the application's.
     *
     * @param template the template of the pods of a set; null if there is none, and then all containers count
     */
    public SortedMap<Slot, Observed.Pod> pods(Collection<Pod> pods,
            Function<PodSet, @Nullable StatefulSet> template) {
        SortedMap<Slot, Observed.Pod> result = new TreeMap<>();
        for (Pod pod : pods) {
            Slot slot = names.slotOfPod(pod.getMetadata().getName());
            if (slot != null) {
                result.put(slot, pod(pod, application(pod, template.apply(slot.set()))));
            }
        }
        return result;
    }

    private static List<Container> application(Pod pod, @Nullable StatefulSet set) {
        Set<String> ours =
                (set == null ? pod.getSpec() : set.getSpec().getTemplate().getSpec()).getContainers()
                        .stream().map(Container::getName).collect(Collectors.toSet());
        return pod.getSpec().getContainers().stream().filter(
                container -> !container.getName().equals(SIDECAR) && ours.contains(container.getName()))
                .toList();
    }

    private static Observed.Pod pod(Pod pod, List<Container> containers) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        PodStatus status = pod.getStatus() == null ? new PodStatus() : pod.getStatus();
        Optional<ContainerStatus> member = Stream.concat(status.getInitContainerStatuses().stream(),
                status.getContainerStatuses().stream())
                .filter(container -> container.getName().equals(SIDECAR)).findAny();
        Observed.SidecarState sidecar =
                member.map(ObjectReader::sidecar).orElse(Observed.SidecarState.NOT_YET);
        Instant started = member.map(ContainerStatus::getState).map(ContainerState::getRunning)
                .flatMap(running -> time(running.getStartedAt())).orElse(null);
        List<String> application = containers.stream().map(Container::getName).toList();
        Map<String, String> replaced = ReplacedContainers.of(pod);
        List<String> runningNames = status.getContainerStatuses().stream()
                .filter(container -> runs(container)
                        && !isOneOf(replaced, container))
                .map(ContainerStatus::getName).toList();
        return new Observed.Pod(pod.getMetadata().getUid(),
                annotations == null ? "" : annotations.getOrDefault(PodHash.ANNOTATION, ""),
                AppImages.askedOf(pod, containers), sidecar, runningNames.containsAll(application),
                pod.getMetadata().getDeletionTimestamp() != null, started);
    }

    private static Observed.SidecarState sidecar(ContainerStatus container) {
        ContainerState now = container.getState() == null ? new ContainerState() : container.getState();
        ContainerState last = container.getLastState();
        if (now.getRunning() != null) {
            return Observed.SidecarState.RUNNING;
        }
        boolean ran = now.getTerminated() != null || last != null && last.getTerminated() != null
                || container.getRestartCount() != null && container.getRestartCount() > 0;
        if (!ran) {
            return Observed.SidecarState.NOT_YET;
        }
        ContainerStateTerminated end = PodProblems.end(container);
        if (end != null && Objects.equals(end.getExitCode(), ContainerEnd.TOO_OLD)) {
            return Observed.SidecarState.TOO_OLD;
        }
        String waits = now.getWaiting() == null ? null : now.getWaiting().getReason();
        return waits == null || STARTING.contains(waits)
                ? Observed.SidecarState.ENDED
                : Observed.SidecarState.FAILING;
    }

    private static boolean isOneOf(Map<String, String> replaced, ContainerStatus container) {
        String id = replaced.get(container.getName());
        return id != null && id.equals(container.getContainerID());
    }

    private static boolean runs(ContainerStatus container) {
        return container.getState() != null && container.getState().getRunning() != null;
    }

    /**
     * Claims by place. A pod that started after its file system began to wait for a restart does not have to
     * restart again.
     *
     * @param at when the claims were read
     */
    public SortedMap<Slot, Observed.Claim> claims(Collection<PersistentVolumeClaim> claims,
            Collection<Pod> pods, Instant at) {
        SortedMap<Slot, String> started = new TreeMap<>();
        for (Pod pod : pods) {
            Slot slot = names.slotOfPod(pod.getMetadata().getName());
            if (slot != null) {
                started.put(slot, String.valueOf(pod.getMetadata().getCreationTimestamp()));
            }
        }
        SortedMap<Slot, Observed.Claim> result = new TreeMap<>();
        for (PersistentVolumeClaim claim : claims) {
            Slot slot = names.slotOfClaim(claim.getMetadata().getName());
            if (slot != null) {
                result.put(slot, new Observed.Claim(claim.getMetadata().getUid(), requested(claim),
                        waitsForRestart(claim, started.get(slot), at),
                        claim.getMetadata().getDeletionTimestamp() != null));
            }
        }
        return result;
    }

    /** The Job of a recovery or a restore. */
    public static Observed.RecoveryJob recoveryJob(Job job, List<Pod> pods) {
        Map<String, String> annotations =
                Objects.requireNonNullElse(job.getMetadata().getAnnotations(), Map.of());
        String cluster = annotations.get(RecoveryPod.CLUSTER);
        JobRun run = JobRun.of(job, pods);
        return new Observed.RecoveryJob(job.getMetadata().getUid(),
                cluster == null ? NOBODY : UUID.fromString(cluster), run.state(),
                job.getMetadata().getDeletionTimestamp() != null,
                Long.parseLong(annotations.getOrDefault(BackupJobs.GENERATION, "0")), run.message(),
                run.restored());
    }

    private static long requested(PersistentVolumeClaim claim) {
        Quantity size = claim.getSpec().getResources().getRequests().get("storage");
        return size == null ? 0 : DesiredReader.bytes(size);
    }

    private static boolean waitsForRestart(PersistentVolumeClaim claim, @Nullable String podMade,
            Instant at) {
        return claim.getStatus() != null && claim.getStatus().getConditions().stream().anyMatch(
                condition -> condition.getType().equals("FileSystemResizePending")
                        && condition.getStatus().equals("True")
                        && waitsSince(podMade, condition.getLastTransitionTime(), at));
    }

    /**
     * A pod created in the same second may be older than the condition. An unnecessary restart is better than
     * a missing one.
     */
    private static boolean waitsSince(@Nullable String podMade, @Nullable String condition, Instant at) {
        if (podMade == null || condition == null) {
            return podMade != null; // without a pod there is nothing to restart
        }
        Instant made = time(podMade).orElse(Instant.MAX);
        return time(condition)
                .filter(since -> !made.isAfter(since) && !at.isBefore(since.plus(ONLINE_RESIZE_MAX)))
                .isPresent();
    }

    /** A time in the format of Kubernetes; empty if there is none or it is invalid. */
    public static Optional<Instant> time(@Nullable String text) {
        try {
            return text == null ? Optional.empty() : Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
