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

    /**
     * Returns a duration in a form that sidecars of every release read: before 0.5.0, only a whole number of
     * ms, s or m. Such a text stays as it is, because another text would restart the pods. So does a text
     * that is not a duration.
     */
    public static String forEveryRelease(String text) {
        return text.matches("[0-9]{1,9}(ms|s|m)")
                ? text
                : parse(text).map(duration -> duration.toMillis() + "ms").orElse(text);
    }
}
