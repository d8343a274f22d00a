package dev.synod.spec.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The operator's tests check the rules of a CoordinationCluster; these are about single steps. */
final class SchemaTest {
    private static Object value(String expression) {
        return Expression.parse(expression).in(new Expression.Scope("self", Map.of("size", 3, "name", "a\n",
                "list", List.of(1, 2)), null));
    }

    private static List<String> problems(Map<String, Object> field, Object value) {
        Map<String, Object> root = Map.of("type", "object", "properties", Map.of("spec", field));
        Schema schema = Schema.of(Map.of("spec",
                Map.of("versions", List.of(Map.of("schema", Map.of("openAPIV3Schema", root))))));
        return schema.problems(schema.withDefaults(Map.of("spec", value))).stream()
                .map(Schema.Problem::message).toList();
    }

    @Test
    void operatorsBindAsInCel() {
        assertThat(value("1 + 2 * 3 - 10 / 4 % 2")).isEqualTo(7L);
        assertThat(value("1 + self.size == 4 && !(2 in [1, 3]) || false")).isEqualTo(true);
        assertThat(value("self.size > 3 ? 'more' : self.size == 3 ? \"equal\" : 'less'")).isEqualTo("equal");
        assertThat(value("self.list.filter(x, self.list.exists(y, y > x))")).isEqualTo(List.of(1L));
        assertThat(value("-self.list[1]")).isEqualTo(-2L);
    }

    @Test
    void theEndOfAPatternIsTheEndOfTheText() {
        assertThat(value("self.name.matches('^a$')")).isEqualTo(false);
        assertThat(value("self.name.matches('^a')")).isEqualTo(true);
    }

    @Test
    void quantitiesWithDifferentUnitsAreCompared() {
        for (String equal : List.of("'1Ki', '1024'", "'1500m', '1.5'", "'1e3', '1k'", "'2E', '2000P'")) {
            String[] two = equal.split(", ", -1);
            assertThat(value("quantity(%s).compareTo(quantity(%s))".formatted(two[0], two[1]))).as(equal)
                    .isEqualTo(0L);
        }
        assertThat(value("isQuantity('1Kib') || isQuantity('') || isQuantity('1 Gi')")).isEqualTo(false);
    }

    @Test
    void anUnsupportedFunctionIsAnErrorWhenTheSchemaIsRead() {
        assertThatThrownBy(() -> Expression.parse("self.split(',')"))
                .hasMessageContaining("add it to Functions");
        assertThatThrownBy(() -> Expression.parse("self == 'a")).hasMessageContaining("unexpected");
        assertThatThrownBy(() -> Expression.parse("(self")).hasMessageContaining("instead of ')'");
    }

    @Test
    void aRuleThatFailsWithAnErrorRefusesTheObject() {
        assertThat(problems(Map.of("type", "object", "x-kubernetes-preserve-unknown-fields", true,
                "x-kubernetes-validations",
                List.of(Map.of("rule", "self.a > 1", "message", "a must be above 1",
                        "messageExpression", "'given: ' + self.b"))),
                Map.of("a", "text")))
                .containsExactly("a must be above 1");
    }

    @Test
    void typesAndBoundsAreChecked() {
        Map<String, Object> count = Map.of("type", "integer", "minimum", 1, "maximum", 5.0, "default", 3);
        Map<String, Object> names = Map.of("type", "array", "maxItems", 1, "items", Map.of("type", "string",
                "maxLength", 2, "enum", List.of("ab", "cd")));
        Map<String, Object> spec = Map.of("type", "object", "required", List.of("names"),
                "properties", Map.of("count", count, "names", names));
        assertThat(problems(spec, Map.of("names", List.of("ab")))).isEmpty();
        assertThat(problems(spec, Map.of())).containsExactly("spec.names must be set");
        assertThat(problems(spec, Map.of("names", List.of(), "count", 6)))
                .containsExactly("spec.count must be 1 to 5 (given: 6)");
        assertThat(problems(spec, Map.of("names", List.of("ab", "cd"))))
                .containsExactly("spec.names must have at most 1 elements (given: a list)");
        assertThat(problems(spec, Map.of("names", List.of("ef"))))
                .containsExactly("spec.names[0] must be ab or cd (given: \"ef\")");
        assertThat(problems(spec, Map.of("names", Collections.singletonList(null))))
                .containsExactly("spec.names[0] must be a string (given: null)");
        assertThat(problems(spec, Map.of("names", List.of(), "cuont", 1)))
                .containsExactly("unknown field spec.cuont; allowed: count, names");
    }
}
