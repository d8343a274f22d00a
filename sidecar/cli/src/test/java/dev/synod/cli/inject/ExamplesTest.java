package dev.synod.cli.inject;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.cli.Run;
import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The agents in the examples are equal to those that inject adds. */
final class ExamplesTest {
    @ParameterizedTest
    @CsvSource({"agent-deployment, minimal, default", "agent-job, minimal, default",
        "agent-cronjob, minimal, default", "access, shop, reports"})
    void injectDoesNotChangeAnExample(String name, String cluster, String agent) throws IOException {
        Path file = Repository.path("deploy/examples",
                name + ".yaml");
        Run run = Run.of("inject", "-f", file, "--cluster", cluster, "--agent", agent);
        assertThat(run.out()).isEqualTo(Files.readString(file));
        assertThat(run.err()).doesNotContain("warning");
    }
}
