package dev.synod.client;

import dev.synod.coordination.v1.JobSpec;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Work that runs on one of all replicas, at most once for each planned time. The sidecar keeps the schedule,
 * and checks the settings when they are first used. This class is immutable.
 */
public final class Job {
    private static final long FINISH_SECONDS_DEFAULT = 25;
    private static final Duration FINISH_MAX = Duration.ofDays(1);

    private final Jobs jobs;
    private final JobSpec spec;

    Job(Jobs jobs, JobSpec spec) {
        this.jobs = jobs;
        this.spec = spec;
    }

    /** Returns the default of {@link #finishWithin} for this value of {@code SYNOD_FINISH_SECONDS}. */
    static Duration defaultFinish(@Nullable String seconds) {
        if (seconds == null || seconds.isEmpty()) {
            return Duration.ofSeconds(FINISH_SECONDS_DEFAULT);
        }
        if (!seconds.matches("[0-9]{1,18}") || Long.parseLong(seconds) > FINISH_MAX.toSeconds()) {
            throw new IllegalArgumentException(
                    "SYNOD_FINISH_SECONDS is \"%s\"; allowed: whole seconds, 0 to %s"
                            .formatted(seconds, FINISH_MAX.toSeconds()));
        }
        return Duration.ofSeconds(Long.parseLong(seconds));
    }

    /** Returns this job with a time zone for its schedule, such as Europe/Berlin. The default is UTC. */
    public Job zone(String zone) {
        return new Job(jobs, spec.toBuilder().setZone(zone).build());
    }

    /** Returns this job with a limit for how late a run may start: by default an hour, or the interval. */
    public Job catchUp(Duration atMost) {
        return new Job(jobs, spec.toBuilder().setCatchUp(Times.proto(Times.nanos(atMost))).build());
    }

    /** Returns this job with the number of starts for a planned time whose runs are lost; 1 by default. */
    public Job attempts(int atMost) {
        return new Job(jobs, spec.toBuilder().setAttempts(atMost).build());
    }

    /** Returns this job with a limit of at least 1 s for a run. A longer one is signalled, and has failed. */
    public Job timeLimit(Duration atMost) {
        return new Job(jobs, spec.toBuilder().setTimeLimit(Times.proto(Times.nanos(atMost))).build());
    }

    /** Returns this job with up to 20 repetitions of a failed run, after growing delays; 0 by default. */
    public Job retries(int atMost) {
        return new Job(jobs, spec.toBuilder().setRetries(atMost).build());
    }

    /**
     * Returns this job with a time for which a run may continue when the job or its client is closed, or the
     * JVM shuts down. Only then is the task interrupted. The default is {@code SYNOD_FINISH_SECONDS}, which
     * follows from the grace period of the pod, or else 25 s.
     *
     * @throws IllegalArgumentException unless it is between zero and 24 hours
     */
    public Job finishWithin(Duration atMost) {
        if (atMost.isNegative() || atMost.compareTo(FINISH_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the time to finish is %s s; allowed: 0 to 24 hours".formatted(atMost.toSeconds()));
        }
        return new Job(jobs, spec.toBuilder().setFinishWithin(Times.proto(atMost.toNanos())).build());
    }

    /**
     * Runs {@code task} in the background for each run that this client gets, until the result or the client
     * is closed. Exceptions of the task and later refusals are logged, and the job continues. It also waits
     * in the background for a sidecar that does not run yet.
     *
     * @throws CoordinationException if the sidecar refuses the job, for example because of its schedule
     */
    public ScheduledJob start(JobTask<?> task) {
        Objects.requireNonNull(task, "the task is null");
        jobs.check(spec);
        return new ScheduledJob(jobs, spec, task);
    }

    /**
     * Runs {@code task} on a separate thread if this client gets a run within 2 s, for applications that have
     * their own scheduler. An interrupt is passed on to the task, after {@link #finishWithin}.
     *
     * @return false if no run is due, or another client has it
     * @throws LockLostException if the run had its signal before the task returned, unless the task has
     *     called {@link Run#markFinished}
     */
    public <X extends Exception> boolean runDue(JobTask<X> task) throws X, InterruptedException {
        Objects.requireNonNull(task, "the task is null");
        Optional<Run> due = dueRun();
        if (due.isPresent()) {
            due.get().perform(task);
        }
        return due.isPresent();
    }

    /**
     * Waits for the next run, for work that is not a task. The caller must {@link Run#end} it. The wait
     * outlasts restarts of the sidecar and a lost quorum.
     *
     * @throws CoordinationException if the job is refused, the client is closed, or no sidecar has ever
     *     answered within the connect timeout
     */
    public Run awaitRun() throws InterruptedException {
        return jobs.next(spec, false).orElseThrow();
    }

    /**
     * Returns a run as {@link #awaitRun} does, if this client gets one within 2 s.
     *
     * @throws CoordinationException also if the cluster has not answered within the connect timeout
     */
    public Optional<Run> dueRun() throws InterruptedException {
        return jobs.next(spec, true);
    }
}
