package dev.synod.spec.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An expression in the Common Expression Language (CEL), in which a CustomResourceDefinition writes its
 * rules. It knows the operators and {@linkplain Functions functions} that Synod's rules use; any other is an
 * error when the expression is parsed.
 */
interface Expression {
    /**
     * Computes the value.
     *
     * @throws IllegalArgumentException if the expression does not fit the values, for example because a field
     *     is missing
     */
    Object in(Scope scope);

    /**
     * The variables of an expression: one name, and those around it.
     *
     * @param outer null for the outermost scope
     */
    record Scope(String name, Object value, @Nullable Scope outer) {
        @Nullable
        Object find(String variable) {
            return name.equals(variable) ? value : outer == null ? null : outer.find(variable);
        }
    }

    /** A field of an object, such as {@code self.size}. */
    record Field(Expression object, String name) implements Expression {
        @Override
        public Object in(Scope scope) {
            return Functions.item(object.in(scope), name);
        }

        boolean exists(Scope scope) {
            return object.in(scope) instanceof Map<?, ?> fields && fields.get(name) != null;
        }
    }

    /**
     * Parses a text.
     *
     * @throws IllegalArgumentException if it is not an expression, or uses an unsupported feature
     */
    static Expression parse(String text) {
        Parser parser = new Parser(text);
        Expression whole = parser.conditional();
        parser.expect("");
        return whole;
    }

    /** A recursive descent parser; each method reads one level of the grammar. */
    final class Parser {
        /** A number, a text, a name, an operator, or the end. */
        private static final Pattern TOKEN = Pattern.compile(
                "\\s*(?:[0-9]+|'[^'\\\\]*'|\"[^\"\\\\]*\"|\\w+|&&|\\|\\||[=!<>]=|[-+*/%<>!?:.,()\\[\\]]|$)");

        /** Binary operators, those that bind weakest first. */
        private static final List<List<String>> OPERATORS = List.of(List.of("||"), List.of("&&"),
                List.of("==", "!=", "<", "<=", ">", ">=", "in"), List.of("+", "-"), List.of("*", "/", "%"));

        private final String text;
        private final Matcher matcher;
        private String token = "";

        Parser(String text) {
            this.text = text;
            matcher = TOKEN.matcher(text);
            next();
        }

        private void next() {
            if (!matcher.lookingAt()) {
                throw new IllegalArgumentException("unexpected text after '" + token + "' in: " + text);
            }
            token = matcher.group().strip();
            matcher.region(matcher.end(), text.length());
        }

        private boolean skip(String expected) {
            boolean found = token.equals(expected);
            if (found && !token.isEmpty()) {
                next();
            }
            return found;
        }

        private void expect(String expected) {
            if (!skip(expected)) {
                throw new IllegalArgumentException(
                        "'" + token + "' instead of '" + expected + "' in: " + text);
            }
        }

        Expression conditional() {
            Expression condition = binary(0);
            if (!skip("?")) {
                return condition;
            }
            Expression yes = conditional();
            expect(":");
            Expression no = conditional();
            return scope -> Functions.isTrue(condition.in(scope)) ? yes.in(scope) : no.in(scope);
        }

        private Expression binary(int level) {
            if (level == OPERATORS.size()) {
                return unary();
            }
            Expression left = binary(level + 1);
            while (OPERATORS.get(level).contains(token)) {
                String operator = token;
                next();
                left = joined(left, operator, binary(level + 1));
            }
            return left;
        }

        private static Expression joined(Expression left, String operator, Expression right) {
            if (operator.equals("||")) {
                return scope -> Functions.isTrue(left.in(scope)) || Functions.isTrue(right.in(scope));
            }
            if (operator.equals("&&")) {
                return scope -> Functions.isTrue(left.in(scope)) && Functions.isTrue(right.in(scope));
            }
            return scope -> Functions.operator(operator, left.in(scope), right.in(scope));
        }

        private Expression unary() {
            if (skip("!")) {
                Expression negated = unary();
                return scope -> !Functions.isTrue(negated.in(scope));
            }
            if (skip("-")) {
                Expression negated = unary();
                return scope -> Functions.operator("-", 0L, negated.in(scope));
            }
            Expression value = value();
            while (true) {
                if (skip(".")) {
                    String name = token;
                    next();
                    value = skip("(") ? method(value, name) : new Field(value, name);
                } else if (skip("[")) {
                    Expression object = value;
                    Expression key = conditional();
                    expect("]");
                    value = scope -> Functions.item(object.in(scope), key.in(scope));
                } else {
                    return value;
                }
            }
        }

        private Expression method(Expression object, String name) {
            List<Expression> arguments = list(")");
            if (Functions.MACROS.contains(name)) {
                if (arguments.size() != 2 || !(arguments.get(0) instanceof Variable variable)) {
                    throw new IllegalArgumentException(
                            name + " needs a variable and a condition in: " + text);
                }
                Expression condition = arguments.get(1);
                return scope -> Functions.macro(name, object.in(scope), element -> Functions
                        .isTrue(condition.in(new Scope(variable.name(), element, scope))));
            }
            arguments.add(0, object);
            return call("." + name, arguments);
        }

        private Expression call(String name, List<Expression> arguments) {
            Functions.Function function = Functions.ALL.get(name + "/" + arguments.size());
            if (function == null) {
                throw new IllegalArgumentException(
                        "the function " + name + " is not supported; add it to Functions. Rule: " + text);
            }
            return scope -> function.of(arguments.stream().map(each -> each.in(scope)).toList());
        }

        private List<Expression> list(String end) {
            List<Expression> elements = new ArrayList<>();
            while (!skip(end)) {
                if (!elements.isEmpty()) {
                    expect(",");
                }
                elements.add(conditional());
            }
            return elements;
        }

        private Expression value() {
            String read = token;
            next();
            if (read.matches("[0-9]+")) {
                long value = Long.parseLong(read);
                return scope -> value;
            }
            if (read.startsWith("'") || read.startsWith("\"")) {
                return scope -> read.substring(1, read.length() - 1);
            }
            if (read.equals("(")) {
                Expression inner = conditional();
                expect(")");
                return inner;
            }
            if (read.equals("[")) {
                List<Expression> elements = list("]");
                return scope -> elements.stream().map(each -> each.in(scope)).toList();
            }
            if (!read.matches("\\w+")) {
                throw new IllegalArgumentException("unexpected '" + read + "' in: " + text);
            }
            if (!skip("(")) {
                return new Variable(read);
            }
            List<Expression> arguments = list(")");
            if (read.equals("has") && arguments.size() == 1 && arguments.get(0) instanceof Field field) {
                return field::exists;
            }
            return call(read, arguments);
        }
    }

    /** A variable, {@code true} or {@code false}, or the name of a type. */
    record Variable(String name) implements Expression {
        @Override
        public Object in(Scope scope) {
            Object value = scope.find(name);
            if (value != null) {
                return value;
            }
            return name.equals("true") || name.equals("false") ? Boolean.valueOf(name) : Functions.type(name);
        }
    }
}
