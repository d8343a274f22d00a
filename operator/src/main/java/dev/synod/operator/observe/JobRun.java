package dev.synod.operator.observe;

import dev.synod.operator.plan.Observed.JobState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a Job and its pods report.
 *
 * @param state whether the Job has ended, and how
 * @param ended when it ended; the epoch while it runs
 * @param message its result if it has succeeded, and else why its latest attempt failed; empty if unknown
 * @param obstacle why its pod does not start; empty if it does, or if the cause is unknown
 * @param restored whether the volume is known to have the data of a backup
 * @param warning what a person should correct after a success; may be empty
 * @param lingers whether it has succeeded, but Kubernetes waits for containers that others have added
 */
public record JobRun(
        JobState state, Instant ended, String message, String obstacle, boolean restored, String warning,
        boolean lingers) {
    /** Reads a Job. Pods of other Jobs are ignored. */
    public static JobRun of(Job job, List<Pod> all) {
        Optional<JobCondition> end = Stream.ofNullable(job.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(it -> "True".equals(it.getStatus())
                        && List.of("Complete", "Failed").contains(it.getType()))
                .findAny();
        List<Pod> pods = all.stream()
                .filter(pod -> pod.hasOwnerReferenceFor(job.getMetadata().getUid()))
                .filter(pod -> pod.getStatus() != null)
                .toList();
        List<Pod> successful = pods.stream().filter(JobContainer::hasSucceeded).toList();
        JobState state = successful.isEmpty()
                ? end.map(it -> it.getType().equals("Failed") ? JobState.FAILED : JobState.SUCCEEDED)
                        .orElse(JobState.RUNNING)
                : JobState.SUCCEEDED;
        Optional<ContainerStateTerminated> last = (state == JobState.SUCCEEDED ? successful : pods).stream()
                .flatMap(pod -> JobContainer.end(pod).stream())
                .max(Comparator.comparing(it -> String.valueOf(it.getFinishedAt())));
        JobReport report = last.map(JobReport::of)
                .or(() -> end.filter(it -> state == JobState.FAILED).map(JobCondition::getMessage)
                        .map(JobReport::new))
                .orElseGet(() -> new JobReport(""));
        Instant ended = end.map(JobCondition::getLastTransitionTime)
                .or(() -> last.filter(it -> state == JobState.SUCCEEDED)
                        .map(ContainerStateTerminated::getFinishedAt))
                .flatMap(ObjectReader::time).orElse(Instant.EPOCH);
        return new JobRun(state, ended, report.message(),
                pods.stream().flatMap(JobRun::obstacles).findFirst().orElse(""), report.restored(),
                report.warning(), end.isEmpty() && successful.stream().anyMatch(JobContainer::hasCompany));
    }

    private static Stream<String> obstacles(Pod pod) {
        return Stream.concat(
                pod.getStatus().getConditions().stream().filter(it -> "PodScheduled".equals(it.getType()))
                        .map(it -> it.getMessage()),
                pod.getStatus().getContainerStatuses().stream()
                        .filter(it -> it.getState() != null && it.getState().getWaiting() != null)
                        .map(it -> it.getState().getWaiting().getMessage()))
                .filter(Objects::nonNull);
    }
}
