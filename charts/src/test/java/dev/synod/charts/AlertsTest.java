package dev.synod.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alert rules fire when they should, and say what to do. */
@Tag("slow")
final class AlertsTest {
    private static final String RULES = "charts/synod/files/alerts.yaml";
    private static final JsonNode CASES = yaml("charts/src/test/resources/alert-cases.yaml");
    private static final JsonNode GROUP = yaml(RULES).at("/groups/0");
    private static final List<JsonNode> ALERTS = yaml(RULES).findParents("alert");
    /** These warn of a risk. All others report that something has stopped. */
    private static final Set<String> LATER = Set.of("SynodMembersNotScraped", "SynodCertificateExpiring",
            "SynodBackupStale", "SynodMajorityOnOneNode", "SynodNotFaultTolerant");
    private static final Set<String> OF_THE_OPERATOR =
            Set.of("SynodNoOperator", "SynodWebhookOverloaded", "SynodOperatorFull", "SynodOperatorStale",
                    "SynodWebhookUnreachable");

    @TempDir Path folder;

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
    void eachAlertFiresInTimeAndStaysSilentInItsCases() throws IOException {
        List<String> files = new ArrayList<>();
        for (String alert : names()) {
            List<Map<String, Object>> tests = new ArrayList<>();
            JsonNode cases = CASES.path(alert);
            assertThat(List.of(cases.path("fires"), cases.path("silent"))).as(alert)
                    .noneMatch(JsonNode::isEmpty);
            String firing = "ALERTS{alertname='%s', alertstate='firing'}".formatted(alert);
            String where = "count by (namespace) (%s)".formatted(firing);
            String labels = OF_THE_OPERATOR.contains(alert) ? "namespace='synod-system'" : "namespace='shop'";
            int minute = LATER.contains(alert) ? 30 : 5;
            cases.path("fires").forEach(series -> tests.add(test(series, List.of(at(0, where),
                    at(minute, where, labels), at(minute + 10, where, labels)))));
            cases.path("silent").forEach(series -> tests.add(test(series, never(firing, minute + 10))));
            files.add(file(alert, rulesOf(alert), tests));
        }
        runFiles(files);
    }

    @Test
    void aHealthyInstallationFiresNoAlert() throws IOException {
        run(CASES.path("healthy").valueStream()
                .map(series -> test(series, never("ALERTS{alertstate='firing'}", 40))).toList());
    }

    @Test
    void eachFailedJobHasItsOwnAlertAndThoseWithoutANameShareOne() throws IOException {
        JsonNode series = Serialization.unmarshal("""
                all:
                - synod_jobs{MEMBER, client="billing", state="failed"} 1x4 2x4 9x4
                - synod_job_state{MEMBER, client="billing", state="failed", job_name="weekly"} 1
                - synod_job_state{MEMBER, client="billing", state="failed", job_name="daily"} _x5 1x9
                """, JsonNode.class).path("all");
        String jobs = "count by (job_name) (ALERTS{alertname='SynodJobFailed', alertstate='firing'})";
        run(List.of(test(series, List.of(at(4, jobs, "job_name='weekly'"),
                at(9, jobs, "job_name='weekly'", "job_name='daily'"),
                at(14, jobs, "job_name='weekly'", "job_name='daily'", "")))));
    }

    @Test
    void theAlertsOfJobsGroupsAndStuckWorkHaveTheTeam() throws IOException {
        List<String> files = new ArrayList<>();
        for (String alert : names()) {
            if (alert.matches("Synod(Job|Shard|Group|Work).*")) {
                List<Map<String, Object>> tests = new ArrayList<>();
                String teams =
                        "count by (team) (ALERTS{alertname='%s', alertstate='firing'})".formatted(alert);
                for (JsonNode series : CASES.path(alert).path("fires")) {
                    String ofTeam = series.toString().replaceAll("MEMBER|PEER", "$0, team='billing'");
                    tests.add(test(new ObjectMapper().readTree(ofTeam),
                            List.of(at(5, teams, "team='billing'"))));
                }
                files.add(file(alert, rulesOf(alert), tests));
            }
        }
        runFiles(files);
    }

