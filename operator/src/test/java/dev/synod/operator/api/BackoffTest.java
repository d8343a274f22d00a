package dev.synod.operator.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
    private final Backoff backoff = new Backoff(new SplittableRandom(1));

    @Test
    void pausesGrowToALimitAndDifferFromEachOther() {
        List<Duration> pauses = Stream.generate(() -> backoff.pause(Duration.ZERO)).limit(100).toList();
        assertThat(pauses.subList(0, 5)).isSorted();
        assertThat(pauses.subList(5, 100)).doesNotHaveDuplicates()
                .allSatisfy(it -> assertThat(it).isBetween(Backoff.LONGEST.dividedBy(2), Backoff.LONGEST));
        backoff.reset();
        assertThat(backoff.pause(Duration.ZERO)).isLessThan(Backoff.FIRST);
    }

    @Test
    void theApiServerMayAskForALongerPauseUpToALimit() {
        assertThat(backoff.pause(Duration.ofSeconds(20))).isBetween(Duration.ofSeconds(20),
                Duration.ofSeconds(21));
        assertThat(backoff.pause(Duration.ofDays(1))).isBetween(Backoff.ASKED_MAX,
                Backoff.ASKED_MAX.plusSeconds(1));
    }
}
