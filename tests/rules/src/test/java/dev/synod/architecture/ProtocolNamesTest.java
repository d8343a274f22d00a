package dev.synod.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A protocol has one package and one registration in a module, and the rest does not know it. */
final class ProtocolNamesTest {
    /** The words of ZooKeeper's protocol. The sorted collections of the JDK are not among them. */
    private static final Pattern ZOOKEEPER =
            Pattern.compile("(?i:zookeeper|znode|zxid)|Tree(?!Map|Set)|TREE|tree");

    static final List<Module> MODULES = List.of(
            new Module("state", List.of("tree", "registry/StoreRegistry.java")),
            new Module("member", List.of("tree", "registry/PartRegistry.java")),
            // All settings are in one table, from which the help and the documentation are derived.
            new Module("node",
                    List.of("front/zookeeper", "registry/FrontEndRegistry.java", "settings/Setting.java")));

    /**
     * A module of the sidecar.
     *
     * @param allowed the folders and files that may name the protocol, relative to the root package
     */
    record Module(String name, List<String> allowed) {}

    @ParameterizedTest
    @FieldSource("MODULES")
    void outsideItsOwnPackagesAndRegistrationsNoFileNamesZooKeeperOrTheTree(Module module)
            throws IOException {
        Path root = Repository.path("sidecar", module.name(),
                "src/main/java/dev/synod", module.name());
        assertThat(module.allowed()).allSatisfy(allowed -> assertThat(root.resolve(allowed)).exists());

        List<String> found = new ArrayList<>();
        for (Path source : SourceTreeTest.sources(root)) {
            Path file = root.relativize(source);
            if (module.allowed().stream().noneMatch(file::startsWith)) {
                Files.readAllLines(source).stream().filter(ZOOKEEPER.asPredicate())
                        .forEach(line -> found.add(file + ": " + line.strip()));
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void theRuleFindsNamesInCodeAndInCommentsButNotSortedCollections() {
        assertThat(List.of("case OfTree e", "Level.TREE", "treeClock()", "// for ZooKeeper", "long czxid"))
                .allMatch(ZOOKEEPER.asPredicate());
        assertThat(List.of("new TreeMap<>()", "import java.util.TreeSet;"))
                .noneMatch(ZOOKEEPER.asPredicate());
    }
}
