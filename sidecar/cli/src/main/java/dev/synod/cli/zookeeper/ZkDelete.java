package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.TreeOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes nodes. */
@Command(name = "delete",
        description = "Delete a node.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the node was deleted",
            "1:there is no such node, it has another version, or it has children"},
        footer = {"", "Examples:",
            "  synodctl zk delete /config",
            "  synodctl zk delete /queue --recursive"})
final class ZkDelete implements Callable<Integer> {
    @Mixin private TreeOptions options = new TreeOptions();

    // spotless:off
    @Parameters(paramLabel = "PATH", description = "The node.")
    private String path = "";

    @Option(names = {"-v", "--version"}, paramLabel = "VERSION",
            description = "Delete the node only if its data has this version.")
    private int version = TreeOperation.ANY_VERSION;

    @Option(names = {"-r", "--recursive"},
            description = """
                    First delete all nodes below it. If this is interrupted, the remaining nodes stay.""")
    private boolean recursive;

    @Option(names = "--all", description = "Confirm that --recursive may delete all nodes, if PATH is /.")
    private boolean all;
    // spotless:on

    @Override
    public Integer call() {
        if (all != (recursive && path.equals(Paths.ROOT))) { // as in zk delete "/$UNSET" --recursive
            throw new CommandException(ExitStatus.USAGE, all
                    ? "--all has no effect without --recursive and the path /"
                    : "the path is /, which would delete all nodes; add --all if you mean that");
        }
        if (!recursive) {
            var _ = options.change(path, new TreeOperation.Delete(options.address().path(path), version));
            return ExitStatus.OK.status();
        }
        if (version != TreeOperation.ANY_VERSION) {
            throw new CommandException(ExitStatus.USAGE,
                    "--version cannot be combined with --recursive: leave one of them out");
        }
        ServerAddress address = options.address();
        try (TreeClient client = options.open()) {
            String top = address.path(path);
            List<String> paths = new ArrayList<>(Walk.paths(client, top).reversed());
            if (top.equals(Paths.ROOT)) { // it stays, and so do the nodes of ZooKeeper itself
                paths.removeIf(
                        each -> each.equals(top) || ClusterTree.contains(ServerTree.OWN, each));
            }
            List<TreeClient.Answer> answers = client.askAll(paths.stream()
                    .map(each -> new TreeRequest.Change(List.of(new TreeOperation.Delete(each, version))))
                    .toList());
            for (int i = 0; i < paths.size(); i++) {
                ErrorCode error = answers.get(i).error();
                if (error != ErrorCode.OK && error != ErrorCode.NO_NODE) {
                    throw TreeOptions.refused(address.shown(paths.get(i)), error);
                }
            }
        }
        return ExitStatus.OK.status();
    }
}
