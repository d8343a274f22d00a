package dev.synod.member.tree;

import dev.synod.state.StateMachine;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeNode;
import java.util.ArrayList;
import java.util.List;

/** Answers reads of the tree from the state of this member. */
final class TreeReads {
    /**
     * Data and names in the answer to several reads. One request could otherwise ask for the same large node
     * thousands of times. Clients of ZooKeeper take 1 MiB with their default settings.
     */
    private static final int ANSWER_BYTES_MAX = 4 << 20;

    private TreeReads() {}

    /**
     * The answer to a read.
     *
     * @param session the session of the client
     * @param client what the client has proved about itself
     */
    static TreeAnswer answer(StateMachine state, long session, List<AuthId> client, TreeRequest.Read read) {
        Tree tree = Tree.of(state);
        if (read instanceof TreeRequest.GetEphemerals) {
            return new TreeAnswer.OfPaths(ephemerals(tree, session, read.path()));
        }
        if (read instanceof TreeRequest.Exists && read.path().indexOf('\0') >= 0) {
            return new TreeAnswer.Nothing(ErrorCode.BAD_ARGUMENTS);
        }
        TreeNode node = tree.find(read.path());
        if (node == null) {
            return new TreeAnswer.Nothing(ErrorCode.NO_NODE);
        }
        int permissions = read instanceof TreeRequest.GetAcl ? Acl.READ | Acl.ADMIN : Acl.READ;
        if (!Acls.permits(node.acl(), permissions, client)) {
            return new TreeAnswer.Nothing(ErrorCode.NO_AUTH);
        }
        return switch (read) {
            case TreeRequest.Exists r -> new TreeAnswer.OfNode(null, node.stat());
            case TreeRequest.GetData r -> new TreeAnswer.OfNode(node.data(), node.stat());
            case TreeRequest.GetChildren r -> new TreeAnswer.OfChildren(node.children(), node.stat());
            case TreeRequest.GetAcl r -> new TreeAnswer.OfAcl(shown(node.acl(), client), node.stat());
            case TreeRequest.CountDescendants r -> new TreeAnswer.OfNumber(node.descendants());
            case TreeRequest.GetEphemerals r -> throw new AssertionError("answered above");
        };
    }

    /** Answers several reads. Those beyond the limit for one answer fail. */
    static TreeAnswer.OfReads answerAll(StateMachine state, long session, List<AuthId> client,
            List<TreeRequest.Read> reads) {
        List<TreeAnswer> answers = new ArrayList<>();
        long bytes = 0;
        for (TreeRequest.Read read : reads) {
            TreeAnswer answer = bytes > ANSWER_BYTES_MAX
                    ? new TreeAnswer.Nothing(ErrorCode.SYSTEM_ERROR)
                    : answer(state, session, client, read);
            bytes += bytesOf(answer);
            answers.add(answer);
        }
        return new TreeAnswer.OfReads(answers);
    }

    private static long bytesOf(TreeAnswer answer) {
        return switch (answer) {
            case TreeAnswer.OfNode a -> a.data() == null ? 0 : a.data().length();
            case TreeAnswer.OfChildren a -> {
                long bytes = 0;
                for (String name : a.names()) {
                    bytes += Integer.BYTES + name.length();
                }
                yield bytes;
            }
            default -> 0;
        };
    }

    private static List<String> ephemerals(Tree tree, long session, String prefix) {
        List<String> paths = tree.ephemerals(session);
        if (!prefix.isBlank() && !prefix.strip().equals("/")) {
            paths.removeIf(path -> !path.startsWith(prefix));
        }
        return paths;
    }

    /** Only a client that may change the list sees the digests of passwords in it. */
    private static List<Acl> shown(List<Acl> acl, List<AuthId> client) {
        if (Acls.permits(acl, Acl.ADMIN, client)) {
            return acl;
        }
        List<Acl> shown = new ArrayList<>();
        for (Acl entry : acl) {
            int colon = entry.id().indexOf(':');
            shown.add(entry.scheme().equals("digest") && colon >= 0
                    ? new Acl(entry.permissions(), entry.scheme(), entry.id().substring(0, colon) + ":x")
                    : entry);
        }
        return shown;
    }
}
