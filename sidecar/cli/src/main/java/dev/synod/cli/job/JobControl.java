package dev.synod.cli.job;

import com.google.protobuf.Timestamp;
import dev.synod.admin.failure.CallFailure;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Printable;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.command.Times;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.ControlJobRequest;
import dev.synod.coordination.v1.ControlJobResponse;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.JobAction;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobRun;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.temporal.Temporal;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command that changes when a job runs. */
abstract class JobControl implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin SidecarOptions options = new SidecarOptions();

    @Mixin OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the job.")
    String name = "";

    @Option(names = "--by", paramLabel = "TEXT",
            description = "Your name, which others see in the job; default the user of this process.")
    private String by = System.getProperty("user.name", "").replace("?", ""); // ? is a user without a name
    // spotless:on

    ControlJobRequest.Builder request(JobAction action) {
        return ControlJobRequest.newBuilder().setNamespace(options.namespace()).setName(name)
                .setAction(action).setBy(by);
    }

    final ControlJobResponse send(SidecarConnection sidecar, JobAction action) {
        return sidecar.jobs().controlJob(request(action).build());
    }

    /** Sends the action, prints one of the sentences about the job, and returns whether that has changed. */
    final boolean control(JobAction action, UnaryOperator<String> changed, UnaryOperator<String> unchanged) {
        ControlJobResponse response;
        try (SidecarConnection sidecar = options.open()) {
            response = send(sidecar, action);
        }
        Tree tree =
                new Tree().with("changed", response.getChanged()).with("revision", response.getRevision());
        Receipt.print(output, action == JobAction.JOB_ACTION_TRIGGER
                ? tree.with("triggerId", response.getTriggerId())
                : tree, () -> (response.getChanged() ? changed : unchanged).apply("the job " + name) + "\n");
        return response.getChanged();
    }

    /** Asks for one more run. */
    @Command(name = "trigger",
            description = {"Run a job now, on one replica.",
                "",
                """
                        The run starts when no other run is active, and does not change the schedule. Only \
                        one trigger can wait: a second trigger adds no run, and is refused if it is for \
                        another planned time.""",
                ""},
            exitCodeListHeading = "Exit status:%n",
            exitCodeList = {"0:the trigger is stored; with --wait, its run has succeeded",
                "1:the job is missing or refuses the trigger; with --wait, also if the run did not succeed"},
            footer = {"", "Examples:",
                "  synodctl job trigger report --wait",
                "  synodctl job trigger report --for 2027-01-04 --wait",
                "  synodctl job trigger report --for 2027-01-04T03:00:00Z"})
    static final class Trigger extends JobControl {
        private static final long POLL_MILLIS = 500;
        /** A job notices a trigger within this time, unless its client has hundreds of jobs. */
        private static final int POLLS_BEFORE_NOTICE = 4;
        private static final int POLLS_BETWEEN_NOTICES = 120;

        private final CountDownLatch inputEnded = new CountDownLatch(1);
        private @Nullable Long planned;

        // spotless:off
        @Option(names = "--for", paramLabel = "TIME", converter = Times.class, description = """
                Run the job for this past time of its schedule, to repeat a failed or missed run (backfill). \
                TIME is a date, if the job runs only once on that day; a time in the zone of the job; or a \
                time with an offset or a zone.""")
        private @Nullable Temporal pastTime;

        @Option(names = "--wait", description = "Wait until the run and its retries have ended.")
        private boolean waits;

        @Option(names = "--wait-for", paramLabel = "ID",
                description = "Add no trigger, but wait for the earlier one with this triggerId.")
        private @Nullable Long earlier;

        /** For kubectl exec, which does not end its command when it is interrupted. */
        @Option(names = "--attached", hidden = true)
        private boolean endsWithInput;
        // spotless:on

        @Override
        ControlJobRequest.Builder request(JobAction action) {
            return planned == null
                    ? super.request(action)
                    : super.request(JobAction.JOB_ACTION_TRIGGER_FOR)
                            .setPlanned(Timestamp.newBuilder().setSeconds(planned));
        }

        @Override
        public Integer call() throws InterruptedException {
            if (pastTime != null && earlier != null) {
                throw new CommandException(ExitStatus.USAGE, "--for has no effect with --wait-for");
            }
            String forTime = pastTime == null ? "" : " for " + choose(pastTime);
            if (!waits && earlier == null) {
                control(JobAction.JOB_ACTION_TRIGGER,
                        job -> "triggered " + job + forTime,
                        job -> job + " already has a trigger that waits");
                return ExitStatus.OK.status();
            }
            if (endsWithInput) {
                Thread.ofPlatform().daemon().name("input").start(this::readInput);
            }
            JobRun run;
            try (SidecarConnection sidecar = options.open()) {
                run = earlier != null ? awaitEnd(sidecar, earlier) : triggerAndAwaitEnd(sidecar);
            }
            Receipt.print(output, JobViews.tree(run), () -> JobViews.sentence(name, run) + "\n");
            return (run.getOutcome() == JobOutcome.JOB_OUTCOME_SUCCEEDED ? ExitStatus.OK : ExitStatus.NO)
                    .status();
        }

        private JobRun triggerAndAwaitEnd(SidecarConnection sidecar) throws InterruptedException {
            long id = send(sidecar, JobAction.JOB_ACTION_TRIGGER).getTriggerId();
            try {
                return awaitEnd(sidecar, id);
            } catch (StatusRuntimeException e) {
                CallFailure failure = CallFailure.of(e);
                throw new CommandException(failure.status(),
                        "the trigger is stored, but its run cannot be read: %s; continue with --wait-for %s"
                                .formatted(failure.message(), id),
                        e);
            }
        }

        /** Sets the planned time, and returns it for people. */
        private String choose(Temporal given) {
            Job job;
            try (SidecarConnection sidecar = options.open()) {
                job = JobShow.read(sidecar, options.namespace(), name).getJobs(0);
            } catch (StatusRuntimeException e) {
                if (!(given instanceof Instant) || e.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                    throw e;
                }
                job = Job.getDefaultInstance(); // a trigger needs only the right to write
            }
            long seconds = new PastTimes(job).meantBy(given);
            planned = seconds;
            return JobViews.times(job).text(seconds);
        }

        private void readInput() {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // This is an end too.
            }
            inputEnded.countDown();
        }

        private void pause() throws InterruptedException {
            if (inputEnded.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new CommandException(ExitStatus.UNAVAILABLE, "the connection to kubectl has ended");
            }
        }

        private JobRun awaitEnd(SidecarConnection sidecar, long id) throws InterruptedException {
            String reported = "";
            for (int polls = 1;; polls++) {
                Job job = read(sidecar);
                JobRun run = job.getRunsList().stream()
                        .filter(each -> each.hasTrigger() && each.getTrigger().getId() == id)
                        .findFirst().orElse(null);
                if (run == null && !(job.hasTrigger() && job.getTrigger().getId() == id)) {
                    throw new CommandException(ExitStatus.NO, """
                            the job %s no longer shows this trigger: it was deleted, a sidecar of an earlier \
                            release has changed it, or ten later runs have ended""".formatted(name));
                }
                if (run != null && run.getOutcome() != JobOutcome.JOB_OUTCOME_RUNNING
                        && !(job.hasRepeat() && run.equals(job.getRuns(0)))) {
                    return run;
                }
                String awaited =
                        JobViews.awaited(job, run)
                                + (job.getProblem().isEmpty() ? "" : "; " + job.getProblem());
                if (polls >= POLLS_BEFORE_NOTICE
                        && (!awaited.equals(reported) || polls % POLLS_BETWEEN_NOTICES == 0)) {
                    Notices.of(spec).accept("waiting for " + Printable.line(awaited));
                    reported = awaited;
                }
                pause();
            }
        }

        /** A long run outlasts elections and restarts of sidecars. */
        private Job read(SidecarConnection sidecar) throws InterruptedException {
            for (boolean isReported = false;; isReported = true) {
                try {
                    return JobShow.read(sidecar, options.namespace(), name).getJobs(0);
                } catch (StatusRuntimeException e) {
                    CallFailure failure = CallFailure.of(e);
                    if (failure.status() != ExitStatus.UNAVAILABLE) {
                        throw e;
                    }
                    if (!isReported) {
                        Notices.of(spec).accept("still waiting for the run: " + failure.message());
                    }
                    pause();
                    sidecar.reconnect();
                }
            }
        }
    }

    /** Pauses a job. */
    @Command(name = "pause",
            description = {"Start no further run of a job until it is resumed.",
                "",
                """
                        A current run continues. The pause outlasts restarts and rollouts, and the job \
                        raises no alert meanwhile.""",
                ""},
            footer = {"", "Examples:",
                "  synodctl job pause report --by ann"})
    static final class Pause extends JobControl {
        @Override
        public Integer call() {
            control(JobAction.JOB_ACTION_PAUSE, job -> "paused " + job, job -> job + " was already paused");
            return ExitStatus.OK.status();
        }
    }

    /** Ends a pause. */
    @Command(name = "resume",
            description = "Resume a paused job. Runs that were due during the pause are skipped.",
            footer = {"", "Examples:",
                "  synodctl job resume report"})
    static final class Resume extends JobControl {
        @Override
        public Integer call() {
            control(JobAction.JOB_ACTION_RESUME, job -> "resumed " + job, job -> job + " was not paused");
            return ExitStatus.OK.status();
        }
    }

    /** Stops a run. */
    @Command(name = "stop",
            description = {"Stop the current run of a job.",
                "",
                """
                        The run is asked to stop (a command gets TERM), is recorded as stopped, and is not \
                        repeated. It keeps the lock of the job until its work has ended. If no run is \
                        active, this cancels a waiting trigger or retry. Later planned times run as \
                        usual.""",
                ""},
            exitCodeListHeading = "Exit status:%n",
            exitCodeList = {"0:the request is stored", "1:there is no such job, or nothing to stop"},
            footer = {"", "Examples:",
                "  synodctl job stop report",
                "  synodctl job stop report --force       # the run hangs"})
    static final class Stop extends JobControl {
        // spotless:off
        @Option(names = "--force", description = """
                Free the lock of the job at once, for a run that does not stop. Its work may then still be \
                running when another replica starts the next run.""")
        private boolean isForced;
        // spotless:on

        @Override
        public Integer call() {
            return (control(isForced ? JobAction.JOB_ACTION_FORCE_STOP : JobAction.JOB_ACTION_STOP,
                    job -> "stopping the run of " + job,
                    job -> job + " has no run to stop") ? ExitStatus.OK : ExitStatus.NO).status();
        }
    }
}
