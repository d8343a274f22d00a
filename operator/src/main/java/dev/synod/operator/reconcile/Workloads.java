package dev.synod.operator.reconcile;

import dev.synod.operator.api.Key;
import dev.synod.operator.observe.PodLife;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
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
 * <ol>
 *   <li>Orphans hand over when a pod that remains in their workload is ready, or has run for a minute,
 *   because its readiness may wait for their work.
 *   <li>They take work again when no pod remains. In between, nothing changes, so that work does not follow
 *   each change of readiness.
 * </ol>
 *
 * <p>It remembers only the workloads that have orphans, and reads nothing but pods. Thread-safe.
 */
final class Workloads {
    /** With {@code --cascade=orphan}, pods are released one by one, and the first must not hand over. */
    static final Duration QUIET = Duration.ofSeconds(1);
    static final Duration READINESS_WAIT = Duration.ofMinutes(1);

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

    /**
     * The place of a pod in a Deployment, a StatefulSet or a DaemonSet.
     *
     * @param takesOver from when it can take the work of orphans; null while it does not run
     */
    record Place(String prefix, boolean isOrphan, @Nullable Instant takesOver) {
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
            return new Place(prefix.intern(),
                    meta.getOwnerReferences().stream()
                            .noneMatch(it -> Boolean.TRUE.equals(it.getController())),
                    takesOver(pod));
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

        private static @Nullable Instant takesOver(Pod pod) {
            if (PodLife.isReady(pod)) {
                return Instant.EPOCH;
            }
            if (pod.getStatus() == null || !"Running".equals(pod.getStatus().getPhase())) {
                return null;
            }
            try {
                return Instant.parse(Objects.requireNonNullElse(pod.getStatus().getStartTime(), ""))
                        .plus(READINESS_WAIT);
            } catch (DateTimeParseException e) {
                return null; // only its readiness counts then
            }
        }
    }

    /** What the orphans of a workload do. */
    enum Verdict {
        AS_BEFORE, HAND_OVER, WORK
    }

    /**
     * The result of {@link #decide}.
     *
     * @param changed the orphans whose verdict has changed
     * @param again when to decide again, even if no pod changes; null for never
     */
    record Decision(List<Key> changed, @Nullable Duration again) {}

    private static final class Orphans {
        final Set<Key> pods = new HashSet<>();
        Verdict verdict = Verdict.AS_BEFORE;
        Instant quietFrom = Instant.EPOCH;
    }

    /** Notes a pod that has become an orphan. */
    synchronized void add(Workload workload, Key pod, Instant now) {
        Orphans known = orphans.computeIfAbsent(workload, _ -> new Orphans());
        known.pods.add(pod);
        known.verdict = Verdict.AS_BEFORE;
        known.quietFrom = now.plus(QUIET);
    }

    /** Forgets an orphan that was adopted, or has ended. */
    synchronized void remove(Workload workload, Key pod) {
        Orphans known = orphans.get(workload);
        if (known != null && known.pods.remove(pod) && known.pods.isEmpty()) {
            orphans.remove(workload);
        }
    }

    synchronized boolean hasOrphans(Workload workload) {
        return orphans.containsKey(workload);
    }

    synchronized Verdict verdict(Workload workload) {
        Orphans known = orphans.get(workload);
        return known == null ? Verdict.AS_BEFORE : known.verdict;
    }

    /**
     * Decides about the orphans of a workload.
     *
     * @param remaining its other pods
     * @param isComplete false if the cache may lack some
     */
    synchronized Decision decide(Workload workload, List<Place> remaining, boolean isComplete, Instant now) {
        Orphans known = orphans.get(workload);
        if (known == null) {
            return new Decision(List.of(), null);
        }
        if (now.isBefore(known.quietFrom)) {
            return new Decision(List.of(), QUIET);
        }
        Instant first = remaining.stream().map(Place::takesOver).filter(Objects::nonNull)
                .min(Instant::compareTo).orElse(null);
        if (first != null) {
            return now.isBefore(first)
                    ? new Decision(List.of(), Duration.between(now, min(first, now.plus(READINESS_WAIT))))
                    : change(known, Verdict.HAND_OVER);
        }
        if (!isComplete) {
            return new Decision(List.of(), QUIET.multipliedBy(5));
        }
        return remaining.isEmpty() ? change(known, Verdict.WORK) : new Decision(List.of(), null);
    }

    private static Instant min(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    private static Decision change(Orphans known, Verdict verdict) {
        boolean isNew = known.verdict != verdict;
        known.verdict = verdict;
        return new Decision(isNew ? List.copyOf(known.pods) : List.of(), null);
    }
}
