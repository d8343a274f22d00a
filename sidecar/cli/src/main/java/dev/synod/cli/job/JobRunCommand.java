package dev.synod.cli.job;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.failure.Unanswered;
import dev.synod.cli.child.Completion;
import dev.synod.cli.child.GuardedChild;
import dev.synod.cli.child.ReleaseOnExit;
import dev.synod.cli.child.UserCommand;
import dev.synod.cli.command.DaemonOption;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.ClientOptions;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Job;
import dev.synod.client.Run;
import dev.synod.client.Run.Outcome;
import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command for each planned time of a job that this client gets. */
@Command(name = "run",
        customSynopsis = "synodctl job run [OPTION]... NAME --schedule SCHEDULE -- COMMAND [ARGUMENT]...",
        description = {"Run a command on a schedule, each time on only one replica.",
            "",
            """
                    Start this in every replica. For each time of the schedule (a planned time), at most one \
                    run starts, and runs do not overlap. The command finds the name of the job in \
                    SYNOD_JOB_NAME, the planned time in SYNOD_PLANNED_TIME (such as 2027-01-04T03:00:00Z), \
                    the number of the attempt in SYNOD_JOB_ATTEMPT, true or false in SYNOD_JOB_TRIGGERED, \
                    and the fencing token in SYNOD_FENCING_TOKEN. A run succeeds if the command exits with \
                    0. After any run, synodctl waits for the next one.""",
            "",
            """
                    A command that ends after a signal may have stopped early. So its run is recorded as \
                    lost, even with the status 0, unless the command has created the file that \
                    SYNOD_FINISHED_FILE names.""",
            "",
            """
                    A run holds the lock NAME until the command and all processes that it started have \
                    ended. If the lock cannot be renewed in time, they are asked to end (TERM), and killed \
                    (KILL) before another run can start. The run is then recorded as lost. After job stop \
                    and at --time-limit, the processes get TERM, and KILL follows at most --ttl later.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "any:with --once, the exit status of the command",
            "0:with --once, also if the latest planned time has succeeded elsewhere, or the job is paused",
            "1:with --once, the latest planned time has failed elsewhere, was missed, or is too old",
            "64:the schedule or another setting is invalid, or the command cannot be started",
            "69:no sidecar answers at the start; with --once, also if the cluster has no quorum",
            "76:with --once, the run was lost or stopped, or has exceeded its time limit"},
        footer = {"", "Examples:",
            "  synodctl job run report --schedule '0 3 * * *' --zone Europe/Berlin -- ./report.sh",
            "  synodctl job run export --schedule @daily --finish-within 10m --retries 3 -- ./export.sh",
            "  synodctl job run sync --schedule '@every 5m' --attempts 3 -- ./sync.sh",
            "  synodctl job run report --schedule @daily --once -- ./report.sh       # in a CronJob"})
final class JobRunCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 20;
    private static final long PAUSE_MILLIS = 1_000;
    private static final String FINISH_SECONDS = "25";
    /** The exit statuses after INT and TERM, which a terminal or a supervisor also sends to the command. */
    private static final List<Integer> SIGNALLED = List.of(130, 143);

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private ClientOptions client = new ClientOptions();

    @Mixin private DaemonOption daemons = new DaemonOption();

    // spotless:off
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the job.")
    private String name = "";

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND",
            description = "The command to run and its arguments, after --.")
    private List<String> command = new ArrayList<>();

    @Option(names = "--schedule", paramLabel = "SCHEDULE", required = true,
            description = """
                    The five fields of a CronJob, such as '0 3 * * *'; a word such as @daily; or an \
                    interval, such as '@every 5m'.""")
    private String schedule = "";

    @Option(names = "--zone", paramLabel = "ZONE",
            description = """
                    The time zone of the schedule, such as Europe/Berlin; default UTC. It is required if \
                    the variable TZ names another zone.""")
    private String zone = "";

    @Option(names = "--catch-up", paramLabel = "DURATION", converter = Spans.class,
            description = """
                    How late a run may start, like startingDeadlineSeconds of a CronJob. After that, it is \
                    recorded as missed. Default 1h, or the interval of an @every schedule.""")
    private @Nullable Duration catchUp;

    @Option(names = "--attempts", paramLabel = "N", defaultValue = "1",
            description = """
                    Start a run up to N times in total if it is lost, for example because its pod dies; \
                    default ${DEFAULT-VALUE}. If N is above 1, a run that a graceful shutdown interrupts \
                    does not use up an attempt. For runs that fail, see --retries.""")
    private int attempts;

    @Option(names = "--retries", paramLabel = "N", defaultValue = "0",
            description = """
                    Repeat a failed run up to N times, at most 20, after a delay that doubles each time; \
                    default ${DEFAULT-VALUE}. Cannot be used with --once.""")
    private int retries;

    @Option(names = "--time-limit", paramLabel = "DURATION", converter = Spans.class,
            description = "Stop a run that takes longer, which then counts as failed; default no limit.")
    private @Nullable Duration timeLimit;

    @Option(names = "--finish-within", paramLabel = "DURATION", converter = Spans.class,
            description = """
                    When synodctl is asked to end, take no new run, and let the current one continue for \
                    DURATION before it gets TERM; default $SYNOD_FINISH_SECONDS, else 25s. Give the pod a \
                    longer terminationGracePeriodSeconds.""")
    private @Nullable Duration finishWithin;

    @Option(names = "--once",
            description = """
                    Run the command only if a planned time is due, and then exit. If none is due, wait for \
                    the next one if it is at most 5m away and nearer than the last one. If another client \
                    has taken the time, wait for its run, and fail unless it has succeeded.""")
    private boolean once;
    // spotless:on

    @Override
    public Integer call() throws InterruptedException {
        if (command.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE, """
                    there is no command to run: write it after --, as in synodctl job run %s --schedule \
                    @daily -- ./job.sh; see synodctl job run --help"""
                    .formatted(name));
        }
        UserCommand.check(command); // now, and not at the first planned time
        refuseAmbiguousZone();
        Duration finish = finishWithin != null ? finishWithin : defaultFinishWithin();
        try (ReleaseOnExit exit = new ReleaseOnExit(finish);
                Notices.OfClient _ = new Notices.OfClient(spec);
                Coordination coordination = client.withoutSession(options)) {
            Job job = ClientOptions.checked(() -> job(coordination).finishWithin(finish));
            var current = new CurrentTime(options, name, catchUp, this::say);
            while (true) {
                Optional<Run> due = once ? next(job) : awaitRun(job);
                if (due.isEmpty() && current.awaitSuccess()) {
                    return ExitStatus.OK.status();
                }
                OptionalInt status = due.isEmpty() ? OptionalInt.empty() : perform(due.get(), exit);
                if (once && status.isPresent()) {
                    return status.getAsInt();
                }
                exit.waitsAgain();
            }
        }
    }

    private static Duration defaultFinishWithin() {
        String seconds = System.getenv().getOrDefault("SYNOD_FINISH_SECONDS", FINISH_SECONDS);
        if (!seconds.matches("[0-9]{1,9}")) {
            throw new CommandException(ExitStatus.USAGE,
                    "SYNOD_FINISH_SECONDS is '%s'; allowed: whole seconds, such as 25".formatted(seconds));
        }
        return Duration.ofSeconds(Long.parseLong(seconds));
    }

    private Job job(Coordination coordination) {
        Job job = coordination.job(name, schedule).zone(zone).attempts(attempts).retries(retries);
        job = timeLimit == null ? job : job.timeLimit(timeLimit);
        return catchUp == null ? job : job.catchUp(catchUp);
    }

    /** Other schedulers use the variable, but replicas must agree on the zone. */
    private void refuseAmbiguousZone() {
        String variable = Objects.requireNonNullElse(System.getenv("TZ"), "");
        if (!variable.matches("|(Etc/)?UTC0?") && zone.isEmpty()
                && !schedule.strip().matches("(?is)((CRON_)?TZ=|@every).*")) {
            throw new CommandException(ExitStatus.USAGE,
                    "TZ is %s, but schedules ignore it; add --zone with that zone, or --zone UTC"
                            .formatted(variable));
        }
    }

    /** Outlasts what somebody else can repair, such as a full state or a foreign value. */
    private Optional<Run> awaitRun(Job job) throws InterruptedException {
        for (ErrorReason reported = null;; Thread.sleep(PAUSE_MILLIS)) {
            try {
                return next(job);
            } catch (CoordinationException e) {
                if (e.status() != Status.Code.RESOURCE_EXHAUSTED
                        && e.status() != Status.Code.FAILED_PRECONDITION) {
                    throw e;
                }
                if (e.reason() != reported) {
                    say("the job %s does not run, and keeps trying: %s".formatted(name, e.getMessage()));
                }
                reported = e.reason();
            }
        }
    }

    private Optional<Run> next(Job job) throws InterruptedException {
        try {
            return once ? job.dueRun() : Optional.of(job.awaitRun());
        } catch (CoordinationException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE) {
                throw new CommandException(ExitStatus.UNAVAILABLE, Unanswered.ofSidecar(options.endpoint())
                        .silent("tried for " + Spans.text(options.timeout())), e);
            }
            throw e;
        }
    }

    /**
     * Runs the command, and records the outcome.
     *
     * @return the exit status for {@code --once}; empty if the command was not started
     */
    private OptionalInt perform(Run run, ReleaseOnExit exit) throws InterruptedException {
        Ending ending = Ending.NOT_STARTED;
        try (Completion completion = new Completion()) {
            GuardedChild child = new GuardedChild(command, Map.of(
                    "SYNOD_JOB_NAME", name,
                    "SYNOD_PLANNED_TIME", run.planned().toString(),
                    "SYNOD_JOB_ATTEMPT", Integer.toString(run.attempt()),
                    "SYNOD_JOB_TRIGGERED", Boolean.toString(run.isTriggered()),
                    "SYNOD_FENCING_TOKEN", run.fencingToken().toString(),
                    Completion.VARIABLE, completion.file().toString()), client.ttl(), () -> keptFor(run),
                    this::say).allowingDaemons(daemons.isAllowed());
            run.onLost(loss -> child.stopWithin(client.ttl()));
            try {
                if (isGuaranteed(run)) {
                    say("%s starts, with the token %s".formatted(run, run.fencingToken()));
                    var _ = child.run(exit);
                }
            } finally {
                // NOT_STARTED for a command that has started would let its planned time start twice.
                if (child.hasStarted()) {
                    ending = Ending.LOST; // also if the next line throws
                    ending = judge(run, child, completion, exit);
                }
            }
        } finally {
            record(run, ending);
        }
        return ending.equals(Ending.NOT_STARTED) ? OptionalInt.empty() : OptionalInt.of(ending.status());
    }

    /**
     * How a run has ended.
     *
     * @param status the exit status for {@code --once}
     * @param isGraceful whether a shutdown has interrupted it, as in a rollout, so that it uses no attempt
     */
    private record Ending(Outcome outcome, int status, boolean isGraceful) {
        static final Ending NOT_STARTED = new Ending(Outcome.NOT_STARTED, 0, false);
        static final Ending LOST = new Ending(Outcome.LOST, ExitStatus.LOST.status(), false);
        static final Ending SHUT_DOWN = new Ending(Outcome.LOST, ExitStatus.LOST.status(), true);
    }

    private Ending judge(Run run, GuardedChild child, Completion completion, ReleaseOnExit exit) {
        int status = child.exitStatus().orElse(-1);
        boolean isShutDown = exit.hasSignalled() || completion.wasSignalledByOthers()
                || exit.isAsked() && (child.isStopped() || SIGNALLED.contains(status));
        boolean isSignalled = isShutDown || child.isStopped();
        if (status == 0 && (!isSignalled || completion.isDeclared())) {
            run.markFinished();
            if (isShutDown || !isSignalled) {
                say(run + " has succeeded");
                return new Ending(Outcome.SUCCEEDED, status, false);
            }
            // The sidecar records a stop, an exceeded time limit and a lost lock, whatever is reported.
            say("%s has finished, but only after its signal: %s".formatted(run,
                    GuardedChild.whyEnded(run::ensureHeld)));
            return new Ending(Outcome.SUCCEEDED, ExitStatus.LOST.status(), false);
        }
        if (isShutDown) {
            say(run + " was lost, because synodctl was asked to end" + (status == 0
                    ? "; if the command has completed its work, let it create $" + Completion.VARIABLE
                    : ""));
            return Ending.SHUT_DOWN;
        }
        if (isSignalled || child.exitStatus().isEmpty()) {
            say("%s %s, and the command was stopped: %s".formatted(run,
                    run.stoppingFor().isZero() ? "was lost" : "was asked to stop",
                    GuardedChild.whyEnded(run::ensureHeld)));
            return Ending.LOST;
        }
        say("%s has failed with the exit status %s".formatted(run, status));
        return new Ending(Outcome.FAILED, status, false);
    }

    private void record(Run run, Ending ending) {
        Outcome outcome = ending.outcome();
        boolean isStored = ending.isGraceful()
                ? run.endByShutdown()
                : run.end(outcome, outcome == Outcome.FAILED ? "exit status " + ending.status() : "");
        if (!isStored && outcome != Outcome.LOST && !(outcome != Outcome.NOT_STARTED && run.awaitStored())) {
            say("the cluster has not confirmed this outcome, and may record the run as lost");
        }
    }

    /** How long no other run can start. A stop may arrive between the two calls, so their order matters. */
    private static Duration keptFor(Run run) {
        Duration guaranteed = run.guaranteedFor();
        return guaranteed.isZero() ? run.stoppingFor() : guaranteed;
    }

    /**
     * Waits until the guarantee has been renewed, or the run is lost. On the rest of an old guarantee, the
     * command would be stopped at once, and its planned time would be used up.
     */
    private boolean isGuaranteed(Run run) throws InterruptedException {
        while (run.guaranteedFor().compareTo(client.ttl().dividedBy(2)) <= 0) {
            if (!run.isHeld()) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return true;
    }

    private void say(String message) {
        Notices.of(spec).accept(message);
    }
}
