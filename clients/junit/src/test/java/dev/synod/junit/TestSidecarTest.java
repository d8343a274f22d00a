package dev.synod.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scripts stand in for synodctl here. tests/clients/run runs the real one, under Spring Boot. */
final class TestSidecarTest {
    private final Path folder;

    TestSidecarTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private String program(String script) throws IOException {
        Path file = Files.writeString(folder.resolve("synodctl"), "#!/bin/sh\n" + script);
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return file.toString();
    }

    @Test
    void aMissingProgramIsReportedWithWhatToDo() {
        assertThatThrownBy(() -> TestSidecar.start(folder.resolve("none").toString()))
                .isInstanceOf(IllegalStateException.class).hasMessageContainingAll("none", "set SYNODCTL");
    }

    @Test
    void aProgramThatEndsIsReportedWithItsOutput() throws IOException {
        String old = program("echo \"unknown option $2\" >&2; exit 64");

        assertThatThrownBy(() -> TestSidecar.start(old)).isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("unknown option --for-test", "did not start");
    }

    @Test
    void warningsAreSkippedAndClosingWaitsForTheEnd() throws IOException {
        String program = program("""
                echo 'Picked up JAVA_TOOL_OPTIONS' >&2
                echo '{"httpEndpoint":"127.0.0.1:2","endpoint":"127.0.0.1:1"}'
                cat
                touch "$0.ended"
                """);

        try (TestSidecar sidecar = TestSidecar.start(program)) {
            assertThat(sidecar.endpoint()).isEqualTo("127.0.0.1:1");
            assertThat(sidecar.httpEndpoint()).isEqualTo("127.0.0.1:2");
        }
        assertThat(Path.of(program + ".ended")).exists();
    }
}
