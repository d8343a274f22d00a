package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.bytes.Bytes;
import dev.synod.cli.values.Values;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeOperation;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the data of a node. */
@Command(name = "set",
        description = "Replace the data of a node, and print its new version.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the data was replaced", "1:there is no such node, or it has another version"},
        footer = {"", "Examples:",
            "  synodctl zk set /config info",
            "  synodctl zk set /config - --version 3 < settings.json"})
final class ZkSet implements Callable<Integer> {
    @Mixin private TreeOptions options = new TreeOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(index = "0", paramLabel = "PATH", description = "The node.")
    private String path = "";

    @Parameters(index = "1", paramLabel = "DATA",
            description = "The new data; - reads it from standard input.")
    private String data = "";

    @Option(names = {"-v", "--version"}, paramLabel = "VERSION",
            description = "Replace the data only if it has this version.")
    private int version = TreeOperation.ANY_VERSION;
    // spotless:on

    @Override
    public Integer call() {
        Bytes bytes = Bytes.of(Values.ofArgument(data).toByteArray());
        Stat stat = Objects.requireNonNull(options
                .change(path, new TreeOperation.SetData(options.address().path(path), bytes, version))
                .stat());
        output.print(Stats.with(new Tree().with("path", path), stat),
                () -> "version " + stat.version() + "\n");
        return ExitStatus.OK.status();
    }
}
