package dev.synod.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class RepositoryTest {
    @Test
    void theRootIsFoundFromItselfAndFromAModule() {
        Path root = Repository.root();

        assertThat(root.resolve("CONTRIBUTING.md")).isAbsolute().exists();
        assertThat(Repository.rootOf(root)).isEqualTo(root);
        assertThat(Repository.rootOf(Repository.path("sidecar", "image/launcher"))).isEqualTo(root);
    }

    @Test
    void aFolderOutsideTheRepositoryIsReported() {
        assertThatThrownBy(() -> Repository.rootOf(Path.of("/"))).hasMessageContaining("working directory");
    }
}
