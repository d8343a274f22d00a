package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bench.SlowRun.Result;
import dev.synod.bench.SlowRun.Write;
import dev.synod.bench.cluster.Client.SessionHealth;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SlowRunTest {
    private static final long SECOND = 1_000_000_000;

    /** 200 writes begin between the seconds 100 and 120. */
    private static Result of(List<SessionHealth> standings, Write... writes) {
        return SlowRun.result(standings, 0, List.of(writes), 100 * SECOND, Duration.ofSeconds(20));
    }

    @Test
    void onlyWritesWithinTheScenarioThatMeetTheirDeadlineSucceed() {
        Result result =
                of(List.of(), new Write(99 * SECOND, 101 * SECOND), new Write(100 * SECOND, 110 * SECOND),
                        new Write(101 * SECOND, 112 * SECOND), new Write(119 * SECOND, 121 * SECOND));
        assertThat(result.writtenShare()).isEqualTo(1 / 200.0);
    }

    @Test
    void theTimeWithoutAWriteCountsFromTheBeginningToTheEndOfTheFault() {
        assertThat(of(List.of(), new Write(0, SECOND), new Write(0, 200 * SECOND)).gapSeconds())
                .isEqualTo(20);
        assertThat(of(List.of(), new Write(0, 105 * SECOND)).gapSeconds()).isEqualTo(15);
    }

    @Test
    void aSessionInDoubtIsNeitherLostNorSteady() {
        Result result = of(List.of(SessionHealth.LOST, SessionHealth.DOUBTED, SessionHealth.STEADY,
                SessionHealth.STEADY));
        assertThat(result.lost()).isEqualTo(1);
        assertThat(result.steady()).isEqualTo(2);
    }
}
