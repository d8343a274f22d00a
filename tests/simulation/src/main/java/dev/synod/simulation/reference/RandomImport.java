package dev.synod.simulation.reference;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeNode;
import java.util.ArrayList;
import java.util.List;

/** Nodes of another tree by seed, over the paths that applications use. */
public final class RandomImport {
    private static final List<String> PARENTS = List.of("a", "b", "c");
    private static final List<String> CHILDREN = List.of("b", "x", "y", "z");

    private RandomImport() {}

    /**
     * The next import. Some cannot be carried out.
     *
     * @param revision at which the tree was read
     */
    public static TreeImport next(SeededRandom random, long revision) {
        List<String> deleted = new ArrayList<>();
        List<TreeElement> elements = new ArrayList<>();
        String parent = Paths.join(Paths.ROOT, PARENTS.get(random.below(PARENTS.size())));
        if (random.chance(0.3)) {
            deleted.add(Paths.join(parent, child(random)));
        }
        if (random.chance(0.7)) {
            elements.add(node(Paths.ROOT, Paths.name(parent), random));
        }
        while (random.chance(0.5)) {
            elements.add(node(parent, child(random), random));
        }
        if (random.chance(0.6)) {
            elements.add(new TreeElement.OfFamily(parent, random.below(12), 0));
        }
        return new TreeImport(random.chance(0.7) ? revision : 0, deleted, elements);
    }

    /**
     * The next import with a number, by a caller that has read a tree. Some make mistakes.
     *
     * @param revision at which the caller has read it
     */
    public static TreeImport next(SeededRandom random, long revision, Tree tree) {
        TreeImport nodes = next(random, revision);
        List<String> paths = new ArrayList<>(nodes.deleted());
        nodes.elements().forEach(element -> {
            if (element instanceof TreeElement.OfNode node) {
                paths.add(node.path());
            }
        });
        List<TreeImport.Known> known = new ArrayList<>();
        for (String path : paths) {
            TreeNode found = tree.find(path);
            if (found != null) {
                known.add(new TreeImport.Known(path,
                        found.stat().aclVersion() + (random.chance(0.05) ? 1 : 0)));
            }
        }
        return new TreeImport(revision, tree.nextImport(revision) + (random.chance(0.05) ? 1 : 0), known,
                nodes.deleted(), nodes.elements());
    }

    private static String child(SeededRandom random) {
        return CHILDREN.get(random.below(CHILDREN.size()));
    }

    private static TreeElement node(String parent, String name, SeededRandom random) {
        return new TreeElement.OfNode(parent, name, Bytes.of(new byte[random.below(3)]), Acls.OPEN, 0, 0,
                random.below(3), random.below(3), random.below(3), random.below(2),
                random.chance(0.8) ? Lifetime.PERSISTENT : Lifetime.CONTAINER, 0);
    }
}
