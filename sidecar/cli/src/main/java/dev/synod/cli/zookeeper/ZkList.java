package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists nodes. */
@Command(name = "ls",
        description = {"Print the names of the children of a node, one per line.",
            "",
            "zk ls and zk list are the same command.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the node exists", "1:there is no such node"},
        footer = {"", "Examples:",
            "  synodctl zk ls /",
            "  synodctl zk ls /orders --recursive"})
final class ZkList implements Callable<Integer> {
    @Mixin private TreeOptions options = new TreeOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "PATH", description = "The node.")
    private String path = "";

    @Option(names = {"-R", "--recursive"},
            description = "Print the paths of the node and of all nodes below it.")
    private boolean recursive;
    // spotless:on

    @Override
    public Integer call() {
        List<String> names = recursive ? below() : children();
        output.print(new Tree().with("path", path).with(recursive ? "paths" : "children", names), () -> {
            StringBuilder lines = new StringBuilder();
            names.forEach(name -> lines.append(output.line(name)).append('\n'));
            return lines.toString();
        });
        return ExitStatus.OK.status();
    }

    private List<String> children() {
        TreeRequest request = new TreeRequest.GetChildren(options.address().path(path), false);
        return options.ask(path, request) instanceof TreeAnswer.OfChildren(List<String> names, var _)
                ? names.stream().sorted().toList()
                : List.of();
    }

    private List<String> below() {
        ServerAddress address = options.address();
        try (TreeClient client = options.open()) {
            return Walk.paths(client, address.path(path)).stream().map(address::shown).toList();
        }
    }
}
