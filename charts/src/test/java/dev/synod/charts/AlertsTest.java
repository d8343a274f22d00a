package dev.synod.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alert rules fire when they should, and say what to do. */
@Tag("slow")
final class AlertsTest {
    private static final String RULES = "charts/synod/files/alerts.yaml";
    private static final JsonNode CASES = yaml("charts/src/test/resources/alert-cases.yaml");
    private static final List<JsonNode> ALERTS = yaml(RULES).findParents("alert");

    private static JsonNode yaml(String file) {
        return Serialization.unmarshal(Chart.text(file), JsonNode.class);
    }

    private static List<String> names() {
        return ALERTS.stream().map(alert -> alert.path("alert").asText()).toList();
    }

    @Test
    void eachAlertLinksToItsSectionAndEachSectionHasAnAlert() {
        assertThat(ALERTS).isNotEmpty()
                .allSatisfy(alert -> assertThat(alert.at("/annotations/runbook_url").asText())
                        .isEqualTo("docs/operate/alerts.md#"
                                + alert.path("alert").asText().toLowerCase(Locale.ROOT)));
        assertThat(Chart.text("docs/operate/alerts.md").lines().filter(line -> line.startsWith("## "))
                .map(line -> line.substring(3))).containsExactlyElementsOf(names());
    }

    @Test
    void eachAlertFiresAndStaysSilentInItsCases(@TempDir Path folder) throws IOException {
        assumeTrue(Program.run("", List.of("sh", "-c", "command -v promtool")).status() == 0,
                "promtool is missing: install the package prometheus");
        List<Map<String, Object>> tests = new ArrayList<>();
        for (String alert : names()) {
            for (String outcome : List.of("fires", "silent")) {
                assertThat(CASES.path(alert).path(outcome)).as("%s: %s", alert, outcome).isNotEmpty();
                CASES.path(alert).path(outcome)
                        .forEach(series -> tests.add(test(alert, series, outcome.equals("fires"))));
            }
        }
        Path file = Files.writeString(folder.resolve("tests.yaml"), Serialization.asJson(
                Map.of("rule_files", List.of(Chart.tree().resolve(RULES).toString()), "tests", tests)));
        Program promtool = Program.run("", List.of("promtool", "test", "rules", file.toString()));
        assertThat(promtool.status()).as(promtool.out() + promtool.err()).isZero();
    }

    /** No alert fires at once. After an hour it does, with the namespace of the cluster. */
    private static Map<String, Object> test(String alert, JsonNode series, boolean fires) {
        List<Map<String, String>> input = new ArrayList<>();
        for (JsonNode one : series) {
            String text = withLabels(one.asText());
            int value = text.lastIndexOf(' ');
            input.add(Map.of("series", text.substring(0, value), "values",
                    text.substring(value + 1) + "+0x60"));
        }
        String firing = "count by (namespace) (ALERTS{alertname='%s', alertstate='firing'})".formatted(alert);
        return Map.of("name", alert + " " + series, "interval", "1m", "input_series", input,
                "promql_expr_test",
                List.of(Map.of("expr", firing, "eval_time", "0m", "exp_samples", List.of()),
                        Map.of("expr", firing, "eval_time", "1h", "exp_samples",
                                fires
                                        ? List.of(Map.of("labels", "{namespace='shop'}", "value", 1))
                                        : List.of())));
    }

    private static String withLabels(String series) {
        String voter = "namespace='shop', synod_dev_cluster='orders', synod_dev_set='voter', pod=";
        return series.replace("MEMBER", voter + "'orders-0'").replace("PEER", voter + "'orders-1'")
                .replace("AGENT", "namespace='shop', synod_dev_agent_of='orders', pod='app-0'")
                .replace("OPERATOR",
                        "namespace='synod-system', cluster_namespace='shop', synod_dev_cluster='orders'");
    }
}
