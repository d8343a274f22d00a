package dev.synod.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.job.JobTimes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CurrentTimeTest {
    private static final long MIDNIGHT = 20_000L * 86_400;

    @ParameterizedTest(name = "{0}, {1} s early")
    @CsvSource({"@daily, 1, true", "@daily, 300, true", "@daily, 301, false", "* * * * *, 29, true",
        "* * * * *, 30, false", "* * * * *, 65, false"})
    void aPodWaitsOnlyForATimeThatIsCloseAndNearerThanTheLast(String schedule, int early, boolean waits) {
        assertThat(CurrentTime.isNear(JobTimes.of(schedule, "UTC"), MIDNIGHT, MIDNIGHT - early))
                .isEqualTo(waits);
    }
}
