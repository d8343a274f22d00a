package dev.synod.cli.command;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Durations as users write them: 250ms, 10s, 1m, 2h. */
public final class Spans implements ITypeConverter<Duration> {
    /** The allowed forms, for messages that say "allowed:". */
    public static final String ALLOWED = "a number with ms, s, m or h, such as 250ms, 10s or 1m";

    private static final Pattern SPAN = Pattern.compile("([0-9]{1,9})(ms|s|m|h)");

    /** Parses a duration; null if the text is not a duration. */
    public static @Nullable Duration parse(String text) {
        Matcher matcher = SPAN.matcher(text);
        if (!matcher.matches()) {
            return null;
        }
        long count = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            default -> Duration.ofHours(count);
        };
    }

    /** Writes a duration in the shortest form. */
    public static String text(Duration span) {
        long millis = span.toMillis();
        return millis % 1_000 == 0 ? (millis / 1_000) + "s" : millis + "ms";
    }

    /** Writes a rounded duration for people: 350 ms, 4.2 s, 3 min, 5 h, 2 d. */
    public static String rough(Duration span) {
        long millis = span.toMillis();
        if (millis < 1_000) {
            return millis + " ms";
        }
        if (millis < 60_000) {
            return String.format(Locale.ROOT, "%.1f s", millis / 1_000.0);
        }
        if (span.toHours() < 2) {
            return span.toMinutes() + " min";
        }
        return span.toHours() < 48 ? span.toHours() + " h" : span.toDays() + " d";
    }

    @Override
    public Duration convert(String text) {
        Duration span = parse(text);
        if (span == null) {
            throw new TypeConversionException("'" + text + "' is not a duration; allowed: " + ALLOWED);
        }
        return span;
    }
}
