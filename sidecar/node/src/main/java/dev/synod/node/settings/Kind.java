package dev.synod.node.settings;

import dev.synod.job.DurationText;
import dev.synod.node.core.HostPort;
import io.netty.util.NetUtil;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The type of a {@link Setting}: its allowed values, and how they are written. */
public sealed interface Kind {
    /** The allowed values; the text follows "allowed:" in messages. */
    String allowed();

    /** The reason why a text is invalid; null if it is valid. */
    @Nullable
    String wrong(String text);

    /** Any one line. */
    record Text() implements Kind {
        @Override
        public String allowed() {
            return "text";
        }

        @Override
        public @Nullable String wrong(String text) {
            return text.chars().anyMatch(Character::isISOControl) ? "it contains a control character" : null;
        }
    }

    /** A value for a header, which no message repeats and no command line contains. */
    record Secret() implements Kind {
        @Override
        public String allowed() {
            return "printable ASCII characters without spaces";
        }

        @Override
        public @Nullable String wrong(String text) {
            return text.chars().allMatch(each -> each > ' ' && each <= '~')
                    ? null
                    : "it contains another character, such as the end of a line";
        }
    }

    /** The name of a Synod namespace. */
    record Namespace() implements Kind {
        @Override
        public String allowed() {
            return "1 to 63 characters of A-Z a-z 0-9 . _ -";
        }

        @Override
        public @Nullable String wrong(String text) {
            return text.matches("[A-Za-z0-9._-]{1,63}") ? null : "it is not the name of a namespace";
        }
    }

    /** A path. */
    record File() implements Kind {
        @Override
        public String allowed() {
            return "a path";
        }

        @Override
        public @Nullable String wrong(String text) {
            return text.indexOf('\0') >= 0 ? "it is not a path" : null;
        }
    }

    /** True or false. A flag without a value means true. */
    record Flag() implements Kind {
        @Override
        public String allowed() {
            return "true or false";
        }

        @Override
        public @Nullable String wrong(String text) {
            return text.equals("true") || text.equals("false") ? null : "it is neither true nor false";
        }
    }

    /** One of a few words. */
    record Choice(List<String> words) implements Kind {
        static Choice of(String... words) {
            return new Choice(List.of(words));
        }

        @Override
        public String allowed() {
            return String.join(" or ", words);
        }

        @Override
        public @Nullable String wrong(String text) {
            return words.contains(text) ? null : "it is not one of the allowed words";
        }
    }

    /** A whole number. */
    record Whole(long min, long max) implements Kind {
        @Override
        public String allowed() {
            return min + " to " + max;
        }

        @Override
        public @Nullable String wrong(String text) {
            return outside(amount(text, PLAIN), min, max);
        }

        long parse(String text) {
            return amount(text, PLAIN);
        }
    }

    /** Different TCP ports, with commas between them. */
    record PortList(int countMax) implements Kind {
        private static final Whole PORT = new Whole(1, 65_535);

        @Override
        public String allowed() {
            return "%s; up to %s different ones, with commas between them".formatted(PORT.allowed(),
                    countMax);
        }

        @Override
        public @Nullable String wrong(String text) {
            for (String port : text.split(",", -1)) {
                if (PORT.wrong(port) != null) {
                    return PORT.wrong(port);
                }
            }
            List<Integer> ports = parse(text);
            if (ports.size() > countMax) {
                return "there are too many";
            }
            return Set.copyOf(ports).size() < ports.size() ? "it names a port twice" : null;
        }

        /** The ports in a valid text. */
        public static List<Integer> parse(String text) {
            return Stream.of(text.split(",", -1)).map(Integer::valueOf).toList();
        }
    }

    /** A number of bytes. */
    record Size(long min, long max) implements Kind {
        @Override
        public String allowed() {
            return say(min) + " to " + say(max) + ", such as 512KiB, 8MiB or a number of bytes";
        }

        @Override
        public @Nullable String wrong(String text) {
            return outside(amount(text, BYTES), min, max);
        }

        long parse(String text) {
            return amount(text, BYTES);
        }

        private static String say(long bytes) {
            return bytes % (1 << 20) == 0 ? (bytes >> 20) + "MiB" : (bytes >> 10) + "KiB";
        }
    }

    /** A number or a size, or the word {@code auto}. */
    record OrAuto(Kind number) implements Kind {
        static final String AUTO = "auto";

        @Override
        public String allowed() {
            return number.allowed() + ", or " + AUTO;
        }

        @Override
        public @Nullable String wrong(String text) {
            return text.equals(AUTO) ? null : number.wrong(text);
        }
    }

    /** A duration; the limits are in milliseconds. */
    record Span(long minMillis, long maxMillis) implements Kind {
        @Override
        public String allowed() {
            return minMillis + "ms to " + maxMillis + "ms, such as 250ms, 10s or 1m";
        }

        @Override
        public @Nullable String wrong(String text) {
            return outside(DurationText.millis(text), minMillis, maxMillis);
        }

        Duration parse(String text) {
            return Duration.ofMillis(DurationText.millis(text));
        }
    }

    /** A duration, or the word {@code never}. */
    record SpanOrNever(Span span) implements Kind {
        private static final String NEVER = "never";

        @Override
        public String allowed() {
            return span.allowed() + ", or " + NEVER;
        }

        @Override
        public @Nullable String wrong(String text) {
            return text.equals(NEVER) ? null : span.wrong(text);
        }

        /** The duration in nanoseconds; {@link Long#MAX_VALUE} for never. */
        long nanos(String text) {
            return text.equals(NEVER) ? Long.MAX_VALUE : span.parse(text).toNanos();
        }
    }

    /** {@code host:port}; port 0 selects a free port. */
    record Address(boolean loopbackOnly) implements Kind {
        static Address onLoopback() {
            return new Address(true);
        }

        static Address anywhere() {
            return new Address(false);
        }

        @Override
        public String allowed() {
            return loopbackOnly
                    ? "a loopback address and a port, such as 127.0.0.1:7400 or [::1]:7400"
                    : "an address and a port, such as 0.0.0.0:7401 or [::]:7401";
        }

        @Override
        public @Nullable String wrong(String text) {
            HostPort address = HostPort.parse(text);
            if (address == null) {
                return "it is not an address and a port";
            }
            return loopbackOnly && !address.isLoopback() ? "it is not on loopback" : null;
        }
    }

    /** An IP address. */
    record Ip() implements Kind {
        @Override
        public String allowed() {
            return "an IP address, such as 10.1.2.3 or fd00::1";
        }

        @Override
        public @Nullable String wrong(String text) {
            return NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text)
                    ? null
                    : "it is not an IP address";
        }
    }

    /** Units of {@link Whole}. */
    Pattern PLAIN = Pattern.compile("(\\d{1,15})()");
    /** Units of {@link Size}. */
    Pattern BYTES = Pattern.compile("(\\d{1,15})(|B|KiB|MiB|GiB)");

    private static long amount(String text, Pattern pattern) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            return -1;
        }
        long unit = switch (matcher.group(2).toLowerCase(Locale.ROOT)) {
            case "kib" -> 1 << 10;
            case "mib" -> 1 << 20;
            case "gib" -> 1 << 30;
            default -> 1;
        };
        try {
            return Math.multiplyExact(Long.parseLong(matcher.group(1)), unit);
        } catch (ArithmeticException e) {
            return Long.MAX_VALUE;
        }
    }

    private static @Nullable String outside(long amount, long min, long max) {
        if (amount < 0) {
            return "its format is wrong";
        }
        return amount < min || amount > max ? "it is outside the allowed range" : null;
    }
}
