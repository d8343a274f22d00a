package dev.synod.cli.election;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.child.GuardedChild;
import dev.synod.cli.child.ReleaseOnExit;
import dev.synod.cli.command.DaemonOption;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.ClientOptions;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.HostName;
import dev.synod.client.Leadership;
import dev.synod.client.LeadershipListener;
import dev.synod.client.LockLostException;
import dev.synod.client.Loss;
import dev.synod.client.SessionExpiredException;
import dev.synod.client.SessionState;
import dev.synod.client.Value;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command while a candidate leads. */
@Command(name = "run",
        customSynopsis = "synodctl election run [OPTION]... NAME -- COMMAND [ARGUMENT]...",
        description = {"Take part in an election, and run a command only while leading.",
            "",
            """
                    Waits until the candidate leads, runs the command, and resigns when the command and all \
                    processes that it started have ended. The command finds the name of the election in \
                    SYNOD_ELECTION_NAME, the name of the candidate in SYNOD_CANDIDATE_ID, and the fencing \
                    token in SYNOD_FENCING_TOKEN.""",
            "",
            """
                    If the leadership cannot be renewed in time, the processes are asked to end (TERM), and \
                    killed (KILL) before another candidate can lead. If the leadership is taken away, they \
                    are killed at once.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "any:the exit status of the command",
            "69:no sidecar answers, or the cluster has no quorum",
            "75:the candidate did not lead within --wait",
            """
                    76:the leadership was lost while the command ran, and the command was stopped; or the \
                    candidate was removed before it led. Not with --again"""},
        footer = {"", "Examples:",
            "  synodctl election run scheduler -- ./run-scheduler",
            "  synodctl election run scheduler --id pod-1 --again -- ./run-scheduler"})
final class ElectionRun implements Callable<Integer> {
    private static final long RENEW_PAUSE_MILLIS = 250;
    private static final long POLL_MILLIS = 50;

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private ClientOptions client = new ClientOptions();

    @Mixin private DaemonOption daemons = new DaemonOption();

    // spotless:off
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME",
            description = "The name of the election.")
    private String name = "";

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND",
            description = "The command to run and its arguments, after --.")
    private List<String> command = new ArrayList<>();

    @Option(names = "--id", paramLabel = "ID",
            description = "The name of the candidate; default $POD_NAME, else the name of the host.")
    private @Nullable String id;

    @Option(names = "--proclaim", paramLabel = "TEXT", defaultValue = "",
            description = "Text that others see while the candidate leads, such as its address.")
    private String proclaimed = "";

    @Option(names = "--wait", paramLabel = "DURATION", converter = Spans.class,
            description = """
                    Give up if the candidate does not lead within DURATION, such as 30s. By default it \
                    waits without a limit.""")
    private @Nullable Duration patience;

    @Option(names = "--again",
            description = """
                    If the leadership is lost, wait until the candidate leads again, and run the command \
                    again.""")
    private boolean again;
    // spotless:on

    /** Leaderships that were lost. */
    private final Set<Leadership> lost = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Running running;

    /** The command of a leadership; {@code ended} is completed when all its processes have ended. */
    private record Running(Leadership leadership, GuardedChild child, CompletableFuture<Void> ended) {}

    @Override
    public Integer call() throws InterruptedException {
        if (name.isEmpty() || command.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE, (name.isEmpty()
                    ? "the name of the election is missing"
                    : """
                            there is no command to run: write it after --, as in synodctl election run %s \
                            -- ./job.sh"""
                            .formatted(name))
                    + "; see synodctl election run --help");
        }
        try (ReleaseOnExit exit = new ReleaseOnExit(); Coordination coordination = client.connect(options)) {
            while (true) {
                try (Candidacy candidacy = ClientOptions.checked(() -> coordination.election(name)
                        .candidate(candidate()).proclaiming(Value.of(proclaimed)).start(new Listener()))) {
                    return stand(candidacy, coordination, exit);
                } catch (SessionExpiredException | LockLostException over) {
                    if (!again) {
                        throw new CommandException(ExitStatus.LOST, "the candidate was removed from " + name
                                + " before it became the leader: " + (over instanceof LockLostException left
                                        ? left.loss().text()
                                        : "its session expired"),
                                over);
                    }
                }
                renewed(coordination);
            }
        }
    }

    /**
     * Waits for the leadership and runs the command, again if necessary, until the command ends by itself.
     *
     * @throws SessionExpiredException if the candidacy ended with its session
     * @throws LockLostException if the candidacy ended for another reason
     */
    private int stand(Candidacy candidacy, Coordination coordination, ReleaseOnExit exit)
            throws InterruptedException {
        while (true) {
            Leadership leadership = candidacy.await(atMost()).orElseThrow(this::notElected);
            Duration ttl = coordination.session().ttl();
            if (!isGuaranteed(leadership, ttl)) {
                continue;
            }
            OptionalInt status = run(leadership, ttl, exit);
            if (status.isPresent()) {
                return status.getAsInt();
            }
            if (!again) {
                throw new CommandException(ExitStatus.LOST,
                        "the leadership of %s was lost, and the command was stopped: %s"
                                .formatted(name, GuardedChild.whyEnded(leadership::ensureHeld)));
            }
        }
    }

    private Duration atMost() {
        return patience == null ? Duration.ofDays(100_000) : patience;
    }

    private CommandException notElected() {
        return new CommandException(ExitStatus.BUSY,
                "%s did not become the leader of %s within %s; synodctl election show %s shows the leader"
                        .formatted(candidate(), name, Spans.rough(atMost()), name));
    }

    /** Opens a new session if the previous one has expired. Waits for a sidecar that does not answer. */
    private void renewed(Coordination coordination) throws InterruptedException {
        long began = System.nanoTime();
        while (coordination.session().state() == SessionState.EXPIRED) {
            try {
                coordination.renew();
            } catch (CoordinationException e) {
                boolean passes = e.status() == Status.Code.UNAVAILABLE
                        || e.status() == Status.Code.DEADLINE_EXCEEDED;
                if (!passes || System.nanoTime() - began > atMost().toNanos()) {
                    throw e;
                }
                Thread.sleep(RENEW_PAUSE_MILLIS);
            }
        }
    }

    private String candidate() {
        return id != null ? id : HostName.current();
    }

    private OptionalInt run(Leadership leadership, Duration ttl, ReleaseOnExit exit)
            throws InterruptedException {
        GuardedChild child = new GuardedChild(command, Map.of(
                "SYNOD_ELECTION_NAME", name,
                "SYNOD_CANDIDATE_ID", candidate(),
                "SYNOD_FENCING_TOKEN", leadership.fencingToken().toString()), ttl, leadership::guaranteedFor,
                Notices.of(spec)).allowingDaemons(daemons.isAllowed());
        var ended = new CompletableFuture<Void>();
        running = new Running(leadership, child, ended);
        try {
            return child.run(exit);
        } finally {
            ended.complete(null);
        }
    }

    /**
     * Waits until the guarantee has been renewed, or the leadership is lost. The command must not start on
     * the rest of an old guarantee: it would be stopped at once, and started again, until that guarantee
     * ends.
     */
    private boolean isGuaranteed(Leadership leadership, Duration ttl) throws InterruptedException {
        while (!lost.contains(leadership)) {
            if (leadership.guaranteedFor().compareTo(ttl.dividedBy(2)) > 0) {
                return true;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return false;
    }

    private final class Listener implements LeadershipListener {
        @Override
        public void onElected(Leadership leadership) {
            // Candidacy.await() returns the leadership
        }

        @Override
        public void onDeposed(Leadership leadership, Loss why) {
            lost.add(leadership);
            Running command = running;
            if (command != null && command.leadership().equals(leadership)) {
                command.child().checkGuarantee();
                command.ended().join(); // the next leader is elected when this method returns
            }
        }
    }
}
