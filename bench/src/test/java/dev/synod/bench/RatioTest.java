package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RatioTest {
    @Test
    void theMedianOfAnEvenCountLiesBetweenTheMiddleTwo() {
        assertThat(Ratio.median(List.of(9.0, 1.0, 3.0))).isEqualTo(3);
        assertThat(Ratio.median(List.of(9.0, 1.0, 3.0, 5.0))).isEqualTo(4);
        assertThat(Ratio.median(List.of())).isNaN();
    }

    @Test
    void halfTheTimeIsTwiceAsGood() {
        Ratio ratio = Ratio.of(Map.of(0, 1.0, 1, 2.0, 2, 2.0), Map.of(0, 5.0, 1, 3.0, 2, 4.0), false);
        assertThat(ratio).isEqualTo(new Ratio(2, 1.5, 5));
        assertThat(ratio).hasToString("2.00× (1.50–5.00)");
    }

    @Test
    void twiceTheRateIsTwiceAsGood() {
        assertThat(Ratio.of(Map.of(0, 10.0), Map.of(0, 5.0), true)).isEqualTo(new Ratio(2, 2, 2));
    }

    @Test
    void aCostOfZeroHasNoRatio() {
        assertThat(Ratio.of(Map.of(0, 0.0, 1, 1.0), Map.of(0, 3.0, 1, 2.0), false)).hasToString("–");
    }

    @Test
    void aRoundWithAMissingValueCountsOnlyInTheMedian() {
        assertThat(Ratio.of(Map.of(0, 16.0, 1, 8.0), Map.of(1, 4.0), true)).isEqualTo(new Ratio(3, 2, 2));
        assertThat(Ratio.of(Map.of(0, 1.0), Map.of(1, 1.0), true)).hasToString("–");
    }
}
