package dev.synod.spec.schema;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The operators and functions that an {@link Expression} may use, with the meaning that they have in
 * Kubernetes.
 */
final class Functions {
    /** Computes a value from its arguments; those of a method begin with the object. */
    interface Function {
        Object of(List<Object> arguments);
    }

    /** The type of a value, as {@code type(x)} returns it. */
    private record Type(String name) {}

    /** By name and number of arguments; the name of a method begins with a dot. */
    static final Map<String, Function> ALL = Map.ofEntries(
            Map.entry("size/1", it -> size(it.get(0))),
            Map.entry(".size/1", it -> size(it.get(0))),
            Map.entry("type/1", it -> typeOf(it.get(0))),
            Map.entry("duration/1", it -> Durations.parse(text(it.get(0)))
                    .orElseThrow(() -> new IllegalArgumentException(it.get(0) + " is not a duration"))),
            Map.entry("isQuantity/1", it -> quantity(text(it.get(0))).isPresent()),
            Map.entry("quantity/1", it -> quantity(text(it.get(0)))
                    .orElseThrow(() -> new IllegalArgumentException(it.get(0) + " is not a quantity"))),
            Map.entry(".add/2", it -> operator("+", it.get(0), decimal(it.get(1)))),
            Map.entry(".compareTo/2", it -> (long) compare(it.get(0), it.get(1))),
            Map.entry(".matches/2", it -> pattern(text(it.get(1))).matcher(text(it.get(0))).find()),
            Map.entry(".startsWith/2", it -> text(it.get(0)).startsWith(text(it.get(1)))),
            Map.entry(".endsWith/2", it -> text(it.get(0)).endsWith(text(it.get(1)))),
            Map.entry(".contains/2", it -> text(it.get(0)).contains(text(it.get(1)))),
            Map.entry(".substring/3", it -> text(it.get(0)).substring(index(it.get(1)), index(it.get(2)))));

    /** Methods that evaluate a condition for each element. */
    static final Set<String> MACROS = Set.of("all", "exists", "filter");

    private static final Pattern QUANTITY = Pattern.compile(
            "([-+]?(?:\\d+(?:\\.\\d*)?|\\.\\d+))(?:([num]|k|[MGTPE]|[KMGTPE]i)?|[eE]([-+]?\\d{1,3}))");

    private Functions() {}

    static Object macro(String name, Object list, Predicate<Object> condition) {
        Collection<?> elements =
                list instanceof Map<?, ?> map ? map.keySet() : checked(list, Collection.class);
        return switch (name) {
            case "all" -> elements.stream().allMatch(each -> condition.test(known(each)));
            case "exists" -> elements.stream().anyMatch(each -> condition.test(known(each)));
            default -> elements.stream().map(Functions::known).filter(condition).toList();
        };
    }

    static boolean isTrue(Object value) {
        return checked(value, Boolean.class);
    }

    static Object type(String name) {
        return new Type(name);
    }

    private static Type typeOf(Object value) {
        return new Type(value instanceof String ? "string" : value instanceof Long ? "int" : "other");
    }

    /** A field of an object, an entry of a map or an element of a list. */
    static Object item(Object object, Object key) {
        return known(object instanceof List<?> list
                ? list.get(index(key))
                : checked(object, Map.class).get(key));
    }

    /** Integers have 64 bits in CEL. */
    private static Object known(@Nullable Object value) {
        if (value == null) {
            throw new IllegalArgumentException("a value is missing");
        }
        return value instanceof Integer number ? number.longValue() : value;
    }

    static Object operator(String operator, Object left, Object right) {
        return switch (operator) {
            case "==" -> left.equals(right);
            case "!=" -> !left.equals(right);
            case "<" -> compare(left, right) < 0;
            case "<=" -> compare(left, right) <= 0;
            case ">" -> compare(left, right) > 0;
            case ">=" -> compare(left, right) >= 0;
            case "in" -> right instanceof Map<?, ?> map ? map.containsKey(left) : isIn(left, right);
            case "+" -> sum(left, right);
            case "-" -> Math.subtractExact(number(left), number(right));
            case "*" -> Math.multiplyExact(number(left), number(right));
            case "/" -> number(left) / number(right);
            default -> number(left) % number(right);
        };
    }

    private static boolean isIn(Object value, Object list) {
        List<?> elements = checked(list, List.class);
        return elements.stream().anyMatch(each -> known(each).equals(value));
    }

    private static Object sum(Object left, Object right) {
        if (left instanceof String text) {
            return text + text(right);
        }
        if (left instanceof Duration duration) {
            return duration.plus(checked(right, Duration.class));
        }
        return left instanceof BigDecimal amount
                ? amount.add(decimal(right))
                : Math.addExact(number(left), number(right));
    }

    @SuppressWarnings("unchecked") // both are of one class
    private static int compare(Object left, Object right) {
        if (left.getClass() != right.getClass()) {
            throw new IllegalArgumentException(left + " and " + right + " cannot be compared");
        }
        return checked(left, Comparable.class).compareTo(right);
    }

    private static long size(Object value) {
        return value instanceof String text
                ? text.codePointCount(0, text.length())
                : value instanceof Map<?, ?> map ? map.size() : checked(value, Collection.class).size();
    }

    private static String text(Object value) {
        return checked(value, String.class);
    }

    private static long number(Object value) {
        return checked(value, Long.class);
    }

    private static int index(Object value) {
        return Math.toIntExact(number(value));
    }

    private static BigDecimal decimal(Object value) {
        return value instanceof Long number ? BigDecimal.valueOf(number) : checked(value, BigDecimal.class);
    }

    private static <T> T checked(Object value, Class<T> type) {
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException(value + " is not a " + type.getSimpleName());
        }
        return type.cast(value);
    }

    /**
     * Use it with {@code find()}. In Kubernetes {@code $} is the end of the text; in Java it also matches
     * before a last line break.
     */
    static Pattern pattern(String text) {
        return Pattern.compile(text.endsWith("$") ? text.substring(0, text.length() - 1) + "\\z" : text);
    }

    /** An amount such as 100m, 1.5Gi or 1e3; empty if the text is none. */
    static Optional<BigDecimal> quantity(String text) {
        Matcher matcher = QUANTITY.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        BigDecimal number = new BigDecimal(matcher.group(1));
        String suffix = matcher.group(2);
        if (matcher.group(3) != null) {
            return Optional.of(number.scaleByPowerOfTen(Integer.parseInt(matcher.group(3))));
        }
        if (suffix == null) {
            return Optional.of(number);
        }
        if (suffix.endsWith("i")) {
            int power = "KMGTPE".indexOf(suffix.charAt(0)) + 1;
            return Optional.of(number.multiply(BigDecimal.valueOf(1L << 10 * power)));
        }
        return Optional.of(number.scaleByPowerOfTen(3 * ("num kMGTPE".indexOf(suffix) - 3)));
    }
}
