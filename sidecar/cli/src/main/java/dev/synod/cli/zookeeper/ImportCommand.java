package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.port.AdminOptions;
import dev.synod.admin.port.AdminPort;
import dev.synod.state.tree.Paths;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Copies nodes from a ZooKeeper server. */
@Command(name = "import",
        description = {"Copy the nodes of a ZooKeeper server into this cluster.",
            "",
            """
                    Data, access control lists, versions, times and the counters of sequential nodes are \
                    kept; nodes get new zxids. Ephemeral nodes are left out, because they end with their \
                    sessions. ZooKeeper does not show which nodes are containers or have a time to live, so \
                    they become ordinary nodes; see --containers. At the end, both trees are compared.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:both trees are equal", """
                1:the nodes exist already, do not fit, or change all the time; see --follow; or applications \
                use the copy already""",
            "65:a node is too large, or no client of Synod can satisfy its access control list",
            "69:the server or the member does not answer",
            "77:the server hides a node or its access control list; see --auth-file"},
        footer = {"", "Examples:",
            "  synodctl zookeeper import zookeeper:2181/orders",
            "  synodctl zookeeper import zookeeper:2181 --into /old",
            "  synodctl zookeeper import zookeeper:2181/orders --containers '/orders/locks/*' --follow"})
final class ImportCommand implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private AdminOptions options = new AdminOptions();

    @Mixin private ServerOptions server = new ServerOptions();

    // spotless:off
    @Parameters(paramLabel = "HOST:PORT[/PATH]",
            description = """
                    The ZooKeeper servers, separated by commas, and the node to copy, with all nodes below \
                    it; default is the root.""")
    private String source = "";

    @Option(names = "--into", paramLabel = "PATH",
            description = "The path of the copy; default is the same path.")
    private @Nullable String into;

    @Option(names = "--follow",
            description = """
                    Continue to copy changes until Ctrl-C, and report each time that both trees are equal. \
                    To move applications, stop them, wait for the next such report, end this command, and \
                    start them with the new address. ZooKeeper must be 3.6 or later.""")
    private boolean follow;

    @Option(names = "--containers", paramLabel = "PATTERN",
            description = """
                    Paths in ZooKeeper whose nodes become containers, which are deleted some time after \
                    their last child. * stands for any name, ** also for several levels. Can be \
                    repeated.""")
    private List<String> containers = new ArrayList<>();
    // spotless:on

    @Override
    public Integer call() throws IOException {
        ServerAddress address = ServerAddress.parse(source);
        String top = path("--into", into, address);
        List<PathPattern> patterns = containers.stream().map(PathPattern::of).toList();
        try (AdminPort admin = options.open()) {
            new CopyRounds(spec, server, address, top, follow)
                    .run(new ClusterCopy(admin, patterns, follow, line -> Output.note(spec, line)));
        }
        return ExitStatus.OK.status();
    }

    /** The path in the cluster, which is that on the server unless an option names another one. */
    static String path(String option, @Nullable String path, ServerAddress address) {
        String top = path == null ? address.path("/") : path;
        if (!Paths.isValid(top)) {
            throw new CommandException(ExitStatus.USAGE,
                    option + " is '" + top + "'; it must be a path such as /orders");
        }
        return top;
    }
}
