package dev.synod.cli.lock;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.FormerForms;
import dev.synod.cli.command.Spans;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The commands for locks. As in earlier releases, {@code synodctl lock NAME -- COMMAND} also runs a command.
 * Unlike {@code lock run}, it tries to acquire the lock only once if {@code --wait} is missing.
 */
@Command(name = "lock",
        description = "Run a command while holding a lock; list, watch and break locks.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {LockRun.class, LockList.class, LockShow.class, LockWatch.class, LockBreak.class},
        preprocessor = NamedLikeCommand.class,
        footer = {"", "Examples:",
            "  synodctl lock run orders/42 -- ./migrate.sh",
            "  synodctl lock list",
            "  synodctl lock watch orders/42"})
public final class LockCommand implements Callable<Integer> {
    private static final String FOR_EVER = "forever";

    @Mixin private UnderLock job = new UnderLock();

    @Option(names = "--wait", paramLabel = "DURATION", arity = "0..1",
            fallbackValue = FOR_EVER) private @Nullable String wait;

    /** Hides the form of earlier releases from the help, and adds the earlier name of {@code lock list}. */
    public static void keepFormerForms(CommandLine lock) {
        FormerForms.hideArguments(lock);
        FormerForms.add(lock, "ls", new LockList());
    }

    @Override
    public Integer call() throws InterruptedException {
        return job.run(patience());
    }

    private Duration patience() {
        if (wait == null) {
            return Duration.ZERO;
        }
        if (wait.equals(FOR_EVER)) {
            return UnderLock.WITHOUT_LIMIT;
        }
        Duration span = Spans.parse(wait);
        if (span == null) {
            throw new CommandException(ExitStatus.USAGE,
                    "--wait is '%s'; allowed: %s, or no value to wait without a limit"
                            .formatted(wait, Spans.ALLOWED));
        }
        return span;
    }
}
