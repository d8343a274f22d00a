package dev.synod.cli.job;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobRun;
import dev.synod.coordination.v1.JobState;
import dev.synod.job.JobTimes;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The result of the latest planned time of a job, for a {@code job run --once} that has got no run. If that
 * exited with 0, Kubernetes would treat a failed Job as complete as soon as it starts a second pod.
 */
final class CurrentTime {
    private static final long POLL_MILLIS = 500;

    private final SidecarOptions options;
    private final String name;
    private final Consumer<String> notices;
    /** It is chosen once, so that the success of a later time cannot hide its failure. */
    private OptionalLong planned = OptionalLong.empty();
    /** The token of the last run that this client has tried to repeat. */
    private long triedToken;
    private String said = "";

    CurrentTime(SidecarOptions options, String name, Consumer<String> notices) {
        this.options = options;
        this.name = name;
        this.notices = notices;
    }

    /**
     * Waits while another client runs the time.
     *
     * @return true if it has succeeded or needs no run; false if the caller should ask for a run again
     * @throws CommandException if it has not succeeded
     */
    boolean awaitSuccess() throws InterruptedException {
        try (SidecarConnection sidecar = options.open()) {
            if (planned.isEmpty() && waitsForLock(sidecar)) {
                say("a run of the job %s is due, and waits for the lock of the job".formatted(name));
                Thread.sleep(POLL_MILLIS);
                return false;
            }
            Job job = read(sidecar);
            if (planned.isEmpty() && !(isDue(job) && job.hasPaused())) {
                planned = latest(job);
            }
            if (planned.isEmpty()) {
                say((job.hasPaused() ? "the job %s is paused" : "no run of the job %s is due")
                        .formatted(name));
                return true;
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

    /** A new job gets its record only under the lock. */
    private boolean waitsForLock(SidecarConnection sidecar) {
        return JobShow.find(sidecar, options.namespace(), name).map(page -> page.getJobs(0))
                .map(job -> isDue(job) && !job.hasPaused()).orElse(true);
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

    private static boolean isDue(Job job) {
        return job.hasNext() && job.getNext().getSeconds() <= Instant.now().getEpochSecond();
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
        if (entries.stream().anyMatch(run -> run.getOutcome() == JobOutcome.JOB_OUTCOME_SUCCEEDED)) {
            say("the run of the job %s for %s has already succeeded".formatted(name, time));
            return true;
        }
        if (newest.getOutcome() == JobOutcome.JOB_OUTCOME_SKIPPED) {
            say("the job %s was paused at %s".formatted(name, time));
            return true;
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

    private void say(String message) {
        if (!message.equals(said)) {
            notices.accept(message);
        }
        said = message;
    }
}
