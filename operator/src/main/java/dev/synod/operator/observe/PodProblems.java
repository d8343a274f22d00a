package dev.synod.operator.observe;

import dev.synod.operator.model.Names;
import dev.synod.operator.model.Spreading;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why pods of a cluster do not work. The reasons are in the conditions of pods and claims and in
 * the states of containers. Some are only in events: a pod that cannot be created, or a volume that cannot be
 * provided, attached or mounted.
 */
final class PodProblems {
    /** A starting pod passes through these states, so they are reported only if they last longer. */
    private static final Duration STARTS = Duration.ofSeconds(5);
    /** After this time, a container that ends repeatedly has ended again. */
    private static final Duration ENDS_AGAIN = Duration.ofMinutes(10);
    /** The time in which the node removes a pod, after the pod's own time to end. */
    private static final Duration REMOVED = Duration.ofSeconds(30);
    private static final int DETAIL_MAX = 500;
    private static final Set<String> IMAGE = Set.of("ErrImagePull", "ImagePullBackOff", "InvalidImageName",
            "ErrImageNeverPull", "ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed");
    /** Messages of the scheduler about claims. A claim that waits for its first pod is always pending. */
    private static final Pattern OF_CLAIMS =
            Pattern.compile("(?i)persistent ?volume|binding volumes|storageclass");
    /** Messages, before Kubernetes 1.34 and since, about a volume that only other nodes can use. */
    private static final Pattern OF_PLACES =
            Pattern.compile("volume node affinity conflict|PersistentVolume's node affinity");
    /** On a claim: the scheduler has found a node for its pod, and waits only for the volume. */
    private static final String CHOSEN_NODE = "volume.kubernetes.io/selected-node";
    private static final Set<String> MOUNT = Set.of("FailedMount", "FailedAttachVolume", "FailedMapVolume");

    private final Names names;
    private final ObservedObjects objects;
    private final SortedMap<Slot, String> silent;
    private final Set<String> asked = new LinkedHashSet<>();

    /**
     * @param silent why members did not respond
     */
    PodProblems(Names names, ObservedObjects objects, SortedMap<Slot, String> silent) {
        this.names = names;
        this.objects = objects;
        this.silent = silent;
    }

    /** Problems by place, for the pods that have one. */
    SortedMap<Slot, String> texts() {
        SortedMap<Slot, String> texts = new TreeMap<>();
        for (PodSet set : PodSet.values()) {
            StatefulSet pods = objects.set(set);
            for (int ordinal = 0; pods != null && ordinal < ObjectReader.replicas(pods).places(); ordinal++) {
                Slot slot = new Slot(set, ordinal);
                PersistentVolumeClaim claim = claimOf(slot);
                of(slot, pods, claim).or(() -> growth(claim)).ifPresent(text -> texts.put(slot, text));
            }
        }
        // Also pods that their set no longer needs, because scaling and hibernation wait for their end.
        for (Pod pod : objects.pods()) {
            Slot slot = names.slotOfPod(pod.getMetadata().getName());
            if (slot != null && pod.isMarkedForDeletion()) {
                notEnding(pod).ifPresent(text -> texts.put(slot, text));
            }
        }
        return texts;
    }

    /** Pods of a recovery's Job that may still write. */
    List<Observed.Attempt> attempts() {
        return objects.recoveryPods().stream().filter(pod -> !JobContainer.hasEnded(pod))
                .map(pod -> new Observed.Attempt(pod.getMetadata().getName(), of(pod, null, null).orElse("")))
                .toList();
    }

    /**
     * UID of the first object whose events would explain more than its conditions; empty if there is none.
     */
    Optional<String> unexplained() {
        asked.clear();
        texts();
        attempts();
        return asked.stream().findFirst();
    }

    private Optional<String> of(Slot slot, StatefulSet set, @Nullable PersistentVolumeClaim claim) {
        Pod pod = objects.pods().stream().filter(it -> names.pod(slot).equals(it.getMetadata().getName()))
                .findAny().orElse(null);
        return pod == null ? missing(names.pod(slot), set) : of(pod, claim, silent.get(slot));
    }

