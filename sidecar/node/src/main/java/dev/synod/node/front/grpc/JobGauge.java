package dev.synod.node.front.grpc;

import dev.synod.job.Run;
import dev.synod.job.Run.Outcome;
import dev.synod.node.front.grpc.Survey.Gauge;
import dev.synod.node.front.grpc.Survey.Sample;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayList;
import java.util.List;

/** The metrics of jobs. */
final class JobGauge {
    static final Gauge COUNT =
            new Gauge("synod_jobs", "jobs, by client and state; 0 unless this member leads");

    private static final Gauge STATE = new Gauge("synod_job_state", "1 for the current state of a job");
    private static final Gauge STOPPING = new Gauge("synod_job_stopping",
            "1 while a run of a job continues although it was asked to stop");
    private static final Gauge DURATION = new Gauge("synod_job_last_duration_seconds",
            "duration of the last run of a job that succeeded or failed");
    private static final Gauge SUCCESS = new Gauge("synod_job_last_success_timestamp_seconds",
            "when the last successful run of a job ended; 0 if none of its ten recorded runs succeeded");

    private JobGauge() {}

    static boolean isStopping(List<Run> runs) {
        return runs.stream().anyMatch(run -> run.outcome() == Outcome.RUNNING && run.details().isStopped());
    }

    /**
     * The series of one job.
     *
     * @param name its name with the namespace
     * @param team its {@link TeamLabel}
     * @param counted the other labels under which {@link #COUNT} has it
     */
    static List<Sample> of(String name, Labels team, Labels counted, List<Run> runs) {
        int slash = name.indexOf('/');
        // Prometheus sets the labels "job" and "namespace" itself.
        Labels job = team.merge(
                Labels.of("job_namespace", name.substring(0, slash), "job_name", name.substring(slash + 1)));
        List<Sample> samples = new ArrayList<>(List.of(new Sample(STATE, job.merge(counted), 1)));
        if (isStopping(runs)) {
            samples.add(new Sample(STOPPING, job, 1));
        }
        runs.stream().filter(run -> run.outcome() == Outcome.SUCCEEDED || run.outcome() == Outcome.FAILED)
                .findFirst()
                .ifPresent(run -> samples.add(new Sample(DURATION, job, run.durationMillis() / 1e3)));
        runs.stream().filter(run -> run.outcome() != Outcome.RUNNING)
                .mapToLong(run -> run.outcome() == Outcome.SUCCEEDED
                        ? run.startedMillis() + run.durationMillis()
                        : 0)
                .max().ifPresent(millis -> samples.add(new Sample(SUCCESS, job, millis / 1e3)));
        return samples;
    }
}
