package dev.synod.cli.sidecar;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.coordination.v1.Claimant;
import io.grpc.MethodDescriptor;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A command that prints the state of a lock or an election, and then each event.
 *
 * @param <Q> the request for the events
 * @param <R> the message with which the sidecar reports them
 */
@Command(exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:as many events as --count asks for were printed",
            "1:events may be missing, for example after an outage; not with --allow-gaps",
            "69:the sidecar or the cluster did not answer at the start, or for --max-outage"})
public abstract class WatchCommand<Q, R> implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    @Mixin private Outages outages = new Outages();

    // spotless:off
    @Option(names = "--count", paramLabel = "N", defaultValue = "0",
            description = "End after N events; 0 for no limit.")
    private int count;

    @Option(names = "--allow-gaps",
            description = """
                    If events may be missing, print the whole state again and continue, instead of exiting. \
                    Use it if only the current state matters.""")
    private boolean allowsGaps;
    // spotless:on

    private final MethodDescriptor<Q, R> method;
    private int printed;

    protected WatchCommand(MethodDescriptor<Q, R> method) {
        this.method = method;
    }

    /** Returns the request for the events of one name. */
    protected abstract Q request(String namespace);

    /** Calls {@link #print} for the state and each event of a message. */
    protected abstract void show(R response);

    @Override
    public final Integer call() throws InterruptedException {
        if (!allowsGaps && spec.commandLine().getParseResult().hasMatchedOption("--max-outage")) {
            throw new CommandException(ExitStatus.USAGE,
                    "--max-outage needs --allow-gaps, because this watch misses the events of an outage");
        }
        try (var stream = new EventStream<>(options, outages, method, request(options.namespace()))) {
            while (!isEnough()) {
                show(stream.next());
            }
        }
        return ExitStatus.OK.status();
    }

    private boolean isEnough() {
        return count > 0 && printed >= count;
    }

    /** Prints one event, unless {@code --count} events have been printed. */
    protected final void print(long revision, Tree tree, String words) {
        if (!isEnough()) {
            printed++;
            output.printOne(tree.with("revision", revision), () -> revision + "  " + words);
        }
    }

    /** Prints the whole state. After the first one, it stands for events that the sidecar has not sent. */
    protected final void printState(long revision, Tree tree, String words) {
        if (printed > 0) {
            reportGap(revision);
        }
        print(revision, tree.with("event", "state"), words);
    }

    /** Ends the watch because it cannot show all events, unless the user has allowed that. */
    protected final void reportGap(long revision) {
        if (isEnough()) {
            return;
        }
        if (!allowsGaps) {
            throw new CommandException(ExitStatus.NO,
                    "events up to revision %s may be missing; use --allow-gaps to continue in this case"
                            .formatted(revision));
        }
        Output.note(spec, "events up to revision %s may be missing".formatted(revision));
    }

    /** Prints that a client waits. */
    protected final void printQueued(long revision, Claimant claimant) {
        print(revision, new Tree().with("event", "queued").with("claimant", Claims.tree(claimant)),
                Claims.text(claimant) + " waits");
    }
}
