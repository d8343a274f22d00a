package dev.synod.cli.zookeeper;

import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Paths;
import java.util.ArrayList;
import java.util.List;

/** Visits a node and all nodes below it, one level after the other. */
final class Walk {
    /** Receives each node. */
    interface Visitor {
        /** Returns the names of the children to visit. */
        List<String> visit(String path, TreeAnswer.OfChildren children);
    }

    private Walk() {}

    /** Visits the nodes. One that is deleted in the meantime is left out. */
    static void from(TreeClient client, String top, Visitor visitor) {
        List<String> level = List.of(top);
        while (!level.isEmpty()) {
            List<TreeClient.Answer> answers = client.askAll(
                    level.stream().map(path -> new TreeRequest.GetChildren(path, false)).toList());
            List<String> next = new ArrayList<>();
            for (int i = 0; i < level.size(); i++) {
                String path = level.get(i);
                TreeClient.Answer answer = answers.get(i);
                if (answer.error() == ErrorCode.NO_NODE && !path.equals(top)) {
                    continue;
                }
                if (TreeOptions.content(path, answer) instanceof TreeAnswer.OfChildren children) {
                    visitor.visit(path, children).forEach(name -> next.add(Paths.join(path, name)));
                }
            }
            level = next;
        }
    }

    /** Paths in their order, parents first. */
    static List<String> paths(TreeClient client, String top) {
        List<String> found = new ArrayList<>();
        from(client, top, (path, children) -> {
            found.add(path);
            return children.names();
        });
        // A slash before all other characters: children follow their parent.
        found.sort((a, b) -> a.replace('/', '\0').compareTo(b.replace('/', '\0')));
        return found;
    }
}
