package dev.synod.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every reason in a condition is explained in the troubleshooting page. */
final class TroubleshootingPageTest {
    @ParameterizedTest
    @EnumSource(Reason.class)
    void everyReasonIsExplained(Reason reason) throws IOException {
        String page = Files.readString(Repository.path("docs/operate/troubleshooting.md"));
        assertThat(page.lines())
                .as("a heading ### %s or a table row for `%s` in the page", reason, reason)
                .anyMatch(
                        line -> line.equals("### " + reason)
                                || line.startsWith("| `")
                                        && line.split("\\|", -1)[1].contains("`" + reason + "`"));
    }
}
