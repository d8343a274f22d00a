package dev.synod.cli.job;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobRun;
import dev.synod.coordination.v1.JobState;
import dev.synod.job.JobTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The result of the latest planned time of a job, for a {@code job run --once} that has got no run. If that
 * exited with 0, Kubernetes would treat a failed Job as complete as soon as it starts a second pod.
 */
final class CurrentTime {
    private static final long POLL_MILLIS = 500;
    /** A pod that starts this close to a time is meant for it, whatever has happened before. */
    private static final long SKEW_SECONDS = 5;
    /** How long before its time a pod may start, because clocks differ. */
    private static final long EARLY_SECONDS_MAX = 300;

    private final SidecarOptions options;
    private final String name;
    /** Null for the default, which the record of the job has. */
    private final @Nullable Duration catchUp;
    private final Consumer<String> notices;
    private final long startSeconds = Instant.now().getEpochSecond();
    /** This client waits for only one future time, even if another client gets that one. */
    private OptionalLong awaited = OptionalLong.empty();
    /** It is chosen once, so that the success of a later time cannot hide its failure. */
    private OptionalLong planned = OptionalLong.empty();
    /** The token of the last run that this client has tried to repeat. */
    private long triedToken;
    private String said = "";

    CurrentTime(SidecarOptions options, String name, @Nullable Duration catchUp, Consumer<String> notices) {
        this.options = options;
        this.name = name;
        this.catchUp = catchUp;
        this.notices = notices;
    }

    /**
     * Waits for a time that is about to come, or while another client runs the time.
     *
     * @return true if it has succeeded or needs no run; false if the caller should ask for a run again
     * @throws CommandException if it has not succeeded
     */
    boolean awaitSuccess() throws InterruptedException {
        try (SidecarConnection sidecar = options.open()) {
            // A new job gets its record only under the lock.
            if (planned.isEmpty() && JobShow.find(sidecar, options.namespace(), name).isEmpty()) {
                awaitLock();
                return false;
            }
            Job job = read(sidecar);
            if (planned.isEmpty()) {
                long now = Instant.now().getEpochSecond();
                long next = job.getNext().getSeconds();
                boolean isComing = job.hasNext() && (next <= now
                        || awaited.orElse(next) == next && isNear(JobViews.times(job), next, now)
                                && (next - now <= SKEW_SECONDS || !mayRepeatFailure(job)));
                if (job.hasPaused() && (isComing || latest(job).isEmpty())) {
                    return acceptPause();
                }
                if (isComing) {
                    awaitNext(job, now);
                    return false;
                }
                planned = latest(job);
            }
            if (planned.isEmpty()) {
                throw notDue(job, "its latest time is older than the catch-up time, or than the job");
            }
            while (entries(job).getFirst().getOutcome() == JobOutcome.JOB_OUTCOME_RUNNING) {
                say("waiting for the run of the job %s on %s".formatted(name,
                        entries(job).getFirst().getIdentity()));
                Thread.sleep(POLL_MILLIS);
                job = read(sidecar);
            }
            return judge(job);
        }
    }

    /** Returns whether a pod that starts {@code now} was meant for the time {@code next}. */
    static boolean isNear(JobTimes times, long next, long now) {
        long early = next - now;
        return early <= EARLY_SECONDS_MAX && times.between(now - early, next - 1).findAny().isEmpty();
    }

    /** Kubernetes may have started this pod for a failed one. The next time must not hide that failure. */
    private static boolean mayRepeatFailure(Job job) {
        return job.getRunsCount() > 0 && job.getRuns(0).getAttempt() > 0
                && job.getRuns(0).getOutcome() != JobOutcome.JOB_OUTCOME_SUCCEEDED;
    }

    private void awaitNext(Job job, long now) throws InterruptedException {
        long next = job.getNext().getSeconds();
        if (next <= now) {
            awaitLock();
            return;
        }
        awaited = OptionalLong.of(next);
        say("waiting for the time %s of the job %s".formatted(JobViews.times(job).text(next), name));
        Thread.sleep(Duration.between(Instant.now(), Instant.ofEpochSecond(next)));
    }

    private void awaitLock() throws InterruptedException {
        say("a run of the job %s is due, and waits for the lock of the job".formatted(name));
        Thread.sleep(POLL_MILLIS);
    }

