package dev.synod.spec.inject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the containers and the readiness of a pod wait for its agent. */
final class WaitTest {
    private static final Agent AGENT = new Agent(new Agent.Binding("shared"), "sidecar:1",
            new Agent.Ports(7_400, 7_404, 7_503, 0), "", Agent.Resources.NONE, List.of());
    private static final Agent EARLY = AGENT.withWait(Wait.READINESS);
    private static final String URL = "SYNOD_STARTUP_URL";

    private final Map<String, Object> annotations = Fields.of();
    private final Map<String, Object> app = Fields.of("name", "app");
    private final Map<String, Object> migration = Fields.of("name", "migration");
    private final Map<String, Object> spec = Fields.of("containers", List.of(app));
    private final Map<String, Object> pod =
            Fields.of("kind", "Pod", "metadata", Fields.of("annotations", annotations), "spec", spec);

    private void admit(Agent agent) throws InjectionException {
        AgentPod.in(pod).orElseThrow().admit(agent);
    }

    private Map<String, Object> agent() {
        return Fields.object(Fields.named(Fields.list(spec, "initContainers"), "synod"));
    }

    private String path(String probe) {
        return Fields.text(Fields.object(agent(), probe, "httpGet"), "path");
    }

    private static String url(Map<String, Object> container) {
        return Fields.text(Fields.named(Fields.list(container, "env"), URL), "value");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ,          ,          false, /healthz/ready?or=started, ''
            ,          ,          true,  /healthz/live,             ''
            readiness, ,          false, '',                        /healthz/ready?or=started
            ,          READINESS, false, '',                        /healthz/ready?or=started
            ,          READINESS, true,  '',                        /healthz/ready?or=started
            member,    READINESS, false, /healthz/ready?or=started, ''
            none,      READINESS, true,  /healthz/live,             ''
            """)
    void theAnnotationReplacesTheSettingOfTheClusterWhichReplacesTheDefault(@Nullable String annotation,
            @Nullable Wait ofCluster, boolean hasJobs, String startup, String readiness)
            throws InjectionException {
        if (annotation != null) {
            annotations.put("synod.dev/wait", annotation);
        }
        if (hasJobs) {
            annotations.put("synod.dev/jobs", "a schedule=@daily port=80 path=/");
        }

        admit(AGENT.withWait(ofCluster));

        assertThat(path("startupProbe")).isEqualTo(startup);
        assertThat(path("readinessProbe")).isEqualTo(readiness);
        assertThat(url(app).isEmpty()).isEqualTo(readiness.isEmpty());
    }

    @Test
    void noProbeEndsASlowStartOrMakesAReadyPodUnready() throws InjectionException {
        admit(EARLY);

        assertThat(Fields.object(agent(), "livenessProbe")).containsEntry("initialDelaySeconds", 300);
        assertThat(Fields.object(agent(), "readinessProbe")).containsEntry("failureThreshold", 1_000_000);
    }

    @Test
    void allContainersButTheAgentLearnWhereToWait() throws InjectionException {
        Fields.createdList(spec, "initContainers").add(migration);

        admit(EARLY);

        assertThat(url(app)).isEqualTo("http://127.0.0.1:7503/healthz/ready?or=started")
                .isEqualTo(url(migration));
        assertThat(url(agent())).isEmpty();
    }

    @Test
    void aChangeOfTheSettingLeavesNothingBehind() throws InjectionException {
        admit(AGENT);
        Map<String, Object> agentBefore = Map.copyOf(agent());
        String appBefore = app.toString();

        admit(EARLY);
        assertThat(agent()).doesNotContainKey("startupProbe");
        admit(AGENT);

        assertThat(agent()).isEqualTo(agentBefore);
        assertThat(app).hasToString(appBefore);
    }

    @Test
    void anAgentKeepsTheReadinessProbeThatAUserGaveIt() throws InjectionException {
        admit(AGENT);
        agent().put("readinessProbe", Fields.of("httpGet", Fields.of("path", "/healthz/ready")));

        AgentPod.in(pod).orElseThrow().inject(AGENT);

        assertThat(path("readinessProbe")).isEqualTo("/healthz/ready");
    }

    @Test
    void aMeshMayRedirectTheProbeToAProxyThatStartsLater() throws InjectionException {
        admit(EARLY);
        Fields.object(agent(), "readinessProbe", "httpGet").put("path", "/app-health/synod/readyz");
        String redirected = pod.toString();

        admit(EARLY);

        assertThat(pod).hasToString(redirected);
    }
}
