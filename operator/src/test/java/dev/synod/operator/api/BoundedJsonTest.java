package dev.synod.operator.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BoundedJsonTest {
    private static final String REST = "\"status\": {\"z\": [1]}";

    private static BoundedJson.Tree read(String json) throws IOException {
        return BoundedJson.read(open(json));
    }

    private static JsonParser open(String json) throws IOException {
        return BoundedJson.open(new ByteArrayInputStream(json.getBytes(UTF_8)));
    }

    private static String list(int values) {
        return "[" + "0,".repeat(values - 1) + "0]";
    }

    @Test
    void aUsualObjectIsReadAsItIs() throws IOException {
        String json = """
                {"a": [1, 3000000000, 99999999999999999999, 0.5, true, null, "😀\\u0000"], "": {}}""";
        BoundedJson.Tree tree = read(json);
        assertThat(tree.object()).isEqualTo(new ObjectMapper().readTree(json));
        assertThat(tree.problems()).isEmpty();
    }

    @Test
    void aValueBeyondALimitIsNamedAndItsNeighboursAreRead() throws IOException {
        for (String value : List.of("[".repeat(10_000) + "]".repeat(10_000), list(500_000),
                "{\"" + "k".repeat(100_000) + "\": [1]}", "1".repeat(2_000))) {
            BoundedJson.Tree tree =
                    read("{\"spec\": {\"a\": {\"odd\": %s, \"b\": 2}}, %s}".formatted(value, REST));
            assertThat(tree.problems()).containsOnlyKeys("spec.a.odd");
            assertThat(tree.object().at("/spec/a/b").asInt()).isEqualTo(2);
            assertThat(tree.object().at("/status/z/0").asInt()).isEqualTo(1);
            assertThat(tree.bytes()).isLessThan(10_000);
        }
    }

    @Test
    void manyFieldsBelowTheLimitAreBoundedTogetherAndAnObjectKeepsItsName() throws IOException {
        String fields = IntStream.range(0, 40).mapToObj(it -> "\"f" + it + "\": " + list(17_000))
                .collect(Collectors.joining(","));
        BoundedJson.Tree tree = read("{\"metadata\": {%s, \"name\": \"a\"}, %s}".formatted(fields, REST));
        assertThat(tree.object().path("metadata").fieldNames()).toIterable().containsExactly("f0", "f1",
                "name");
        assertThat(tree.object().at("/status/z")).hasSize(1);
    }

    @Test
    void theLargestAccessRulesThatTheDefinitionAllowsAreRead() throws IOException {
        String rule = """
                {"clients": %s, "namespace": "a", "prefixes": %s, "verbs": %s}""".formatted(list(16),
                list(16), list(6));
        String rules = "[" + (rule + ",").repeat(319) + rule + "]";
        assertThat(read("""
                {"spec": {"access": {"rules": %s, "zookeeper": {"rules": %s}}}}""".formatted(rules, rules))
                .problems()).isEmpty();
    }

    @Test
    void theNumberOfProblemsIsBounded() throws IOException {
        String fields = IntStream.range(0, 1_000).mapToObj(it -> "\"f" + it + "\": " + "1".repeat(200))
                .collect(Collectors.joining(","));
        assertThat(read("{\"spec\": {\"a\": {%s}}}".formatted(fields)).problems())
                .hasSize(BoundedJson.PROBLEMS_MAX + 1).containsKey("spec.a");
    }

    @Test
    void aListThatEndsEarlyIsNeverTakenAsComplete() {
        String page =
                """
                        {"items": [{"spec": {"a": [{"b": 1}]}}, {"metadata": {"managedFields": [{}]}}],
                         "metadata": {}}""";
        for (int length = 0; length < page.length(); length++) {
            String part = page.substring(0, length);
            assertThatIOException().as(part)
                    .isThrownBy(() -> Selection.readPage(open(part), new ArrayList<>()::add));
        }
    }

    @Test
    void aShortenedTextEndsWithAWholeCharacter() {
        assertThat(BoundedJson.shortened("😀😀😀", 4)).isEqualTo("😀…");
        assertThat(BoundedJson.shortened("a😀😀", 4)).isEqualTo("a😀…");
    }
}