    @Test
    void theAlertForTheWebhookOutlastsThePausesOfAReplicaSetAndThenEnds() throws IOException {
        String firing = "count(ALERTS{alertname='SynodWebhookUnreachable', alertstate='firing'})";
        run(List.of(test(CASES.at("/SynodWebhookUnreachable/fires/0"),
                List.of(at(21, firing, ""), at(38, firing, ""), at(59, firing)))));
    }

    @Test
    void eachOutageNamesAlertsThatExist() {
        assertThat(
                Chart.text("docs/operate/outages.md").lines().filter(line -> line.startsWith("| ")).skip(1))
                .isNotEmpty().allSatisfy(row -> assertThat(
                        Pattern.compile("`(Synod\\w+)`").matcher(row).results().map(it -> it.group(1)))
                        .isNotEmpty().isSubsetOf(names()));
    }

    /** Runs tests with all rules. */
    private void run(List<Map<String, Object>> tests) throws IOException {
        runFiles(List.of(file("all", Chart.tree().resolve(RULES), tests)));
    }

    /** Writes the recording rules and one alert, because promtool evaluates each rule in each minute. */
    private Path rulesOf(String alert) throws IOException {
        List<JsonNode> rules = GROUP.path("rules").valueStream()
                .filter(rule -> rule.has("record") || rule.path("alert").asText().equals(alert)).toList();
        return Files.writeString(folder.resolve(alert + "-rules.yaml"),
                Serialization.asJson(Map.of("groups", List.of(Map.of("name", "synod", "rules", rules)))));
    }

    private String file(String name, Path rules, List<Map<String, Object>> tests) throws IOException {
        assertThat(tests).isNotEmpty();
        String text = Serialization.asJson(Map.of("rule_files", List.of(rules.toString()), "tests", tests));
        return Files.writeString(folder.resolve(name + "-tests.yaml"), text).toString();
    }

    private static void runFiles(List<String> files) {
        assumeTrue(Program.run("", List.of("sh", "-c", "command -v promtool")).status() == 0,
                "promtool is missing: install the package prometheus");
        assertThat(files).isNotEmpty();
        List<String> command = new ArrayList<>(List.of("promtool", "test", "rules"));
        command.addAll(files);
        Program promtool = Program.run("", command);
        assertThat(promtool.status()).as(promtool.out() + promtool.err()).isZero();
    }

    private static Map<String, Object> test(JsonNode series, List<Map<String, Object>> checks) {
        List<Map<String, String>> input = new ArrayList<>();
        for (JsonNode one : series) {
            String[] parts = withLabels(one.asText()).split("(?<=}) ", 2);
            input.add(Map.of("series", parts[0], "values", parts[1].replaceFirst("^[-.\\d]+$", "$0+0x40")));
        }
        return Map.of("name", series.toString(), "interval", "1m", "input_series", input, "promql_expr_test",
                checks);
    }

    /** Checks that a query has exactly the series with these labels. */
    private static Map<String, Object> at(int minute, String query, String... labels) {
        return Map.of("expr", query, "eval_time", minute + "m", "exp_samples",
                Stream.of(labels).map(it -> Map.of("labels", "{" + it + "}", "value", 1)).toList());
    }

    private static List<Map<String, Object>> never(String series, int minutes) {
        return List.of(at(minutes, "count_over_time(%s[1h])".formatted(series)));
    }

    private static String withLabels(String series) {
        String voter = "namespace='shop', synod_dev_cluster='orders', synod_dev_set='voter', pod=";
        return series.replace("MEMBER", voter + "'orders-0'").replace("PEER", voter + "'orders-1'")
                .replace("LABELLED", "CANDIDATE, synod_dev_leader='true'")
                .replace("CANDIDATE", "AGENT, synod_dev_election='web'")
                .replace("OPERATOR", "ACTIVE, cluster_namespace='shop', synod_dev_cluster='orders'")
                .replace("ACTIVE", "namespace='synod-system', pod='synod-operator-0'")
                .replace("AGENT", "namespace='shop', synod_dev_agent_of='orders', pod='app-0'");
    }
}
