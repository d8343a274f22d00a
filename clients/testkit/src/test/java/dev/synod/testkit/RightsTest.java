package dev.synod.testkit;

import static dev.synod.coordination.v1.ErrorReason.ERROR_REASON_PERMISSION_DENIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Value;
import dev.synod.repository.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The example of rights in {@code docs/use/testkit.md}, as it stands there. */
// begin
@SynodTest(rules = {
    "container:web     read        default/config/",
    "container:worker  read,write  default/config/"})
final class RightsTest {
    @Test
    void theWebServerMayReadTheConfigurationButNotChangeIt(TestCluster cluster) {
        try (Coordination web = cluster.member(0).client("container:web").connect();
                Coordination worker = cluster.member(0).client("container:worker").connect()) {
            worker.values().put("config/color", Value.of("blue"));

            assertThatThrownBy(() -> web.values().put("config/color", Value.of("red")))
                    .isInstanceOfSatisfying(CoordinationException.class,
                            denied -> assertThat(denied.reason()).isEqualTo(ERROR_REASON_PERMISSION_DENIED));
            assertThat(web.values().get("config/color").orElseThrow().value()).isEqualTo(Value.of("blue"));
        }
    }
    // end

    @Test
    void theDefaultClientHasNoRightsWithoutARule(TestCluster cluster) {
        try (Coordination application = cluster.connect(0)) {
            assertThatThrownBy(() -> application.values().get("config/color"))
                    .hasMessageContaining("the client application may not read default/config/color");
        }
    }

    @Test
    void aTokenFileNeedsARuleForTheClient(TestCluster cluster) {
        assertThatThrownBy(() -> cluster.tokenFile("container:job"))
                .hasMessage("there is no client container:job: the rules name container:web,"
                        + " container:worker, application");
    }

    @Test
    void anInvalidRuleIsReportedWithItsLine() {
        assertThatThrownBy(() -> TestCluster.start(1, List.of("container:web  raed  default/")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("line 1: there is no verb \"raed\"");
    }

    @Test
    void theDocumentationContainsThisExample() throws Exception {
        Path tree = Repository.root();
        String source = Files.readString(
                tree.resolve("clients/testkit/src/test/java/dev/synod/testkit/RightsTest.java"));
        String example = source.substring(source.indexOf("// begin\n") + 9, source.indexOf("    // end"));
        assertThat(Files.readString(tree.resolve("docs/use/testkit.md"))).contains(example);
    }
}
