package dev.synod.operator.reconcile;

import dev.synod.operator.api.Key;
import dev.synod.operator.observe.PodLife;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the orphans of a workload hand their work over. An orphan is a pod that its controller has
 * released, as after {@code kubectl label pod NAME app-}.
 *
 * <p>Orphans hand over when a pod that remains in their workload is ready. Controllers release and adopt pods
 * one by one, so nothing is decided while that may go on.
 *
 * <p>It remembers only the workloads that have orphans, and reads nothing but pods. Thread-safe.
 */
final class Workloads {
    /** With {@code --cascade=orphan}, pods are released one by one, and the first must not hand over. */
    static final Duration QUIET = Duration.ofSeconds(1);
    /** The first pod that is adopted looks like one that has remained. Nothing is urgent then. */
    static final Duration QUIET_AFTER_ADOPTION = Duration.ofSeconds(30);

    /** The end of the name of a ReplicaSet. Kubernetes writes the ten digits of a hash with these letters. */
    private static final Pattern TEMPLATE_HASH = Pattern.compile("-[4-9bcdf]{5,10}-$");
    /** What the API server appends to the {@code generateName} of a pod. */
    private static final Pattern RANDOM_END = Pattern.compile("(?<=-)[24-9bcdfghj-np-tv-xz]{5}$");
    private static final Pattern ORDINAL = Pattern.compile("(?<=-)[0-9]+$");
    private static final String REVISION = "controller-revision-hash";
    private static final String NAME_IN_STATEFUL_SET = "statefulset.kubernetes.io/pod-name";

    private final Map<Workload, Orphans> orphans = new HashMap<>();

    /**
     * Pods that can take over each other's work.
     *
     * @param source their cluster or binding
     * @param prefix the start of their names, which is the same for all versions
     */
    record Workload(String namespace, String source, String prefix) {}

    /** The place of a pod in a Deployment, a StatefulSet or a DaemonSet. */
    record Place(String prefix, boolean isOrphan) {
        /** Null for other pods. An orphan has lost its owner, but has kept the name that it got from it. */
        static @Nullable Place of(Pod pod) {
            ObjectMeta meta = pod.getMetadata();
            String generated = generateName(meta);
            Matcher hash = TEMPLATE_HASH.matcher(generated);
            boolean hasRevision = meta.getLabels().containsKey(REVISION);
            if (generated.isEmpty() || !hasRevision && !hash.find() || PodLife.hasEnded(pod)) {
                return null;
            }
            String prefix = hasRevision ? generated : hash.replaceFirst("-*-");
            return new Place(prefix.intern(), meta.getOwnerReferences().stream()
                    .noneMatch(it -> Boolean.TRUE.equals(it.getController())));
        }

        /** Velero restores pods without this field, so it is then derived from the name. Empty for none. */
        private static String generateName(ObjectMeta meta) {
            if (meta.getGenerateName() != null) {
                return meta.getGenerateName();
            }
            String name = Objects.requireNonNullElse(meta.getName(), "");
            boolean hasOrdinal = name.equals(meta.getLabels().get(NAME_IN_STATEFUL_SET));
            Matcher end = (hasOrdinal ? ORDINAL : RANDOM_END).matcher(name);
            return end.find() ? name.substring(0, end.start()) : "";
        }
    }

    private static final class Orphans {
        final Set<Key> pods = new HashSet<>();
        boolean handOver;
        Instant quietFrom = Instant.EPOCH;

        void waitUntil(Instant end) {
            handOver = false;
            quietFrom = end.isAfter(quietFrom) ? end : quietFrom;
        }
    }

    /** Notes a pod that has become an orphan. */
    synchronized void add(Workload workload, Key pod, Instant now) {
        Orphans known = orphans.computeIfAbsent(workload, _ -> new Orphans());
        known.pods.add(pod);
        known.waitUntil(now.plus(QUIET));
    }

    /** Forgets an orphan that was adopted, or has ended. */
    synchronized void remove(Workload workload, Key pod, boolean isAdopted, Instant now) {
        Orphans known = orphans.get(workload);
        if (known == null || !known.pods.remove(pod)) {
            return;
        }
        if (known.pods.isEmpty()) {
            orphans.remove(workload);
        } else if (isAdopted) {
            known.waitUntil(now.plus(QUIET_AFTER_ADOPTION));
        }
    }

    synchronized boolean hasOrphans(Workload workload) {
        return orphans.containsKey(workload);
    }

    /** Whether its controller may still be releasing or adopting pods. */
    synchronized boolean isChanging(Workload workload, Instant now) {
        Orphans known = orphans.get(workload);
        return known != null && now.isBefore(known.quietFrom);
    }

    synchronized boolean handsOver(Workload workload) {
        Orphans known = orphans.get(workload);
        return known != null && known.handOver;
    }

    /**
     * Decides about the orphans of a workload, and returns those that have to hand over from now on.
     *
     * @param hasReadyPod whether a pod that remains in the workload is ready
     */
    synchronized List<Key> decide(Workload workload, boolean hasReadyPod, Instant now) {
        Orphans known = orphans.get(workload);
        if (known == null) {
            return List.of();
        }
        boolean before = known.handOver;
        known.handOver = hasReadyPod && !isChanging(workload, now);
        return known.handOver && !before ? List.copyOf(known.pods) : List.of();
    }
}
