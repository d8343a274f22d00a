package dev.synod.spec.schema;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The schema of a kind of objects, as its CustomResourceDefinition describes it. Immutable. Values are maps,
 * lists, text, numbers and booleans, as a parser of JSON or YAML returns them.
 */
public final class Schema {
    /** The longest value that a message shows. */
    private static final int SHOWN_MAX = 100;

    private static final String INT_OR_STRING = "x-kubernetes-int-or-string";

    /**
     * Something that the API server refuses.
     *
     * @param path the field, such as {@code spec.access.rules[0].verbs}; empty for the whole object
     * @param message names the field, what is allowed, and the value
     */
    public record Problem(String path, String message) {}

    /** A rule in CEL. {@code message} is shown alone if {@code shown}, the message with the value, fails. */
    private record Rule(Expression condition, String field, String message, @Nullable Expression shown) {}

    private final Map<?, ?> source;
    private final Map<String, Schema> properties = new LinkedHashMap<>();
    private final @Nullable Schema each;
    private final List<Rule> rules = new ArrayList<>();

    private Schema(Map<?, ?> source) {
        this.source = source;
        map(source.get("properties"))
                .forEach((name, field) -> properties.put((String) name, new Schema(map(field))));
        Object elements =
                source.containsKey("items") ? source.get("items") : source.get("additionalProperties");
        each = elements instanceof Map<?, ?> schema ? new Schema(schema) : null;
        for (Object item : list(source.get("x-kubernetes-validations"))) {
            Map<?, ?> rule = map(item);
            String condition = Objects.toString(rule.get("rule"), "");
            if (!condition.contains("oldSelf")) { // such a rule is about a change of an object that exists
                Object shown = rule.get("messageExpression");
                rules.add(new Rule(Expression.parse(condition), Objects.toString(rule.get("fieldPath"), ""),
                        Objects.toString(rule.get("message"), condition),
                        shown == null ? null : Expression.parse((String) shown)));
            }
        }
    }

    /**
     * The schema of the first version in a definition.
     *
     * @param definition a CustomResourceDefinition
     * @throws IllegalArgumentException if a rule uses a function that is not supported here
     */
    public static Schema of(Map<String, ? extends @Nullable Object> definition) {
        Map<?, ?> version = map(list(map(definition.get("spec")).get("versions")).iterator().next());
        return new Schema(map(map(version.get("schema")).get("openAPIV3Schema")));
    }

    private static Map<?, ?> map(@Nullable Object value) {
        return value == null ? Map.of() : (Map<?, ?>) value;
    }

    private static Collection<?> list(@Nullable Object value) {
        return value == null ? List.of() : (Collection<?>) value;
    }

    /** The same object with the defaults of all fields that it does not set; null counts as not set. */
    public Map<String, Object> withDefaults(Map<String, ? extends @Nullable Object> object) {
        Map<String, Object> completed = new LinkedHashMap<>();
        object.forEach((name, value) -> {
            if (value != null) {
                Schema field = properties.getOrDefault(name, each);
                completed.put(name, field == null ? value : field.completed(value));
            }
        });
        properties.forEach((name, field) -> {
            Object fallback = field.source.get("default");
            if (fallback != null && !completed.containsKey(name)) {
                completed.put(name, field.completed(fallback));
            }
        });
        return completed;
    }

    @SuppressWarnings("unchecked") // names of fields are text
    private @Nullable Object completed(@Nullable Object value) {
        if (value instanceof Map<?, ?> fields) {
            return withDefaults((Map<String, ?>) fields);
        }
        Schema element = each;
        return element == null || !(value instanceof List<?> elements)
                ? value
                : elements.stream().map(element::completed).toList();
    }

    /**
     * What the API server would refuse if this object were created. As there, rules are only checked if all
     * types are right.
     *
     * @param object the object, with its defaults applied
     */
    public List<Problem> problems(Map<String, ?> object) {
        List<Problem> problems = new ArrayList<>();
        checkTypes("", object, problems);
        if (problems.isEmpty()) {
            checkRules("", object, problems);
        }
        return problems;
    }

    private void checkTypes(String path, @Nullable Object value, List<Problem> problems) {
        String expected = problem(value);
        if (expected != null) {
            problems.add(new Problem(path, path + " must " + expected + " (given: " + shown(value) + ")"));
        } else if (value instanceof Map<?, ?> fields) {
            for (Object name : list(source.get("required"))) {
                if (!fields.containsKey(name)) {
                    problems.add(new Problem(path, join(path, name) + " must be set"));
                }
            }
            fields.forEach((name, field) -> {
                Schema schema = properties.getOrDefault(name, each);
                if (schema != null) {
                    schema.checkTypes(join(path, name), field, problems);
                } else if (!properties.isEmpty() && !path.isEmpty() && !isOpen()) {
                    problems.add(new Problem(join(path, name), "unknown field " + join(path, name)
                            + "; allowed: " + String.join(", ", new TreeSet<>(properties.keySet()))));
                }
            });
        } else if (value instanceof List<?> elements && each != null) {
            for (int i = 0; i < elements.size(); i++) {
                each.checkTypes(path + "[" + i + "]", elements.get(i), problems);
            }
        }
    }

