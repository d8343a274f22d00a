package dev.synod.spec.inject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.job.HttpHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the annotation for jobs adds to a pod, and which values are refused. */
final class JobsAnnotationTest {
    private static final Agent AGENT = new Agent(new Agent.Cluster("orders", 3, 7_401, "orders-client"),
            "sidecar:1", Agent.Ports.DEFAULT, "", Agent.Resources.NONE, List.of());
    private static final String JOB = "report schedule=@daily port=80 path=/run";

    private final Map<String, Object> app =
            Fields.of("name", "app", "resources", Map.of("requests", Map.of("cpu", "100m")));
    private final Map<String, Object> annotations = Fields.of();
    private final Map<String, Object> pod = Fields.of("kind", "Pod",
            "metadata", Fields.of("annotations", annotations), "spec", Fields.of("containers", List.of(app)));

    private Optional<String> admit(String jobs) throws InjectionException {
        annotations.put("synod.dev/jobs", jobs);
        return AgentPod.in(pod).orElseThrow().admit(AGENT);
    }

    private Object sidecar() {
        return Fields.list(pod.get("spec"), "initContainers").getFirst();
    }

    @Test
    void theAgentGetsTheJobsWithTheReadinessProbeOfTheirPort() throws InjectionException {
        app.put("ports", new ArrayList<>(List.of(Fields.of("name", "http", "containerPort", 80))));
        app.put("readinessProbe", Fields.of("httpGet", Fields.of("port", "http", "path", "/up")));

        assertThat(admit(JOB + "\n other\tschedule=\"0 3 * * *\" port=81 path=/$(A)\n")).isEmpty();

        assertThat(Fields.list(sidecar(), "args")).endsWith(
                "--jobs=" + JOB + " finish-within=25s;"
                        + "other schedule=\"0 3 * * *\" port=81 path=/$$(A) finish-within=25s",
                "--jobs-namespace=$(SYNOD_NAMESPACE)");
        Object probes = Fields.named(Fields.list(sidecar(), "env"), PodProbe.VARIABLE);
        assertThat(PodProbe.readiness(PodProbe.parseAll(Fields.text(probes, "value")), 80))
                .map(PodProbe::path).contains("/up");
        assertThat(Fields.object(sidecar(), "lifecycle")).asString().contains("synod-resign");
    }

    private static Object secretOf(Object container) {
        return Fields.object(Fields.named(Fields.list(container, "env"), "SYNOD_JOB_SECRET"));
    }

    @Test
    void allContainersShareASecretWithARandomPartAndTheUidOfTheirPod() throws InjectionException {
        admit(JOB);
        Object secret = secretOf(app);
        Map<String, Object> later = Fields.of("name", "proxy");
        Fields.object(pod, "spec").put("containers", List.of(later, app));

        admit(JOB);

        assertThat(Fields.text(secret, "value")).matches("[0-9a-f]{32}-\\$\\(SYNOD_JOB_POD_UID\\)");
        for (Object container : List.of(app, later, sidecar())) {
            assertThat(Fields.list(container, "env"))
                    .startsWith(Fields.variable("SYNOD_JOB_POD_UID", "metadata.uid"), secret);
        }
    }

    @Test
    void anotherPodGetsAnotherSecret() throws InjectionException {
        admit(JOB);
        Map<String, Object> other = Fields.of("name", "app");

        AgentPod.in(Fields.of("kind", "Pod", "metadata",
                Fields.of("annotations", Fields.of("synod.dev/jobs", JOB)), "spec",
                Fields.of("containers", List.of(other)))).orElseThrow().admit(AGENT);

        assertThat(secretOf(other)).isNotEqualTo(secretOf(app)).isNotEqualTo(Map.of());
    }

