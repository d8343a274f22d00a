package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.port.AdminOptions;
import dev.synod.admin.port.AdminPort;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Copies nodes to a ZooKeeper server. */
@Command(name = "export",
        description = {"Copy the nodes of this cluster to a ZooKeeper server.",
            "",
            """
                    Data, access control lists, containers and the next numbers of sequential nodes are \
                    kept. Versions, times and zxids are those of the ZooKeeper server. Ephemeral nodes are \
                    left out, because they end with their sessions. At the end, both trees are compared.""",
            "",
            """
                    If the command was interrupted, run it again: it writes what is missing. If nodes on the \
                    server differ, it changes nothing, unless --overwrite is given.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:both trees are equal",
            "1:nodes on the server differ, see --overwrite; or nodes change all the time, see --follow",
            "69:the server or the member does not answer",
            "77:an access control list on the server does not permit it, see --auth-file"},
        footer = {"", "Examples:",
            "  synodctl zookeeper export zookeeper:2181/orders",
            "  synodctl zookeeper export zookeeper:2181 --from /old --overwrite"})
final class ExportCommand implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private AdminOptions options = new AdminOptions();

    @Mixin private ServerOptions server = new ServerOptions();

    // spotless:off
    @Parameters(paramLabel = "HOST:PORT[/PATH]",
            description = """
                    The ZooKeeper servers, separated by commas, and the node that receives the copy; \
                    default is the root.""")
    private String target = "";

    @Option(names = "--from", paramLabel = "PATH",
            description = "The node of this cluster to copy; default is the same path.")
    private @Nullable String from;

    @Option(names = "--overwrite",
            description = """
                    Make the nodes on the server equal: change those that differ, and delete those below \
                    PATH that this cluster does not have.""")
    private boolean overwrite;

    @Option(names = "--follow",
            description = """
                    Continue to copy changes until Ctrl-C, and report each time that both trees are equal. \
                    To move applications, stop them, wait for the next such report, end this command, and \
                    start them with the address of ZooKeeper.""")
    private boolean follow;
    // spotless:on

    @Override
    public Integer call() throws IOException {
        ServerAddress address = ServerAddress.parse(target);
        String top = ImportCommand.path("--from", from, address);
        try (AdminPort admin = options.open()) {
            new CopyRounds(spec, server, address, top, follow)
                    .run(new ServerCopy(admin, overwrite, line -> Output.note(spec, line)));
        }
        return ExitStatus.OK.status();
    }
}
