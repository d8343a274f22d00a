package dev.synod.operator.reconcile;

import dev.synod.operator.act.Patches;
import dev.synod.operator.api.ApiFailures;
import dev.synod.operator.api.Key;
import dev.synod.operator.observe.PodLife;
import dev.synod.operator.queue.Task;
import dev.synod.operator.queue.Turns;
import dev.synod.spec.inject.PodFilesVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives the annotation {@link PodFilesVolume#NOT_READY} to the pods with agents that are not ready, because
 * the downward API cannot show a condition. That costs one request for each change of readiness.
 */
final class ReadinessMarks {
    /** What the annotation of a pod needs. */
    enum Need {
        NOTHING, MARK, UNMARK;

        static Need of(Pod pod) {
            PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
            // A pod gets the mark as soon as it has a node, so that its agent finds it at the start.
            boolean runs = (pod.getSpec().getNodeName() != null || status.getPodIP() != null)
                    && !PodLife.hasEnded(pod);
            boolean isReady = PodLife.isReady(pod);
            boolean isMarked = pod.getMetadata().getAnnotations().containsKey(PodFilesVolume.NOT_READY);
            if (!runs || isMarked != isReady || !shows(pod, PodFilesVolume.NOT_READY_FILE)) {
                return NOTHING;
            }
            return isReady ? UNMARK : MARK;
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
    private final Function<Key, AgentSurvey.@Nullable User> pods;

    ReadinessMarks(Turns turns, Patches patches, Function<Key, AgentSurvey.@Nullable User> pods) {
        this.turns = turns;
        this.patches = patches;
        this.pods = pods;
    }

    /** A patch that was outdated causes a further change, so the mark is right in the end. */
    void changed(Key key, AgentSurvey.@Nullable User pod) {
        if (pod == null || pod.need() == Need.NOTHING) {
            turns.cancel(new Turn(this, key));
        } else {
            turns.changed(new Turn(this, key));
        }
    }

    private Task.Outcome mark(Key key) {
        AgentSurvey.User pod = pods.apply(key);
        try {
            if (pod != null && pod.need() != Need.NOTHING) {
                patches.podAnnotation(pod.reference().getMetadata(), PodFilesVolume.NOT_READY,
                        pod.need() == Need.MARK ? "true" : null);
            }
            return new Task.Outcome.Done();
        } catch (KubernetesClientException e) {
            return new Task.Outcome.Failed(ApiFailures.message(e));
        }
    }

    private record Turn(ReadinessMarks marks, Key key) implements Task {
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
}