    @Test
    void theAgentFollowsASecretThatTheApplicationSetsItself() throws InjectionException {
        admit(JOB);
        for (String key : List.of("first", "second")) {
            Map<String, Object> own = Fields.of("name", "SYNOD_JOB_SECRET", "valueFrom",
                    Fields.of("secretKeyRef", Fields.of("name", "jobs", "key", key)));
            Fields.put(Fields.list(app, "env"), own);

            admit(JOB);

            assertThat(List.of(secretOf(app), secretOf(sidecar()))).containsOnly(own);
            assertThat(pod.toString()).doesNotContain("SYNOD_JOB_POD_UID");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$(TOKEN)"})
    void aSecretThatTheAgentCannotSendIsRefused(String value) {
        app.put("env", new ArrayList<>(List.of(Fields.of("name", "SYNOD_JOB_SECRET", "value", value))));

        assertThatThrownBy(() -> admit(JOB)).hasMessageContaining("SYNOD_JOB_SECRET is empty or refers");
    }

    @Test
    void byDefaultARunMayUseTheGracePeriodOfItsPod() throws InjectionException {
        Map<String, Object> spec = Fields.object(pod, "spec");
        app.put("lifecycle", Fields.of("preStop", Fields.of("sleep", Fields.of("seconds", 7))));
        for (int grace : List.of(630, 100)) {
            spec.put("terminationGracePeriodSeconds", grace);

            admit(JOB);

            assertThat(Fields.list(sidecar(), "args"))
                    .contains("--jobs=%s finish-within=%ss".formatted(JOB, grace - 5));
            assertThat(Fields.object(app, "lifecycle", "preStop", "httpGet")).containsEntry("port", 7_406);
            assertThat(Fields.text(Fields.named(Fields.list(app, "env"), "SYNOD_FINISH_SECONDS"), "value"))
                    .isEqualTo(Integer.toString(grace - 7 - 5));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSecondCallChangesNothingAndWithoutTheAnnotationNothingRemains(boolean hasGate)
            throws InjectionException {
        if (hasGate) {
            annotations.putAll(Map.of("synod.dev/election", "web", "synod.dev/leader-port", "80"));
        }
        admit(JOB + " finish-within=20s");
        assertThat(Fields.object(app, "lifecycle", "preStop", "httpGet")).containsEntry("port", 7_406);
        String once = pod.toString();
        admit(JOB + " finish-within=20s");
        assertThat(pod.toString()).isEqualTo(once);

        annotations.remove("synod.dev/jobs");
        AgentPod.in(pod).orElseThrow().admit(AGENT);

        assertThat(pod.toString()).doesNotContain("jobs", "7406", "SYNOD_JOB");
        assertThat(pod.toString().contains("synod-resign")).isEqualTo(hasGate);
    }

    @ParameterizedTest
    @CsvSource({"true, synod.dev/candidate", "false, synod.dev/agent-of"})
    void theAgentSeesALabelThatACopyOfItsPodLacks(boolean hasGate, String label) throws InjectionException {
        if (hasGate) {
            annotations.putAll(Map.of("synod.dev/election", "web", "synod.dev/leader-port", "80"));
        }
        admit(JOB);

        Object volume = Fields.named(Fields.list(pod.get("spec"), "volumes"), "synod-pod");
        assertThat(Fields.list(Fields.object(volume, "downwardAPI"), "items")).contains(Fields.of("path",
                "candidate", "fieldRef", Fields.of("fieldPath", "metadata.labels['%s']".formatted(label))));
        assertThat(Fields.object(pod, "metadata", "labels")).containsKey(label);
        assertThat(Fields.list(sidecar(), "env")).asString().contains("SYNOD_POD_FILES");
        assertThat(Fields.list(sidecar(), "args")).asString().doesNotContain("--pod-files");
    }

    @Test
    void theAgentGetsDaysAsHoursWhichEarlierReleasesRead() throws InjectionException {
        admit("a schedule='@every 2d' port=80 path=/1d catch-up=1d12h");

        assertThat(Fields.list(sidecar(), "args"))
                .contains(
                        "--jobs=a schedule='@every 48h' port=80 path=/1d catch-up=24h12h finish-within=25s");
    }

    @Test
    void doubtfulSettingsAndAHookOfTheApplicationGetWarnings() throws InjectionException {
        app.put("lifecycle", Fields.of("preStop", Fields.of("exec", Fields.of("command", List.of("quit")))));

        assertThat(admit("a schedule='*/90 * * * *' port=80 path=/ signal=close time-limit=9s retries=1")
                .orElseThrow()).contains("@every 90m", "signal=close", "keeps its own preStop hook");
        assertThat(app.toString()).doesNotContain("7406");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                         | allowed: 1 to 16 jobs
            schedule=@daily                            | begin it with the name
            @common/sync schedule=@daily               | shared name, which HTTP jobs do not support
            a port=80 path=/                           | schedule is missing
            a schedule=0 3 * * * port=80 path=/        | with quotes around a value
            a schedule='0 0 3 * * ?' port=80 path=/    | leave out the seconds
            a schedule=@daily port=http path=/         | allowed: 1 to 65535
            a schedule=@daily port=7404 path=/         | which the agent uses
            a schedule=@daily port=80 path=run         | such as /jobs/report
            JOB zone=Mars                              | "Mars" is unknown
            JOB retry=3                                | "retry" is unknown
            JOB port=81                                | port appears twice
            JOB time-limit=5                           | whole seconds, such as 90s
            JOB catch-up=2500ms                        | whole seconds, such as 90s
            JOB finish-within=0.5m1s                   | terminationGracePeriodSeconds to 36
            JOB finish-within=30s                      | terminationGracePeriodSeconds to 35
            JOB signal=term                            | allowed: loss, close, none
            JOB header=token                           | write header="Name: value"
            JOB header='Content-Length: 3'             | reserved for the agent
            JOB header='A: ${secret:jobs/..}'          | write ${secret:NAME/KEY}
            JOB replica=leader                         | add the annotation synod.dev/election
            JOB; JOB                                   | the job report appears twice
            """)
    void aWrongAnnotationIsRefusedWithItsCause(String jobs, String cause) {
        assertThatThrownBy(() -> admit(jobs.replace("JOB", JOB))).isInstanceOf(InjectionException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void aMisspelledAnnotationIsRefused() {
        annotations.put("synod.dev/job", JOB);

        assertThatThrownBy(() -> admit(JOB)).hasMessageContaining("use synod.dev/jobs");
    }

    @Test
    void anAnnotationMayHaveCommentsContinuedLinesNamedPortsAndSecrets() throws InjectionException {
        app.put("ports", List.of(Fields.of("name", "http", "containerPort", 80)));

        admit("""
                # it's "nightly"; really
                a schedule=@daily port=http \\\r
                  path=/#top header="A: b;  #${secret:jobs/token}" # the end
                """);

        assertThat(Fields.list(sidecar(), "args")).asString().contains(
                "--jobs=a schedule=@daily port=80 path=/#top header=\"A: b;  #$${secret:jobs/token}\" fin");
        assertThat(pod.toString())
                .contains("{name=jobs, optional=true, items=[{key=token, path=jobs/token}]}");
        assertThat(Fields.object(sidecar(), "startupProbe", "httpGet")).containsEntry("path",
                "/healthz/live");
        admit(JOB);
        assertThat(pod.toString()).doesNotContain("/etc/synod/jobs", "projected");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "sleep,7", "/bin/sh,-c,sleep 7"})
    void theAgentTakesOverASleepAndGivesItBack(String command) throws InjectionException {
        Map<String, Object> sleep = Fields.of("sleep", Fields.of("seconds", 7));
        app.put("lifecycle", Fields.of("preStop", command.isEmpty()
                ? sleep
                : Fields.of("exec", Fields.of("command", List.of(command.split(",", -1))))));

        assertThat(admit(JOB + " finish-within=20s")).isEmpty();
        assertThat(Fields.object(app, "lifecycle", "preStop", "httpGet")).containsEntry("path",
                "/synod/finish/7");
        admit(JOB + " finish-within=0s");

        assertThat(Fields.object(app, "lifecycle", "preStop")).isEqualTo(sleep);
    }

    @Test
    void theAgentKeepsAProbeThatAMeshHasMoved() throws InjectionException {
        app.put("readinessProbe", Fields.of("periodSeconds", 2, "httpGet",
                Fields.of("port", 80, "httpHeaders", List.of(Fields.of("name", "Host", "value", "a; $b")))));
        admit(JOB);
        app.put("readinessProbe", Fields.of("httpGet", Fields.of("port", 15_020, "path", "/app-health")));

        admit(JOB);

        Object variable = Fields.named(Fields.list(sidecar(), "env"), PodProbe.VARIABLE);
        assertThat(PodProbe.parseAll(Fields.text(variable, "value")))
                .containsExactly(
                        new PodProbe(false, 80, "/", 1, 2, 3, List.of(new HttpHeader("Host", "a; $b"))));
    }

    @Test
    void anAgentOfAReleaseThatIsTooOldIsRefused() {
        assertThatThrownBy(() -> AGENT.checked("0.10.0")).isInstanceOf(InjectionException.class)
                .hasMessageContainingAll(AGENT.image(), "0.10.0", "0.11.0 or later");
    }
}
