package dev.synod.spec.inject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsulPortsTest {
    private static final String JOB = "report schedule=@daily path=/report port=8080";

    private final Map<String, Object> annotations = Fields.of();
    private final Map<String, Object> pod = Fields.of("kind", "Pod",
            "metadata", Fields.of("annotations", annotations),
            "spec", Fields.of("containers", new ArrayList<>(List.of(Fields.of("name", "app")))));

    private static Agent agent(int probes) {
        return new Agent(new Agent.Binding("shared"), "sidecar:1",
                new Agent.Ports(7_400, 7_404, probes, 2_181), "", Agent.Resources.NONE, List.of());
    }

    private String afterInjection(int probes) throws InjectionException {
        AgentPod.in(pod).orElseThrow().inject(agent(probes));
        return Fields.text(annotations, ConsulPorts.ANNOTATION);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                 | 7403
            9090               | 9090,7403
            7403,9090          | 7403,9090
            '8000:8100, 9090,' | 8000:8100,9090,7403
            """)
    void thePortForProbesIsAddedOnceToThoseOfTheUser(String own, String merged) throws InjectionException {
        annotations.put(ConsulPorts.ANNOTATION, own);

        assertThat(afterInjection(7_403)).isEqualTo(merged);
        assertThat(afterInjection(7_403)).isEqualTo(merged);
    }

    @Test
    void eachCallOfTheWebhookExemptsTheProbesAndTheHookButNotTheGate() throws InjectionException {
        annotations.putAll(Map.of("synod.dev/jobs", JOB, "synod.dev/election", "web",
                "synod.dev/leader-port", "8080"));
        for (int call = 0; call < 2; call++) {
            AgentPod.in(pod).orElseThrow().admit(agent(7_403));

            assertThat(annotations).containsEntry(ConsulPorts.ANNOTATION, "7403,7406");
        }
    }

    @Test
    void portsThatTheAgentNoLongerUsesAreRemoved() throws InjectionException {
        annotations.putAll(Map.of("synod.dev/jobs", JOB, ConsulPorts.ANNOTATION, "9090"));
        assertThat(afterInjection(7_403)).isEqualTo("9090,7403,7406");

        annotations.remove("synod.dev/jobs");

        assertThat(afterInjection(8_403)).isEqualTo("9090,8403");
    }
}
