package dev.synod.cli.lock;

import dev.synod.cli.command.Spans;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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
            "  synodctl lock run orders/42 -- ./migrate.sh",
            "  synodctl lock run orders/42 --wait 0s -- ./migrate.sh       # only if the lock is free",
            "  synodctl lock run accounts/7,accounts/3 -- ./transfer.sh",
            "  synodctl lock run reports --shared -- ./read.sh",
            "  synodctl lock run downloads --permits 3 --wait 10m -- ./fetch.sh"})
final class LockRun implements Callable<Integer> {
    @Mixin private UnderLock job = new UnderLock();

    // spotless:off
    @Option(names = "--wait", paramLabel = "DURATION", converter = Spans.class,
            description = """
                    Give up if the lock cannot be acquired within DURATION, such as 30s; 0s tries once. By \
                    default it waits without a limit.""")
    private Duration patience = UnderLock.WITHOUT_LIMIT;
    // spotless:on

    @Override
    public Integer call() throws InterruptedException {
        return job.run(patience);
    }
}
