package dev.synod.cli.lock;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.child.GuardedChild;
import dev.synod.cli.child.ReleaseOnExit;
import dev.synod.cli.command.DaemonOption;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.ClientOptions;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.FencingToken;
import dev.synod.client.LockHandle;
import dev.synod.client.LockMode;
import dev.synod.client.LockSet;
import dev.synod.client.LockTimeoutException;
import dev.synod.client.NamedLock;
import dev.synod.client.NamedLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command under a lock. */
@Command(name = "run",
        customSynopsis = "synodctl lock run [OPTION]... NAME[,NAME]... -- COMMAND [ARGUMENT]...",
        description = {"Run a command while holding a lock.",
            "",
            """
                    Waits for the lock, runs the command, and releases the lock when the command and all \
                    processes that it started have ended. The command finds the name of the lock in \
                    SYNOD_LOCK_NAME and the fencing token in SYNOD_FENCING_TOKEN.""",
            "",
            """
                    Several names with commas between them are acquired together. Commands with overlapping \
                    sets never deadlock, in whatever order they name them. Both variables then have a list \
                    with commas, in the order of your names. The loss of any lock stops the command.""",
            "",
            """
                    If the lock cannot be renewed in time, the processes are asked to end (TERM), and \
                    killed (KILL) before another client can acquire the lock. If somebody breaks the lock, \
                    they are killed at once. A machine that was suspended can still miss this: pass the \
                    fencing token to the resource that the lock protects, so that the resource can reject \
                    stale writes.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "any:the exit status of the command",
            "69:no sidecar answers, or the cluster has no quorum",
            "75:the lock could not be acquired within --wait",
            "76:the lock was lost while the command ran, and the command was stopped"},
        footer = {"", "Examples:",
            "  synodctl lock run site -- ./publish.sh",
            "  synodctl lock run site --wait 0s -- ./publish.sh       # only if the lock is free",
            "  synodctl lock run site,images -- ./publish.sh",
            "  synodctl lock run reports --shared -- ./read.sh",
            "  synodctl lock run downloads --permits 3 --wait 10m -- ./fetch.sh"})
final class LockRun implements Callable<Integer> {
    private static final Duration WITHOUT_LIMIT = Duration.ofDays(100_000);

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private ClientOptions client = new ClientOptions();

    @Mixin private DaemonOption daemons = new DaemonOption();

    // spotless:off
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME",
            description = "The name of the lock, or up to 16 names with commas between them.")
    private String name = "";

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND",
            description = "The command to run and its arguments, after --.")
    private List<String> command = new ArrayList<>();

    @Option(names = "--shared", description = "Share the lock with other holders that also use --shared.")
    private boolean shared;

    @Option(names = "--permits", paramLabel = "N", defaultValue = "0",
            description = """
                    Use the lock as a semaphore that up to N clients can hold. If holders give different \
                    numbers, the smallest applies.""")
    private int permits;

    @Option(names = "--wait", paramLabel = "DURATION", converter = Spans.class,
            description = """
                    Give up if the lock cannot be acquired within DURATION, such as 30s; 0s tries once. By \
                    default it waits without a limit.""")
    private Duration patience = WITHOUT_LIMIT;
    // spotless:on

    @Override
    public Integer call() throws InterruptedException {
        if (name.isEmpty() || command.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE, (name.isEmpty()
                    ? "the name of the lock is missing"
                    : "there is no command to run: write it after --, as in synodctl lock run %s -- ./job.sh"
                            .formatted(name))
                    + "; see synodctl lock run --help");
        }
        if (shared && permits != 0 || permits < 0 || permits > 65_536) {
            throw new CommandException(ExitStatus.USAGE, shared && permits > 0
                    ? "--shared and --permits cannot be used together"
                    : "--permits is " + permits + "; allowed: 1 to 65536");
        }
        List<String> names = names();
        try (ReleaseOnExit exit = new ReleaseOnExit(); Coordination coordination = client.connect(options)) {
            Duration ttl = coordination.session().ttl();
            if (names.size() > 1) {
                NamedLocks locks = ClientOptions.checked(() -> coordination.lockAll(names));
                try (LockSet set = acquired(shared ? locks.shared() : locks)) {
                    GuardedChild child =
                            child(names.stream().map(set::fencingToken), ttl, set::guaranteedFor);
                    set.onLost(loss -> child.checkGuarantee());
                    return run(child, exit, "one of the locks", set::ensureHeld);
                }
            }
            NamedLock lock = ClientOptions.checked(() -> coordination.lock(name));
            lock = shared ? lock.mode(LockMode.SHARED) : permits > 0 ? lock.permits(permits) : lock;
            try (LockHandle handle = acquired(lock)) {
                GuardedChild child = child(Stream.of(handle.fencingToken()), ttl, handle::guaranteedFor);
                handle.onLost(loss -> child.checkGuarantee());
                return run(child, exit, "the lock", handle::ensureHeld);
            }
        }
    }

    private List<String> names() {
        List<String> names = List.of(name.split(",", -1));
        if (names.size() > 1 && permits > 0) {
            throw new CommandException(ExitStatus.USAGE, "--permits cannot be used with several locks");
        }
        return names;
    }

    private LockSet acquired(NamedLocks locks) throws InterruptedException {
        try {
            return locks.acquire(patience);
        } catch (LockTimeoutException e) {
            if (e.getCause() instanceof CoordinationException unanswered) {
                throw unanswered; // the locks may be free
            }
            throw new CommandException(ExitStatus.BUSY,
                    "the locks %s could not be acquired within %s; synodctl lock list shows the holders"
                            .formatted(name, Spans.rough(patience)),
                    e);
        }
    }

    private LockHandle acquired(NamedLock lock) throws InterruptedException {
        if (patience.isZero()) {
            Optional<LockHandle> handle = lock.tryAcquire();
            return handle.orElseThrow(() -> new CommandException(ExitStatus.BUSY, """
                    the lock %s is held by another client; use --wait to wait for it, or synodctl lock show \
                    %s to see the holder"""
                    .formatted(name, name)));
        }
        try {
            return lock.acquire(patience);
        } catch (LockTimeoutException e) {
            if (e.getCause() instanceof CoordinationException unanswered) {
                throw unanswered; // the lock may be free
            }
            throw new CommandException(ExitStatus.BUSY,
                    "the lock %s could not be acquired within %s; synodctl lock show %s shows the holder"
                            .formatted(name, Spans.rough(patience), name),
                    e);
        }
    }

    private GuardedChild child(Stream<FencingToken> tokens, Duration ttl, Supplier<Duration> guaranteedFor) {
        return new GuardedChild(command, Map.of(
                "SYNOD_LOCK_NAME", name,
                "SYNOD_FENCING_TOKEN", tokens.map(FencingToken::toString).collect(Collectors.joining(","))),
                ttl, guaranteedFor, Notices.of(spec)).allowingDaemons(daemons.isAllowed());
    }

    private int run(GuardedChild child, ReleaseOnExit exit, String subject, Runnable ensureHeld)
            throws InterruptedException {
        OptionalInt status = child.run(exit);
        if (status.isPresent()) {
            return status.getAsInt();
        }
        throw new CommandException(ExitStatus.LOST,
                "%s %s was lost, and the command was %s: %s".formatted(subject, name,
                        child.hasStarted() ? "stopped" : "not started", GuardedChild.whyEnded(ensureHeld)));
    }
}