    /**
     * The problem of an existing pod.
     *
     * @param claim the claim of its volume; null if unknown
     * @param silence why its member did not respond; null if it did, or if the pod has no member
     */
    private Optional<String> of(Pod pod, @Nullable PersistentVolumeClaim claim, @Nullable String silence) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return notEnding(pod);
        }
        if (pod.getStatus() == null) {
            return Optional.empty();
        }
        if ("Failed".equals(pod.getStatus().getPhase())) {
            return Optional.of(PodProblem.REJECTED.text(
                    detail(pod.getStatus().getReason(), pod.getStatus().getMessage())));
        }
        return pod.getSpec().getNodeName() == null ? unscheduled(pod, claim) : scheduled(pod, silence);
    }

    /** The timestamp is the time by which it should have ended. Its node then sets the grace period to 0. */
    private Optional<String> notEnding(Pod pod) {
        if (!isPast(pod.getMetadata().getDeletionTimestamp(), REMOVED)) {
            return Optional.empty();
        }
        boolean isReleased = Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds());
        return Optional.of(isReleased && !pod.getFinalizers().isEmpty()
                ? PodProblem.FINALIZER.text(String.join(", ", pod.getFinalizers()))
                : PodProblem.NOT_ENDING.text(node(pod)));
    }

    /** The newest event of the set about this pod counts: after a successful attempt there is no problem. */
    private Optional<String> missing(String pod, StatefulSet set) {
        return newest(set.getMetadata().getUid(), event -> note(event).contains(" Pod " + pod + " "))
                .filter(PodProblems::isWarning).map(PodProblems::note).map(note -> {
                    String why = note.replaceFirst("(?s)^.* failed error: ", "")
                            .replaceFirst("(?s)^.* is forbidden: ", "");
                    return (why.contains("exceeded quota") ? PodProblem.QUOTA : PodProblem.NOT_CREATED)
                            .text(shortened(why));
                });
    }

    private Optional<String> unscheduled(Pod pod, @Nullable PersistentVolumeClaim claim) {
        Observed.LostNode lost = claim == null ? null : objects.lostNodes().get(claim.getMetadata().getUid());
        if (lost != null) {
            return Optional.of(PodProblem.NODE_GONE.text(lost.name()));
        }
        PodCondition scheduled = condition(pod, "PodScheduled");
        String message = scheduled == null || scheduled.getMessage() == null
                ? ""
                : scheduled.getMessage()
                        .replaceFirst("(?s)[,.]?\\s*(no new claims to deallocate,?\\s*)?preemption:.*$", "");
        if (scheduled != null && "SchedulingGated".equals(scheduled.getReason())) {
            return Optional.of(PodProblem.SCHEDULING_GATE.text(message));
        }
        if (isNew(pod)) {
            return Optional.empty();
        }
        if (scheduled == null) {
            return unbound(claim).or(() -> Optional.of(PodProblem.NO_SCHEDULER.text(
                    pod.getSpec().getSchedulerName())));
        }
        // The message may be older than a free node, because it stays while the scheduler waits for the
        // volume.
        Optional<String> volume = hasNode(claim) || OF_CLAIMS.matcher(message).find()
                ? unbound(claim)
                : Optional.empty();
        if (volume.isPresent()) {
            return volume;
        }
        if (OF_PLACES.matcher(message).find()) {
            return Optional.of(PodProblem.VOLUME_ELSEWHERE.text(shortened(message)));
        }
        List<String> repelling = objects.pods().stream().filter(it -> Spreading.repelsByEarlierRule(it, pod))
                .map(it -> it.getMetadata().getName()).toList();
        return Optional.of(repelling.isEmpty()
                ? PodProblem.NO_NODE.text(shortened(message))
                : PodProblem.EARLIER_RULE.text(detail(String.join(", ", repelling), message)));
    }

    private static boolean hasNode(@Nullable PersistentVolumeClaim claim) {
        Map<String, String> annotations = claim == null ? null : claim.getMetadata().getAnnotations();
        return annotations != null && annotations.containsKey(CHOSEN_NODE);
    }

    private Optional<String> unbound(@Nullable PersistentVolumeClaim claim) {
        String phase = claim == null || claim.getStatus() == null ? null : claim.getStatus().getPhase();
        if (claim == null || phase == null || phase.equals("Bound")) {
            return Optional.empty();
        }
        if (phase.equals("Lost")) {
            return Optional.of(PodProblem.VOLUME_LOST.text(claim.getMetadata().getName()));
        }
        String name = claim.getSpec().getStorageClassName();
        String otherwise = name == null || name.isEmpty()
                ? "it names no storage class, and there is no default one"
                : "storage class " + name;
        asked.add(claim.getMetadata().getUid());
        // All claims of a cluster have the same class, so an event about one claim explains all that wait.
        return Optional.of(PodProblem.NO_VOLUME.text(newest(event -> isWarning(event)
                && "PersistentVolumeClaim".equals(event.getRegarding().getKind()))
                .map(event -> shortened(note(event))).orElse(otherwise)));
    }

    private Optional<String> scheduled(Pod pod, @Nullable String silence) {
        List<ContainerStatus> containers = Stream.concat(
                pod.getStatus().getInitContainerStatuses().stream(),
                pod.getStatus().getContainerStatuses().stream()).toList();
        if (isNodeAway(pod)) {
            return Optional.of(PodProblem.NODE_AWAY.text(node(pod)));
        }
        Optional<String> container = containers.stream().map(this::of).flatMap(Optional::stream)
                .findFirst();
        if (container.isPresent() || isNew(pod)) {
            return container;
        }
        if (containers.stream().noneMatch(it -> state(it).getRunning() != null)) {
            return notStarted(pod);
        }
        return redirectedProbe(pod).or(() -> waitedFor(pod))
                .or(() -> runsForLong(containers) ? silent(silence) : Optional.empty());
    }

    private boolean runsForLong(List<ContainerStatus> containers) {
        return containers.stream().filter(it -> it.getName().equals(ObjectReader.SIDECAR))
                .anyMatch(it -> state(it).getRunning() != null
                        && isPast(state(it).getRunning().getStartedAt(), STARTS.multipliedBy(2)));
    }

    /** Omits the details of a timeout, which would change the status in each pass. */
    private static Optional<String> silent(@Nullable String silence) {
        return Optional.ofNullable(silence).map(why -> PodProblem.SILENT.text(
                shortened(why.replaceFirst("^cannot get the status of the member: ", "")
                        .replaceFirst("; check that .*$", "")
                        .replaceFirst("(?i): (deadline|waited|callOptions|context).*$", " in time"))));
    }

    /** No container runs, and the state of none explains why. */
    private Optional<String> notStarted(Pod pod) {
        return newest(pod.getMetadata().getUid(),
                event -> isWarning(event) && !"FailedScheduling".equals(event.getReason()))
                .map(event -> (MOUNT.contains(event.getReason())
                        ? PodProblem.VOLUME_NOT_MOUNTED
                        : PodProblem.OTHER).text(shortened(note(event))));
    }

    /** Istio redirects probes to its proxy. As an ordinary container, the proxy waits for this probe. */
    private static Optional<String> redirectedProbe(Pod pod) {
        boolean redirected = pod.getSpec().getInitContainers().stream()
                .filter(it -> it.getName().equals(ObjectReader.SIDECAR)).map(Container::getStartupProbe)
                .anyMatch(probe -> probe != null && probe.getHttpGet() != null
                        && String.valueOf(probe.getHttpGet().getPath()).startsWith("/app-health/"));
        return pod.getSpec().getContainers().stream().map(Container::getName)
                .filter(name -> redirected && name.equals("istio-proxy")).map(PodProblem.MESH_PROBE::text)
                .findAny();
    }

    private static Optional<String> waitedFor(Pod pod) {
        Set<String> sidecars = Set.copyOf(pod.getSpec().getInitContainers().stream()
                .filter(container -> "Always".equals(container.getRestartPolicy())).map(Container::getName)
                .toList());
        return pod.getStatus().getInitContainerStatuses().stream()
                .filter(it -> state(it).getRunning() != null && !sidecars.contains(it.getName()))
                .map(it -> PodProblem.INIT_CONTAINER.text(it.getName())).findFirst();
    }

    private Optional<String> of(ContainerStatus container) {
        ContainerStateWaiting waiting = state(container).getWaiting();
        String reason = waiting == null || waiting.getReason() == null ? "" : waiting.getReason();
        String message = waiting == null || waiting.getMessage() == null ? "" : waiting.getMessage();
        if (IMAGE.contains(reason)) {
            return Optional.of(PodProblem.IMAGE.text(shortened(container.getImage() + ": "
                    + message.replaceFirst("^Back-off pulling image \"[^\"]*\"(: ErrImagePull: )?", "")
                            .replaceFirst("^rpc error: code = \\w+ desc = ", ""))));
        }
        ContainerStateTerminated end = end(container);
        if (end != null && (reason.equals("CrashLoopBackOff") || hasFailed(container, end))) {
            return Optional.of(PodProblem.ENDED.text(ContainerEnd.words(container.getName(), end)));
        }
        return reason.isEmpty() || ObjectReader.STARTING.contains(reason)
                ? Optional.empty()
                : Optional.of(
                        PodProblem.NOT_STARTED.text(container.getName() + ", " + detail(reason, message)));
    }

    /** The latest end of a container; null if it has never ended. */
    static @Nullable ContainerStateTerminated end(ContainerStatus container) {
        ContainerStateTerminated now = state(container).getTerminated();
        return now != null || container.getLastState() == null
                ? now
                : container.getLastState().getTerminated();
    }

    /**
     * A container that runs again but is not ready may only wait for others, so an old failure is ignored.
     */
    private boolean hasFailed(ContainerStatus container, ContainerStateTerminated end) {
        boolean runs = state(container).getRunning() != null;
        return !Integer.valueOf(0).equals(end.getExitCode())
                && (!runs || !Boolean.TRUE.equals(container.getReady())
                        && !isPast(end.getFinishedAt(), ENDS_AGAIN));
    }

    /** The kubelet gives a reason if a pod is not ready. The controller that misses the node gives none. */
    private static boolean isNodeAway(Pod pod) {
        PodCondition ready = condition(pod, "Ready");
        PodCondition containers = condition(pod, "ContainersReady");
        return ready != null && "False".equals(ready.getStatus())
                && (ready.getReason() == null || ready.getReason().isEmpty())
                && containers != null && "True".equals(containers.getStatus());
    }

    private static Optional<String> growth(@Nullable PersistentVolumeClaim claim) {
        return claim == null || claim.getStatus() == null
                ? Optional.empty()
                : claim.getStatus().getConditions().stream()
                        .filter(it -> it.getType().endsWith("ResizeError") && "True".equals(it.getStatus()))
                        .map(it -> PodProblem.VOLUME_NOT_GROWN.text(detail(it.getReason(), it.getMessage())))
                        .findFirst();
    }

    private @Nullable PersistentVolumeClaim claimOf(Slot slot) {
        return objects.claims().stream().filter(it -> names.claim(slot).equals(it.getMetadata().getName()))
                .findAny().orElse(null);
    }

    private Optional<Event> newest(@Nullable String uid, Predicate<Event> which) {
        if (uid == null) {
            return Optional.empty(); // the object is not stored yet
        }
        asked.add(uid);
        return newest(event -> uid.equals(event.getRegarding().getUid()) && which.test(event));
    }

    private Optional<Event> newest(Predicate<Event> which) {
        return objects.events().stream().filter(event -> event.getRegarding() != null).filter(which)
                // Of two events in the same second, the failure counts: the success may only be about the
                // claim.
                .max(Comparator.comparing(PodProblems::time).thenComparing(PodProblems::isWarning));
    }

    /** Old and new ways to record events fill different fields. */
    private static Instant time(Event event) {
        return Stream.of(event.getSeries() == null || event.getSeries().getLastObservedTime() == null
                ? null
                : event.getSeries().getLastObservedTime().getTime(),
                event.getDeprecatedLastTimestamp(),
                event.getEventTime() == null ? null : event.getEventTime().getTime())
                .map(PodProblems::instant).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    }

    /** A time that cannot be read counts as the oldest. */
    private static Instant instant(@Nullable String time) {
        return ObjectReader.time(time).orElse(Instant.EPOCH);
    }

    private boolean isNew(Pod pod) {
        return !isPast(pod.getMetadata().getCreationTimestamp(), STARTS);
    }

    private boolean isPast(@Nullable String time, Duration by) {
        return !objects.at().isBefore(instant(time).plus(by));
    }

    private static boolean isWarning(Event event) {
        return "Warning".equals(event.getType());
    }

    private static String note(Event event) {
        return event.getNote() == null ? "" : event.getNote();
    }

    private static @Nullable PodCondition condition(Pod pod, String type) {
        return pod.getStatus().getConditions().stream().filter(it -> type.equals(it.getType())).findAny()
                .orElse(null);
    }

    private static ContainerState state(ContainerStatus container) {
        return container.getState() == null ? new ContainerState() : container.getState();
    }

    private static String node(Pod pod) {
        return pod.getSpec().getNodeName() == null ? "" : pod.getSpec().getNodeName();
    }

    private static String detail(@Nullable String reason, @Nullable String message) {
        return shortened(Stream.of(reason, message).filter(part -> part != null && !part.isBlank())
                .reduce((first, second) -> first + ": " + second).orElse(""));
    }

    private static String shortened(String text) {
        String line = text.strip().replaceAll("\\s+", " ");
        return line.length() <= DETAIL_MAX ? line : line.substring(0, DETAIL_MAX) + "…";
    }
}
