package dev.synod.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What readers see is what the scenario ManyTeams runs. */
final class PageTest {
    private static final Path MANY_TEAMS = Path.of("../../docs/operate/many-teams.md");

    @Test
    void theReadmeHasTheCommandsOfThePage() {
        Page page = new Page(MANY_TEAMS);
        assertThat(new Page(Path.of("../../README.md")).commandsAfter("**On Kubernetes**").stream()
                .dropWhile(command -> command.startsWith("deploy/release --publish "))
                .map(command -> command.replace("oci://registry.example.com/team/synod", "charts/synod")))
                .isEqualTo(Stream.of("## The platform team", "## Each application team")
                        .flatMap(section -> page.commandsAfter(section).stream()).toList())
                .first().asString().startsWith("helm install synod charts/synod --namespace");
    }

    @Test
    void theManifestsOnThePageAreThoseOfTheExamples() throws IOException {
        String examples = Files.readString(Path.of("../../deploy/examples/teams/platform.yaml"))
                + Files.readString(Path.of("../../deploy/examples/teams/billing.yaml"));
        assertThat(Pattern.compile("(?s)```yaml\n(.*?)```").matcher(Files.readString(MANY_TEAMS)).results())
                .isNotEmpty().allSatisfy(block -> assertThat(examples).contains(block.group(1)));
    }
}
