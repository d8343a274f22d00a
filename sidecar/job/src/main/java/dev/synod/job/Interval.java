package dev.synod.job;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A fixed interval. It counts from 1970, so that all clients have the same planned times. */
record Interval(long seconds) implements Schedule {
    private static final Pattern PART = Pattern.compile("([0-9]+(?:\\.[0-9]+)?)(h|ms|m|s)");

    /** Reads a duration as Go writes it, such as {@code 1h30m}. */
    static Interval parse(String text) throws InvalidJobException {
        double millis = 0;
        Matcher part = PART.matcher(text);
        for (int at = 0; at < text.length(); at = part.end()) {
            if (!part.region(at, text.length()).lookingAt()) {
                throw new InvalidJobException(
                        "the interval \"%s\" is invalid; use the units h, m and s, as in 1h30m"
                                .formatted(text));
            }
            millis += Double.parseDouble(part.group(1)) * switch (part.group(2)) {
                case "h" -> 3_600_000;
                case "m" -> 60_000;
                case "s" -> 1_000;
                default -> 1;
            };
        }
        long seconds = Math.round(millis) / 1_000;
        if (Math.round(millis) % 1_000 != 0 || !JobSettings.isPeriod(seconds)) {
            throw new InvalidJobException(
                    "the interval is \"%s\"; allowed: whole seconds from 2s to 8784h".formatted(text));
        }
        return new Interval(seconds);
    }

    @Override
    public long next(long after) {
        return (Math.floorDiv(after, seconds) + 1) * seconds;
    }
}
