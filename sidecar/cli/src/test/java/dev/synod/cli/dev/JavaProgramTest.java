package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class JavaProgramTest {
    @Test
    void membersOfTheTreeRunWithOptionsOfTheImage() throws Exception {
        Path tree = Repository.root();
        assertThat(Files.readAllLines(tree.resolve("sidecar/image/folder/lib/sidecar.options")))
                .containsAll(JavaProgram.FLAGS);
    }
}
