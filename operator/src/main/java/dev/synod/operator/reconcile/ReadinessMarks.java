package dev.synod.operator.reconcile;

import dev.synod.operator.act.Patches;
import dev.synod.operator.api.ApiFailures;
import dev.synod.operator.api.Key;
import dev.synod.operator.api.Watched;
import dev.synod.operator.observe.PodLife;
import dev.synod.operator.queue.Task;
import dev.synod.operator.queue.Turns;
import dev.synod.operator.reconcile.AgentSurvey.User;
import dev.synod.operator.reconcile.Workloads.Workload;
import dev.synod.spec.inject.PodFilesVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives the annotation {@link PodFilesVolume#NOT_READY} to the pods with agents that are not ready, or have
 * left their workload, because the downward API shows neither conditions nor owners. That costs one request
 * for each change.
 */
final class ReadinessMarks {
    private static final String ACTION = "MarkPod";
    private static final String LEFT = """
            the pod has left its workload, so it hands its leaderships, jobs and shards to the pods that \
            remain there. To undo that, give it the labels that the workload selects""";
    private static final String RETURNED = "the pod is in its workload again, so it takes work again";

    /** The value of the annotation. */
    enum Mark {
        NONE(null), NOT_READY("true"), LEFT_WORKLOAD(PodFilesVolume.LEFT_WORKLOAD);

        private final @Nullable String value;

        Mark(@Nullable String value) {
            this.value = value;
        }

        /** The mark of a pod; null if no agent would see a change. */
        static @Nullable Mark of(Pod pod) {
            PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
            // A pod gets the mark as soon as it has a node, so that its agent finds it at the start.
            boolean runs = (pod.getSpec().getNodeName() != null || status.getPodIP() != null)
                    && !PodLife.hasEnded(pod);
            if (!runs || !shows(pod, PodFilesVolume.NOT_READY_FILE)) {
                return null;
            }
            return switch (pod.getMetadata().getAnnotations().get(PodFilesVolume.NOT_READY)) {
                case null -> NONE;
                case PodFilesVolume.LEFT_WORKLOAD -> LEFT_WORKLOAD;
                default -> NOT_READY;
            };
        }

        private static boolean shows(Pod pod, String file) {
            return pod.getSpec().getVolumes().stream()
                    .filter(it -> PodFilesVolume.NAME.equals(it.getName()) && it.getDownwardAPI() != null)
                    .flatMap(it -> it.getDownwardAPI().getItems().stream())
                    .anyMatch(it -> file.equals(it.getPath()));
        }
    }

    private final Turns turns;
    private final Patches patches;
    private final Events events;
    private final Watched<User> pods;
    private final Workloads workloads = new Workloads();

    ReadinessMarks(Turns turns, Patches patches, Events events, Watched<User> pods) {
        this.turns = turns;
        this.patches = patches;
        this.events = events;
        this.pods = pods;
    }

    /** A patch that was outdated causes a further change, so the mark is right in the end. */
    void changed(Key key, @Nullable User before, @Nullable User after) {
        Workload left = before != null && before.isOrphan() ? before.workload() : null;
        Workload leaves = after != null && after.isOrphan() ? after.workload() : null;
        if (left != null && !left.equals(leaves)) {
            workloads.remove(left, key, after != null && left.equals(after.workload()), Instant.now());
        }
        if (leaves != null && !leaves.equals(left)) {
            workloads.add(leaves, key, Instant.now());
        }
        review(before);
        review(after);
        if (after == null || wanted(after) == after.mark()) {
            turns.cancel(new PodTurn(this, key));
        } else {
            turns.changed(new PodTurn(this, key));
        }
    }

    /** A review reads the whole cache, so the changes of a rollout share one in a second. */
    private void review(@Nullable User pod) {
        Workload workload = pod == null ? null : pod.workload();
        if (workload != null && workloads.hasOrphans(workload)) {
            turns.routine(new WorkloadTurn(this, workload), Workloads.QUIET);
        } else if (workload != null) {
            turns.cancel(new WorkloadTurn(this, workload));
        }
    }

    private Task.Outcome decide(Workload workload) {
        Instant now = Instant.now();
        boolean hasReadyPod = pods.all().values().stream()
                .anyMatch(pod -> pod.namespace().equals(workload.namespace()) && pod.isReady()
                        && !pod.isOrphan() && workload.equals(pod.workload()));
        workloads.decide(workload, hasReadyPod, now).forEach(pod -> turns.changed(new PodTurn(this, pod)));
        return workloads.isChanging(workload, now)
                ? new Task.Outcome.Again(Workloads.QUIET)
                : new Task.Outcome.Done();
    }

    private @Nullable Mark wanted(User pod) {
        if (pod.mark() == null) {
            return null;
        }
        Workload workload = pod.workload();
        // The mark stays until the pod is adopted, so that it does not wake up when the others are stopped.
        if (pod.isOrphan() && workload != null
                && (pod.mark() == Mark.LEFT_WORKLOAD || workloads.handsOver(workload))) {
            return Mark.LEFT_WORKLOAD;
        }
        return pod.isReady() ? Mark.NONE : Mark.NOT_READY;
    }

    private Task.Outcome mark(Key key) {
        User pod = pods.get(key);
        Mark wanted = pod == null ? null : wanted(pod);
        if (pod == null || wanted == null || wanted == pod.mark()) {
            return new Task.Outcome.Done();
        }
        try {
            patches.podAnnotation(pod.reference().getMetadata(), PodFilesVolume.NOT_READY, wanted.value);
        } catch (KubernetesClientException e) {
            return new Task.Outcome.Failed(ApiFailures.message(e));
        }
        if (wanted == Mark.LEFT_WORKLOAD) {
            events.normal(pod.reference(), "LeftWorkload", ACTION, LEFT);
        } else if (pod.mark() == Mark.LEFT_WORKLOAD) {
            events.normal(pod.reference(), "TakesWork", ACTION, RETURNED);
        }
        return new Task.Outcome.Done();
    }

    private record PodTurn(ReadinessMarks marks, Key key) implements Task {
        @Override
        public String namespace() {
            return key.namespace();
        }

        @Override
        public Outcome run() {
            return marks.mark(key);
        }

        @Override
        public String toString() {
            return "the annotation %s of the pod %s".formatted(PodFilesVolume.NOT_READY, key);
        }
    }

    private record WorkloadTurn(ReadinessMarks marks, Workload workload) implements Task {
        @Override
        public String namespace() {
            return workload.namespace();
        }

        @Override
        public Outcome run() {
            return marks.decide(workload);
        }

        @Override
        public String toString() {
            return "the orphans among the pods %s/%s".formatted(workload.namespace(), workload.prefix());
        }
    }
}
