package dev.synod.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class MixedReleasesTest {
    /**
     * Members of the previous release work together until faults have started each of them again with the
     * next one. Then the level is raised, and a newcomer of the previous release ends.
     */
    @Test
    void comeToTheSameStateBeforeAndAfterTheLevelIsRaised() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        int status = new Main(print, print).run(List.of("--seed", "0x15", "--subject", "coordination",
                "--knobs", "members=3 oldStarts=1 levelAfter=1s safety=40s valueBytes=0 clients=3"
                        + " memberships=6 crashes=12",
                "--trace"));
        String text = out.toString(StandardCharsets.UTF_8);
        assertThat(status).as(() -> text.substring(Math.max(0, text.length() - 5_000))).isZero();
        assertThat(text.contains("Agreement")).as("the level was raised").isTrue();
        assertThat(text.contains("install the release")).as("a newcomer was too old").isTrue();
    }
}
