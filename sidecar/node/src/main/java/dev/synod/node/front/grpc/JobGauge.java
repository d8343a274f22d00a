package dev.synod.node.front.grpc;

import dev.synod.job.Run;
import dev.synod.job.Run.Outcome;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The metrics of jobs. */
enum JobGauge {
    COUNT("synod_jobs", "jobs, by client and state; 0 unless this member leads"),
    STATE("synod_job_state", "1 for the current state of a job"),
    STOPPING("synod_job_stopping", "1 while a run of a job continues although it was asked to stop"),
    DURATION("synod_job_last_duration_seconds", "duration of the last run of a job that succeeded or failed"),
    SUCCESS("synod_job_last_success_timestamp_seconds",
            "when the last successful run of a job ended; 0 if none of its ten recorded runs succeeded");

    private final String metric;
    private final String help;

    record Sample(JobGauge gauge, Labels labels, double value) {}

    JobGauge(String metric, String help) {
        this.metric = metric;
        this.help = help;
    }

    static boolean isStopping(List<Run> runs) {
        return runs.stream().anyMatch(run -> run.outcome() == Outcome.RUNNING && run.details().isStopped());
    }

    /**
     * The series of one job.
     *
     * @param name its name with the namespace
     * @param counted the labels under which {@link #COUNT} has it
     */
    static List<Sample> of(String name, Labels counted, List<Run> runs) {
        int slash = name.indexOf('/');
        // Prometheus sets the labels "job" and "namespace" itself.
        Labels job =
                Labels.of("job_namespace", name.substring(0, slash), "job_name", name.substring(slash + 1));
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

    static MetricSnapshots metrics(List<Sample> samples) {
        return new MetricSnapshots(Stream.of(values()).map(gauge -> {
            GaugeSnapshot.Builder series = GaugeSnapshot.builder().name(gauge.metric).help(gauge.help);
            samples.stream().filter(sample -> sample.gauge == gauge).forEach(sample -> series.dataPoint(
                    GaugeDataPointSnapshot.builder().labels(sample.labels).value(sample.value).build()));
            return series.build();
        }).toArray(GaugeSnapshot[]::new));
    }
}
