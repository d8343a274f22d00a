package dev.synod.crd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The CRD file in the repository matches the Java types. */
final class CrdFileTest {
    static Path tree() {
        return Repository.root();
    }

    private static void assertGenerated(String file, String wanted) throws IOException {
        Path path = tree().resolve(file);
        if (Boolean.getBoolean("synod.regenerate")) {
            Files.writeString(path, wanted);
            return;
        }
        assertThat(Files.exists(path) ? Files.readString(path) : "")
                .as("%s does not match the types: run  %s  and review the diff", file,
                        GeneratedCrd.REGENERATE)
                .isEqualTo(wanted);
    }

    @Test
    void theCrdMatchesTheTypes() throws Exception {
        assertGenerated(GeneratedCrd.FILE, GeneratedCrd.yaml());
    }

    /** A chart can only use files in its own folder, so it needs a copy. */
    @Test
    void theCopyInTheChartMatchesTheTypes() throws Exception {
        assertGenerated("charts/synod/files/coordinationclusters.synod.dev-v1.yml", GeneratedCrd.yaml());
    }

    @Test
    void theCrdOfBindingsItsCopyAndItsPageMatchTheTypes() throws Exception {
        String yaml = GeneratedCrd.yaml(GeneratedBindingCrd.crd());
        assertGenerated("crds/" + GeneratedBindingCrd.NAME, yaml);
        assertGenerated("charts/synod/files/" + GeneratedBindingCrd.NAME, yaml);
        assertGenerated("docs/operate/binding-crd.md", ReferencePage.ofBindings());
    }

    /** {@code synodctl dev} checks a file without an API server. */
    @Test
    void theRulesOfTheLocalModeMatchTheTypes() throws Exception {
        assertGenerated("sidecar/cli/src/main/resources/dev/synod/cli/dev/coordinationclusters.yml",
                GeneratedCrd.rules());
    }

    @Test
    void theReferencePageMatchesTheTypes() throws Exception {
        assertGenerated(ReferencePage.FILE, ReferencePage.text());
    }
}
