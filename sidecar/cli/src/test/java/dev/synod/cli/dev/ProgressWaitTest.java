package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.admin.failure.CommandException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** The clock of these tests advances by a quarter of the patience each time that the condition is checked. */
final class ProgressWaitTest {
    private static final Duration PATIENCE = Duration.ofMillis(100);
    private static final long CHECKS_NEEDED = 30;

    private long checks;

    private void await(LongSupplier progress) throws InterruptedException {
        new ProgressWait("a member", PATIENCE, progress).until(() -> ++checks == CHECKS_NEEDED, () -> "data",
                () -> checks * PATIENCE.toNanos() / 4);
    }

    private void assertGivesUp(LongSupplier progress) {
        assertThatThrownBy(() -> await(progress)).isInstanceOf(CommandException.class)
                .hasMessageContainingAll("waited for a member", "no progress for", "the logs are in data");
    }

    @Test
    void aSlowStartMayTakeManyTimesThePatience() throws InterruptedException {
        await(() -> StartProgress.steps(Duration.ofMillis(200 * checks)));
        assertThat(checks).isEqualTo(CHECKS_NEEDED);
    }

    @Test
    void thePatienceCountsFromTheLastProgress() {
        assertGivesUp(() -> Math.min(checks, 10));
        assertThat(checks).isEqualTo(14);
    }

    @Test
    void anIdleProcessMakesNoProgress() {
        assertGivesUp(() -> StartProgress.steps(Duration.ofMillis(2_000 + 30 * checks)));
    }

    @Test
    void aProcessInAnEndlessLoopMakesNoProgress() {
        assertGivesUp(() -> StartProgress.steps(Duration.ofSeconds(15 * checks)));
    }

    @Test
    void aProcessThatKeepsRestartingMakesNoProgress() {
        assertGivesUp(() -> checks % 3);
    }

    @Test
    void theProcessorTimeIsReadInTheFormsOfMacOsAndLinux() {
        assertThat(StartProgress.parse("  1:02.50\n")).hasMillis(62_500);
        assertThat(StartProgress.parse("01:01:02\n")).hasSeconds(3_662);
    }
}
