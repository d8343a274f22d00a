package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.bytes.Bytes;
import dev.synod.cli.command.Spans;
import dev.synod.cli.values.Values;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.CreateMode;
import dev.synod.state.tree.TreeOperation;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a node. */
@Command(name = "create",
        description = {"Create a node, and print its path.",
            "",
            """
                    Every client may read and change it. There are no ephemeral nodes here, because they \
                    would end with this command; use synodctl lock run or synodctl election run.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the node was created", "1:it exists already, or its parent does not exist"},
        footer = {"", "Examples:",
            "  synodctl zk create /config debug",
            "  synodctl zk create /queue/job- - --sequential < job.json"})
final class ZkCreate implements Callable<Integer> {
    @Mixin private TreeOptions options = new TreeOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(index = "0", paramLabel = "PATH", description = "The node. Its parent must exist.")
    private String path = "";

    @Parameters(index = "1", paramLabel = "DATA", arity = "0..1",
            description = "The data of the node; - reads it from standard input.")
    private String data = "";

    @Option(names = {"-s", "--sequential"}, description = "Add the next number of the parent to the name.")
    private boolean sequential;

    @Option(names = {"-c", "--container"},
            description = "Delete the node some time after its last child was deleted.")
    private boolean container;

    @Option(names = {"-t", "--ttl"}, paramLabel = "DURATION", converter = Spans.class,
            description = "Delete the node if it has no children and was not changed for this time.")
    private @Nullable Duration ttl;
    // spotless:on

    @Override
    public Integer call() {
        if (container && (sequential || ttl != null)) {
            throw new CommandException(ExitStatus.USAGE,
                    "--container cannot be combined with --sequential or --ttl: leave one of them out");
        }
        CreateMode mode = container
                ? CreateMode.CONTAINER
                : ttl != null
                        ? sequential ? CreateMode.TTL_SEQUENTIAL : CreateMode.TTL
                        : sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
        ServerAddress address = options.address();
        Bytes bytes = Bytes.of(Values.ofArgument(data).toByteArray());
        String created =
                address.shown(options.change(path, new TreeOperation.Create(address.path(path), bytes,
                        Acls.OPEN, mode.ordinal(), ttl == null ? -1 : ttl.toMillis())).path());
        output.print(new Tree().with("path", created), () -> output.line(created) + "\n");
        return ExitStatus.OK.status();
    }
}
