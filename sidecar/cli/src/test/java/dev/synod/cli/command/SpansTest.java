package dev.synod.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SpansTest {
    @ParameterizedTest
    @CsvSource({"0,PT0S", "250ms,PT0.25S", "1.5s,PT1.5S", "1h30m,PT90M", "1500us,PT0.001S",
        "999999999h,PT999999999H"})
    void aDurationIsReadInWholeMilliseconds(String text, Duration expected) {
        assertThat(Spans.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10", "-1s", "1000000000h"})
    void otherTextsAreRefused(String text) {
        assertThat(Spans.parse(text)).isNull();
    }
}
