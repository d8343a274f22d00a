package dev.synod.state.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.state.tree.ObjectNodes.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Makes the same random changes in tiny pages and in {@link ObjectNodes}. */
@Tag("slow")
final class NodesTest {
    /**
     * They sort before and after a slash, begin with each other, and have one to three bytes for a letter.
     */
    private static final List<String> NAMES =
            List.of("a", "a b", "a-", "a0", "ab", "b", "é", "€", "\uff21", "long".repeat(20));
    private static final List<Long> SESSIONS = List.of(1L, 2L, 10L, 11L, 100L);
    private static final TreeElement.OfNode ROOT =
            new TreeElement.OfNode("", "", Bytes.EMPTY, Acls.OPEN, 0, 0, 0, 0, 0, 0, Lifetime.PERSISTENT, 0);

    private final SeededRandom random = new SeededRandom(1);
    private final PlainHost host = new PlainHost();
    private final Nodes nodes = new Nodes(new Accounting(host));
    private final ObjectNodes model = new ObjectNodes(ROOT);
    private long revision;

    @Test
    void pagesHoldTheSameTreeAsObjectsDo() {
        nodes.add(ROOT);
        nodes.keep();
        for (int round = 0; round < 500; round++) {
            List<String> earlier = nodes.children(Paths.ROOT);
            List<String> copy = List.copyOf(earlier);
            for (int i = random.below(round % 50 == 0 ? 400 : 8); i >= 0; i--) {
                change();
            }
            if (random.chance(0.3)) {
                nodes.undo();
                model.undo();
            } else {
                nodes.keep();
                model.keep();
            }
            assertThat(earlier).isEqualTo(copy);
            compareElements();
            compareReads();
        }
        assertThat(nodes.size()).isGreaterThan(30);
    }

    private <T> T oneOf(List<T> all) {
        return all.get(random.below(all.size()));
    }

    private void change() {
        List<Node> all = model.all();
        Node node = oneOf(all);
        String path = node.self.path();
        String name = oneOf(NAMES);
        Node parent = node.parent;
        revision++;
        int roll = random.below(10);
        if (roll < 2) {
            TreeElement.OfNode next =
                    roll == 0 ? node.self.withData(data(), revision, revision) : node.self.withAcl(acl());
            model.set(node, next);
            assertThat(nodes.set(next).stat()).isEqualTo(node.stat());
        } else if (random.below(80) < all.size() && parent != null && node.children.isEmpty()) {
            model.remove(parent, node);
            nodes.remove(Objects.requireNonNull(nodes.find(path)));
            setFamily(parent, parent.creates());
        } else if (node.session() == 0 && !node.children.containsKey(name) && path.length() < 200) {
            Lifetime lifetime = oneOf(List.of(Lifetime.values()));
            long owner = lifetime == Lifetime.EPHEMERAL || lifetime == Lifetime.TTL ? oneOf(SESSIONS) : 0;
            var child = new TreeElement.OfNode(path, name, data(), acl(), revision, revision, revision,
                    revision, 0, 0, lifetime, owner);
            model.add(node, child);
            nodes.add(child);
            setFamily(node, node.creates() + 1);
        }
    }

    private void setFamily(Node node, int creates) {
        var family = new TreeElement.OfFamily(node.self.path(), creates, revision);
        model.setFamily(node, family);
        nodes.setFamily(family);
    }

    private @Nullable Bytes data() {
        byte[] bytes = new byte[random.below(2) * random.below(400)];
        Arrays.fill(bytes, (byte) revision);
        return random.chance(0.2) ? null : Bytes.of(bytes);
    }

    private List<Acl> acl() {
        return random.chance(0.5) ? Acls.OPEN : List.of(new Acl(Acl.ALL, "digest", "anna:" + revision));
    }

    private void compareElements() {
        List<TreeElement> elements = new ArrayList<>();
        nodes.forEach(elements::add);
        assertThat(elements).isEqualTo(model.elements());
        var sums = new PlainHost();
        for (TreeElement element : elements) {
            var form = new ByteWriter(0);
            element.write(form);
            sums.add(form);
        }
        assertThat(List.of(host.hashes, host.bytes)).isEqualTo(List.of(sums.hashes, sums.bytes));
    }

    private void compareReads() {
        List<Node> all = model.all();
        for (Node node : all) {
            TreeNode found = Objects.requireNonNull(nodes.find(node.self.path()));
            assertThat(List.of(found.element(), found.stat(), found.children(), found.descendants()))
                    .isEqualTo(List.of(node.self, node.stat(), List.copyOf(node.children.keySet()),
                            node.descendants()));
        }
        String path = oneOf(all).self.path();
        for (String other : List.of(path + "/", "/" + path, path.substring(1), path + "/a",
                path + "\ud800")) {
            assertThat(nodes.find(other) == null).as(other).isEqualTo(model.find(other) == null);
        }
        assertThat(nodes.owners()).isEqualTo(
                all.stream().map(Node::session).filter(session -> session != 0).distinct().sorted().toList());
        long session = oneOf(SESSIONS);
        assertThat(nodes.of(session)).isEqualTo(
                all.stream().filter(node -> node.session() == session).map(node -> node.self.path())
                        .toList());
        assertThat(nodes.prunable(revision, 5).stream().map(TreeNode::path).toList()).isEqualTo(
                all.stream().filter(node -> node.isOver(revision)).limit(5).map(node -> node.self.path())
                        .toList());
    }
}