    private boolean isOpen() {
        return Boolean.TRUE.equals(source.get("x-kubernetes-preserve-unknown-fields"));
    }

    private static String join(String path, Object name) {
        return path.isEmpty() ? name.toString() : path + "." + name;
    }

    /** Text has quotes, so that "3" differs from 3. */
    private static String shown(@Nullable Object value) {
        if (!(value instanceof String text)) {
            return value instanceof Map
                    ? "an object"
                    : value instanceof List ? "a list" : String.valueOf(value);
        }
        return '"' + (text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "…") + '"';
    }

    /** The requirement that the value violates, without checking its elements; null if it is valid. */
    private @Nullable String problem(@Nullable Object value) {
        boolean right = switch (Objects.toString(source.get("type"), "")) {
            case "object" -> value instanceof Map;
            case "array" -> value instanceof List;
            case "string" -> value instanceof String;
            case "boolean" -> value instanceof Boolean;
            case "integer" -> value instanceof Integer || value instanceof Long;
            case "number" -> value instanceof Number;
            default ->
                    !source.containsKey(INT_OR_STRING) || value instanceof String || value instanceof Integer
                            || value instanceof Long;
        };
        if (!right) {
            return "be " + (source.containsKey(INT_OR_STRING)
                    ? "a string or an integer"
                    : Map.of("object", "an object", "array", "a list", "string", "a string", "boolean",
                            "true or false", "integer", "an integer")
                            .getOrDefault(source.get("type"), "a number"));
        }
        if (value instanceof Map<?, ?> fields) {
            return bounds(fields.size(), "minProperties", "maxProperties", "have %s entries");
        }
        if (value instanceof List<?> elements) {
            return bounds(elements.size(), "minItems", "maxItems", "have %s elements");
        }
        if (value instanceof Number number) {
            return bounds(number.longValue(), "minimum", "maximum", "be %s");
        }
        if (!(value instanceof String text)) {
            return null;
        }
        Collection<?> allowed = list(source.get("enum"));
        if (!allowed.isEmpty() && !allowed.contains(text)) {
            return "be " + String.join(" or ", allowed.stream().map(Object::toString).toList());
        }
        Object pattern = source.get("pattern");
        return pattern != null && !Functions.pattern((String) pattern).matcher(text).find()
                ? "match " + pattern
                : bounds(text.codePointCount(0, text.length()), "minLength", "maxLength",
                        "have %s characters");
    }

    private @Nullable String bounds(long value, String minimum, String maximum, String allowed) {
        Number least = (Number) source.get(minimum);
        Number most = (Number) source.get(maximum);
        if ((least == null || value >= least.longValue()) && (most == null || value <= most.longValue())) {
            return null;
        }
        return allowed.formatted(least == null
                ? "at most " + Objects.requireNonNull(most).longValue()
                : least.longValue() + (most == null ? " or more" : " to " + most.longValue()));
    }

    private void checkRules(String path, Object value, List<Problem> problems) {
        Expression.Scope self = new Expression.Scope("self", value instanceof Integer number
                ? number.longValue()
                : value, null);
        for (Rule rule : rules) {
            if (!holds(rule.condition(), self)) {
                problems.add(new Problem(path + rule.field(), message(rule, self)));
            }
        }
        if (value instanceof Map<?, ?> fields) {
            fields.forEach((name, field) -> {
                Schema schema = properties.getOrDefault(name, each);
                if (schema != null) {
                    schema.checkRules(join(path, name), field, problems);
                }
            });
        } else if (value instanceof List<?> elements && each != null) {
            for (int i = 0; i < elements.size(); i++) {
                each.checkRules(path + "[" + i + "]", elements.get(i), problems);
            }
        }
    }

    /** The API server refuses an object, too, if a rule fails with an error. */
    private static boolean holds(Expression condition, Expression.Scope self) {
        try {
            return Functions.isTrue(condition.in(self));
        } catch (IllegalArgumentException | ArithmeticException | IndexOutOfBoundsException e) {
            return false;
        }
    }

    private static String message(Rule rule, Expression.Scope self) {
        Expression shown = rule.shown();
        try {
            return shown == null ? rule.message() : shown.in(self).toString();
        } catch (IllegalArgumentException | ArithmeticException | IndexOutOfBoundsException e) {
            return rule.message();
        }
    }
}
