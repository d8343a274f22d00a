package dev.synod.spec.schema;

import dev.synod.job.DurationText;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;

/** Converts the texts that {@link DurationText} reads, such as {@code 1.5s} and {@code 1h30m}. */
public final class Durations {
    private static final Duration LONGEST_IN_KUBERNETES = Duration.ofNanos(Long.MAX_VALUE);

    private Durations() {}

    /** The duration; empty if the text is none, is negative, or is too long for Kubernetes (292 years). */
    public static Optional<Duration> parse(String text) {
        return parse(text, LONGEST_IN_KUBERNETES);
    }

    /** The duration; empty if the text is none, is negative, or is longer than {@code max}. */
    public static Optional<Duration> parse(String text, Duration max) {
        BigDecimal nanos = DurationText.nanos(text);
        BigDecimal maxNanos =
                BigDecimal.valueOf(max.getSeconds()).movePointRight(9).add(BigDecimal.valueOf(max.getNano()));
        if (nanos == null || nanos.compareTo(maxNanos) > 0) {
            return Optional.empty();
        }
        BigDecimal[] secondsAndNanos = nanos.divideAndRemainder(BigDecimal.valueOf(1_000_000_000));
        return Optional
                .of(Duration.ofSeconds(secondsAndNanos[0].longValue(), secondsAndNanos[1].longValue()));
    }
}
