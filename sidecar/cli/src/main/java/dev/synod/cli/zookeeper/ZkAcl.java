package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.TreeOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows or replaces the access control list of a node. */
@Command(name = "acl",
        description = {"Print the access control list of a node, or replace it.",
            "",
            """
                    An entry is SCHEME:ID:PERMISSIONS, as in zkCli. The permissions are letters of cdrwa: \
                    create and delete children, read, write, and change this list (admin). auth stands for \
                    the identities of --auth-file.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the list was printed or replaced", "1:there is no such node"},
        footer = {"", "Examples:",
            "  synodctl zk acl /config",
            "  synodctl zk acl /config world:anyone:r auth::cdrwa --auth-file anna.txt"})
final class ZkAcl implements Callable<Integer> {
    /** The letter of each permission, from the lowest bit on. */
    private static final String LETTERS = "rwcda";
    /** The order in which zkCli prints them. */
    private static final String PRINTED = "cdrwa";

    @Mixin private TreeOptions options = new TreeOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(index = "0", paramLabel = "PATH", description = "The node.")
    private String path = "";

    @Parameters(index = "1..*", paramLabel = "ENTRY",
            description = "The new list; without it, the current one is printed.")
    private List<String> entries = new ArrayList<>();
    // spotless:on

    @Override
    public Integer call() {
        String node = options.address().path(path);
        if (!entries.isEmpty()) {
            List<Acl> wanted = entries.stream().map(ZkAcl::parse).toList();
            var _ = options.change(path, new TreeOperation.SetAcl(node, wanted, TreeOperation.ANY_VERSION));
        } else if (options.ask(path, new TreeRequest.GetAcl(node)) instanceof TreeAnswer.OfAcl answer) {
            List<String> lines = answer.acl().stream().map(ZkAcl::text).toList();
            output.print(new Tree().with("path", path).with("acl", lines),
                    () -> String.join("\n", lines) + "\n");
        }
        return ExitStatus.OK.status();
    }

    static Acl parse(String entry) {
        int first = entry.indexOf(':');
        int last = entry.lastIndexOf(':');
        int permissions = 0;
        for (int i = last + 1; i < entry.length(); i++) {
            int bit = LETTERS.indexOf(entry.charAt(i));
            permissions |= bit < 0 ? Integer.MIN_VALUE : 1 << bit;
        }
        if (first == last || permissions <= 0) {
            throw new CommandException(ExitStatus.USAGE, """
                    '%s' is not an entry of an access control list; allowed: SCHEME:ID:PERMISSIONS with \
                    letters of cdrwa, such as world:anyone:r"""
                    .formatted(entry));
        }
        return new Acl(permissions, entry.substring(0, first), entry.substring(first + 1, last));
    }

    static String text(Acl entry) {
        StringBuilder permissions = new StringBuilder();
        for (int i = 0; i < PRINTED.length(); i++) {
            if ((entry.permissions() & 1 << LETTERS.indexOf(PRINTED.charAt(i))) != 0) {
                permissions.append(PRINTED.charAt(i));
            }
        }
        return entry.scheme() + ":" + entry.id() + ":" + permissions;
    }
}