    private boolean acceptPause() {
        say("the job %s is paused".formatted(name));
        return true;
    }

    private Duration catchUp(Job job) {
        return catchUp != null ? catchUp : Duration.ofSeconds(job.getSpec().getCatchUp().getSeconds());
    }

    private CommandException notDue(Job job, String reason) {
        return new CommandException(ExitStatus.NO, """
                the job %s has not run, because %s; the catch-up time is %s, and the next time is %s. Check \
                that --schedule and --zone match the CronJob, and raise --catch-up if its pods start late. \
                To run the job now, repeat this command after synodctl job trigger %s -n %s"""
                .formatted(name, reason, Spans.text(catchUp(job)), JobViews.time(job, job.getNext()), name,
                        options.namespace()));
    }

    private Job read(SidecarConnection sidecar) {
        Job job = JobShow.read(sidecar, options.namespace(), name).getJobs(0);
        if (job.getState() == JobState.JOB_STATE_AHEAD) {
            throw new CommandException(ExitStatus.NO,
                    "the job %s has used a time in the future, and does not run; see synodctl job show %s"
                            .formatted(name, name));
        }
        return job;
    }

    /** The time of a trigger counts only if it is in the schedule. */
    private static OptionalLong latest(Job job) {
        JobTimes times = JobViews.times(job);
        return job.getRunsList().stream().filter(run -> !run.hasTrigger() || times.isPlanned(last(run)))
                .mapToLong(CurrentTime::last).max();
    }

    private static long last(JobRun run) {
        return (run.hasLastMissed() ? run.getLastMissed() : run.getPlanned()).getSeconds();
    }

    /** The entries for the chosen time, the newest first. */
    private List<JobRun> entries(Job job) {
        long time = planned.orElseThrow();
        List<JobRun> entries = job.getRunsList().stream()
                .filter(run -> run.getPlanned().getSeconds() <= time && time <= last(run)).toList();
        if (entries.isEmpty()) {
            throw new CommandException(ExitStatus.NO, "the job %s no longer shows the run for %s"
                    .formatted(name, JobViews.times(job).text(time)));
        }
        return entries;
    }

    private boolean judge(Job job) {
        List<JobRun> entries = entries(job);
        JobRun newest = entries.getFirst();
        String time = JobViews.times(job).text(planned.orElseThrow());
        Optional<JobRun> success = entries.stream()
                .filter(run -> run.getOutcome() == JobOutcome.JOB_OUTCOME_SUCCEEDED).findFirst();
        if (success.isPresent()) {
            // The end counts, because a run may take longer than the catch-up time.
            long end = success.get().getStarted().getSeconds() + success.get().getDuration().getSeconds();
            return acceptIfRecent(job, end,
                    "the run of the job %s for %s has already succeeded".formatted(name, time));
        }
        if (newest.getOutcome() == JobOutcome.JOB_OUTCOME_SKIPPED) {
            return acceptIfRecent(job, last(newest), "the job %s was paused at %s".formatted(name, time));
        }
        if (job.hasRepeat() && newest.equals(job.getRuns(0)) && newest.getFencingToken() != triedToken) {
            triedToken = newest.getFencingToken();
            return false;
        }
        boolean wasInterrupted = newest.getOutcome() == JobOutcome.JOB_OUTCOME_LOST
                || newest.getOutcome() == JobOutcome.JOB_OUTCOME_STOPPED;
        throw new CommandException(wasInterrupted ? ExitStatus.LOST : ExitStatus.NO,
                "the time %s has not succeeded; %s; synodctl job show %s says how to repeat it"
                        .formatted(time, JobViews.sentence(name, newest), name));
    }

    /** An old result says nothing about the time for which this pod was started. */
    private boolean acceptIfRecent(Job job, long seconds, String result) {
        if (seconds >= startSeconds - catchUp(job).toSeconds()) {
            say(result);
            return true;
        }
        if (job.hasPaused()) {
            return acceptPause();
        }
        throw notDue(job, "its result for %s is older than the catch-up time"
                .formatted(JobViews.times(job).text(planned.orElseThrow())));
    }

    private void say(String message) {
        if (!message.equals(said)) {
            notices.accept(message);
        }
        said = message;
    }
}
