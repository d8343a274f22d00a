package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.port.AdminOptions;
import dev.synod.admin.port.AdminPort;
import dev.synod.cli.cluster.ReceivedBackup;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeLimits;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Replaces access control lists through the administration port, by importing their nodes again. */
@Command(name = "set-acl",
        description = {"Replace an access control list as an administrator.",
            "",
            """
                    Unlike synodctl zk acl, it uses the administration port and needs no permission of the \
                    node, so it repairs a list that locks everybody out. Ephemeral nodes are left out, \
                    because they end with their sessions.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the nodes have the new list",
            "1:there is no such node, or it changes all the time",
            "69:the member does not answer"},
        footer = {"", "Examples:",
            "  synodctl zookeeper set-acl /orders world:anyone:cdrwa --recursive"})
final class SetAclCommand implements Callable<Integer> {
    private static final int PIECE_BYTES = 512 << 10;
    /** More than a node needs in a request beside its data, its path and its list. */
    private static final int OVERHEAD_BYTES = 512;
    private static final int ATTEMPTS_MAX = 100;

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private AdminOptions options = new AdminOptions();

    // spotless:off
    @Parameters(index = "0", paramLabel = "PATH", description = "The node.")
    private String path = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "ENTRY",
            description = """
                    The new list: SCHEME:ID:PERMISSIONS, such as world:anyone:r, ip:10.0.0.0/8:r or \
                    digest:USER:HASH:cdrwa.""")
    private List<String> entries = new ArrayList<>();

    @Option(names = {"-R", "--recursive"}, description = "Also replace the lists of all nodes below it.")
    private boolean recursive;
    // spotless:on

    private int changed;

    @Override
    public Integer call() throws IOException {
        List<Acl> acl = entries.stream().map(ZkAcl::parse).distinct().toList();
        if (!Paths.isValid(path) || acl.size() > TreeLimits.ACL_ENTRIES_MAX
                || !acl.stream().allMatch(SetAclCommand::isValid)) {
            throw new CommandException(ExitStatus.USAGE, """
                    '%s' with the list %s is not valid; allowed: a path such as /orders, and up to %s \
                    entries with the scheme world and the id anyone, with ip, or with digest and USER:HASH"""
                    .formatted(path, entries, TreeLimits.ACL_ENTRIES_MAX));
        }
        try (AdminPort admin = options.open()) {
            for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
                if (replace(admin, acl)) {
                    Output.line(spec, "lists replaced: " + changed);
                    return ExitStatus.OK.status();
                }
            }
        }
        throw new CommandException(ExitStatus.NO, """
                the nodes change faster than their lists are replaced: stop the applications that write \
                them, and run the command again""");
    }

    private static boolean isValid(Acl entry) {
        return Acls.isValid(entry)
                && entry.id().getBytes(StandardCharsets.UTF_8).length <= TreeLimits.ACL_TEXT_BYTES_MAX;
    }

    /** Returns false if a node was changed after it was read. The member then writes nothing over it. */
    private boolean replace(AdminPort admin, List<Acl> acl) {
        ReceivedBackup backup = ReceivedBackup.of(admin.backup());
        long number = backup.tree().nextImport(backup.revision());
        int listBytes = acl.stream().mapToInt(entry -> 3 * ZkAcl.text(entry).length()).sum();
        List<List<TreeElement.OfNode>> pieces = new ArrayList<>();
        int bytes = PIECE_BYTES;
        for (TreeElement.OfNode node : ClusterTree.of(backup, path).nodes().values()) {
            if (node.acl().equals(acl) || !(recursive || node.path().equals(path))) {
                continue;
            }
            int more = (node.data() == null ? 0 : node.data().length()) + 6 * node.path().length() + listBytes
                    + OVERHEAD_BYTES;
            bytes += more;
            if (bytes > PIECE_BYTES) {
                pieces.add(new ArrayList<>());
                bytes = more;
            }
            pieces.getLast().add(node);
        }
        try {
            for (List<TreeElement.OfNode> piece : pieces) {
                admin.importNodes(new TreeImport(backup.revision(), number++,
                        piece.stream().map(node -> new TreeImport.Known(node.path(), node.aclVersion()))
                                .toList(),
                        List.of(), piece.stream().map(node -> with(node, acl)).toList()));
                changed += piece.size();
            }
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.ABORTED) {
                throw e;
            }
            return false;
        }
    }

    private static TreeElement with(TreeElement.OfNode node, List<Acl> acl) {
        return new TreeElement.OfNode(node.parent(), node.name(), node.data(), acl, 0, 0, node.ctimeMillis(),
                node.mtimeMillis(), node.version(), node.aclVersion() + 1, node.lifetime(), node.owner());
    }
}
