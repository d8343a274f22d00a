package dev.synod.cli.zookeeper;

import com.google.protobuf.ByteString;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.values.Values;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reads the data of a node. */
@Command(name = "get",
        description = {"Print the data of a node.",
            "",
            """
                    Without -o, it is printed byte for byte. On a terminal, control characters are \
                    shown as ?, and a line break follows.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the node exists", "1:there is no such node"},
        footer = {"", "Examples:",
            "  synodctl zk get /config",
            "  synodctl zk get /config -o json      # with its versions and times"})
final class ZkGet implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private TreeOptions options = new TreeOptions();

    @Mixin private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "PATH", description = "The node.") private String path = "";

    @Override
    public Integer call() throws IOException {
        TreeRequest request = new TreeRequest.GetData(options.address().path(path), false);
        if (options.ask(path, request) instanceof TreeAnswer.OfNode node) {
            ByteString data =
                    node.data() == null ? ByteString.EMPTY : ByteString.copyFrom(node.data().array());
            if (output.isAskedFor()) {
                Tree tree = new Tree().with("path", path);
                output.print(Stats.with(node.data() == null
                        ? tree.with("value", null)
                        : Values.with(tree, data), node.stat()), () -> Values.text(data) + "\n");
            } else {
                Output.value(spec.commandLine(), data.toByteArray());
            }
        }
        return ExitStatus.OK.status();
    }
}
