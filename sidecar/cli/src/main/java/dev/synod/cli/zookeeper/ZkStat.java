package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the versions of a node. */
@Command(name = "stat",
        description = "Print the versions, times and counters of a node.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the node exists", "1:there is no such node"},
        footer = {"", "Examples:",
            "  synodctl zk stat /config"})
final class ZkStat implements Callable<Integer> {
    @Mixin private TreeOptions options = new TreeOptions();

    @Mixin private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "PATH", description = "The node.") private String path = "";

    @Override
    public Integer call() {
        TreeRequest request = new TreeRequest.Exists(options.address().path(path), false);
        if (options.ask(path, request) instanceof TreeAnswer.OfNode node) {
            output.print(Stats.with(new Tree().with("path", path), node.stat()),
                    () -> Stats.text(node.stat()));
        }
        return ExitStatus.OK.status();
    }
}
