package dev.synod.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The dependencies between the Maven modules: in any scope, and also through other modules. */
final class ProductModulesTest {
    private static final Path TREE = Repository.root();
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
    /** Only the name of the module itself has this indentation. */
    private static final Pattern OWN = Pattern.compile("(?m)^    <artifactId>(.+)</artifactId>");
    private static final Pattern USED = Pattern.compile("<artifactId>(synod-.+)</artifactId>");

    private record Module(Path folder, List<String> uses) {
        boolean isTestTool() {
            return folder.startsWith("tests") || folder.startsWith("bench");
        }
    }

    private static final Map<String, Module> MODULES = new TreeMap<>();

    @BeforeAll
    static void readModules() throws IOException {
        read(Path.of(""));
    }

    private static void read(Path folder) throws IOException {
        String pom = Files.readString(TREE.resolve(folder).resolve("pom.xml"))
                .replaceAll("(?s)<dependencyManagement>.*</dependencyManagement>", "");
        MODULES.put(all(OWN, pom).getFirst(), new Module(folder, all(USED, pom)));
        for (String child : all(MODULE, pom)) {
            read(folder.resolve(child));
        }
    }

    private static List<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static Module module(String name) {
        return Objects.requireNonNull(MODULES.get(name), name);
    }

    private static Set<String> reachableFrom(String name, Set<String> found) {
        if (found.add(name)) {
            module(name).uses().forEach(used -> reachableFrom(used, found));
        }
        return found;
    }

    @Test
    void theProductAndItsUnitTestsDependOnNoTestTool() {
        assertThat(MODULES.values()).anyMatch(Module::isTestTool);
        MODULES.forEach((name, module) -> {
            if (!module.isTestTool()) {
                assertThat(module.uses()).as("the dependencies of %s", module.folder())
                        .noneMatch(used -> module(used).isTestTool());
            }
        });
    }

    @Test
    void theBackupProgramDoesNotDependOnSynodctl() {
        assertThat(reachableFrom("synod-backup", new TreeSet<>()))
                .contains("synod-storage").doesNotContain("synod-cli");
    }
}
