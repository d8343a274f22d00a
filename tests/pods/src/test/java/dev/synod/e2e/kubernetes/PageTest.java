package dev.synod.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What readers see is what the scenario ManyTeams runs. */
final class PageTest {
    private static final Path MANY_TEAMS = Path.of("../../docs/operate/many-teams.md");

    @Test
    void theReadmeInstallsAsThePageDoes() {
        assertThat(new Page(Path.of("../../README.md")).commandsAfter("## Install").getLast())
                .isEqualTo(new Page(MANY_TEAMS).commandsAfter("## The platform team").getFirst())
                .startsWith("helm install synod charts/synod --namespace");
    }

    @Test
    void theManifestsOnThePageAreThoseOfTheExamples() throws IOException {
        String examples = Files.readString(Path.of("../../deploy/examples/teams/platform.yaml"))
                + Files.readString(Path.of("../../deploy/examples/teams/billing.yaml"));
        assertThat(new Page(MANY_TEAMS).manifests())
                .isNotEmpty().allSatisfy(block -> assertThat(examples).contains(block));
    }
}
