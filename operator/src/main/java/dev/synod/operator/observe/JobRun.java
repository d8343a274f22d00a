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
 */
public record JobRun(JobState state, Instant ended, String message, String obstacle) {
    private static final int MESSAGE_MAX = 1_000;

    /** Reads a Job. Pods of other Jobs are ignored. */
    public static JobRun of(Job job, List<Pod> all) {
        Optional<JobCondition> end = Stream.ofNullable(job.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(it -> "True".equals(it.getStatus())
                        && List.of("Complete", "Failed").contains(it.getType()))
                .findAny();
        JobState state = end.map(it -> it.getType().equals("Failed") ? JobState.FAILED : JobState.SUCCEEDED)
                .orElse(JobState.RUNNING);
        List<Pod> pods = all.stream()
                .filter(pod -> pod.hasOwnerReferenceFor(job.getMetadata().getUid()))
                .filter(pod -> pod.getStatus() != null)
                .toList();
        String message = pods.stream().flatMap(pod -> pod.getStatus().getContainerStatuses().stream())
                .map(PodProblems::end).filter(Objects::nonNull)
                .filter(it -> Integer.valueOf(0).equals(it.getExitCode()) == (state == JobState.SUCCEEDED))
                .max(Comparator.comparing(it -> String.valueOf(it.getFinishedAt()))).map(JobRun::words)
                .or(() -> end.filter(it -> state == JobState.FAILED).map(JobCondition::getMessage))
                .orElse("");
        return new JobRun(state,
                end.flatMap(it -> ObjectReader.time(it.getLastTransitionTime())).orElse(Instant.EPOCH),
                message, pods.stream().flatMap(JobRun::obstacles).findFirst().orElse(""));
    }

    /** synod-backup leaves one line. Anything else is the end of a log, after a crash. */
    private static String words(ContainerStateTerminated end) {
        String said = Objects.requireNonNullElse(end.getMessage(), "").strip();
        if ("StartError".equals(end.getReason()) && said.contains("synod-backup")) {
            return "the image has no synod-backup; set spec.image to release 0.3.0 or later";
        }
        return said.lines().count() == 1 && said.length() <= MESSAGE_MAX
                && !"OOMKilled".equals(end.getReason()) ? said : ContainerEnd.words("the container", end);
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
