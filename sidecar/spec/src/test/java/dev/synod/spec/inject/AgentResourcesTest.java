package dev.synod.spec.inject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AgentResourcesTest {
    private static final Agent AGENT = new Agent(new Agent.Binding("shared"), "sidecar:1",
            Agent.Ports.DEFAULT, "", Agent.Resources.NONE, List.of());
    private static final Map<String, Object> ONE_CORE = Map.of("cpu", "1", "memory", "1Gi");

    private final Map<String, Object> spec = Fields.of();
    private final Map<String, Object> annotations = Fields.of();
    private final Map<String, Object> pod =
            Fields.of("kind", "Pod", "metadata", Fields.of("annotations", annotations), "spec", spec);

    private void add(String kind, Map<String, Object> resources) {
        List<Object> containers = Fields.createdList(spec, kind);
        containers.add(Fields.of("name", kind + containers.size(), "resources", resources));
    }

    private Optional<String> admit() throws InjectionException {
        return AgentPod.in(pod).orElseThrow().admit(AGENT);
    }

    private String ofAgent() {
        return Fields.object(Fields.named(Fields.list(spec, "initContainers"), "synod"), "resources")
                .toString();
    }

    @Test
    void anAgentUsuallyHasNoCpuLimit() throws InjectionException {
        add("containers", Map.of("limits", ONE_CORE));
        add("initContainers", Map.of());
        assertThat(admit()).isEmpty();
        assertThat(ofAgent()).isEqualTo("{requests={cpu=20m, memory=64Mi}, limits={memory=256Mi}}");
    }

    @Test
    void aPodWithoutACpuRequestGetsAWarning() throws InjectionException {
        add("containers", Map.of("requests", Map.of("memory", "1Gi")));
        assertThat(admit().orElseThrow()).contains("the pod has no CPU request", "resources.requests.cpu");
    }

    @Test
    void aHigherRequestOfTheAgentEndsThatWarning() throws InjectionException {
        add("containers", Map.of());
        annotations.put("synod.dev/agent-cpu-request", "100m");
        assertThat(admit()).isEmpty();
    }

    @Test
    void anAgentWithAGateGetsMoreCpuAndMemory() throws InjectionException {
        add("containers", Map.of());
        annotations.putAll(Map.of("synod.dev/election", "web", "synod.dev/leader-port", "8080"));
        assertThat(admit()).isEmpty();
        assertThat(ofAgent()).isEqualTo("{requests={cpu=100m, memory=64Mi}, limits={memory=384Mi}}");
    }

    @Test
    void theMemoryLimitFollowsTheConnectionsOfTheGate() throws InjectionException {
        add("containers", Map.of());
        annotations.putAll(Map.of("synod.dev/election", "web", "synod.dev/leader-port", "8080",
                "synod.dev/leader-connections", "2048"));
        assertThat(admit()).isEmpty();
        assertThat(ofAgent()).endsWith("limits={memory=640Mi}}");
    }

    @Test
    void aGuaranteedPodStaysGuaranteed() throws InjectionException {
        add("containers", Map.of("limits", ONE_CORE));
        add("containers", Map.of("limits", ONE_CORE, "requests", Map.of("cpu", "1000m", "memory", "1024Mi")));
        assertThat(admit()).isEmpty();
        assertThat(ofAgent())
                .isEqualTo("{requests={cpu=250m, memory=256Mi}, limits={cpu=250m, memory=256Mi}}");
    }

    @Test
    void inAGuaranteedPodALimitAlsoSetsTheRequest() throws InjectionException {
        add("containers", Map.of("limits", ONE_CORE));
        annotations.put("synod.dev/agent-cpu-limit", "1");
        annotations.put("synod.dev/agent-memory-limit", "128Mi");
        assertThat(admit()).isEmpty();
        assertThat(ofAgent()).isEqualTo("{requests={cpu=1, memory=128Mi}, limits={cpu=1, memory=128Mi}}");
    }

    @Test
    void aLowRequestKeepsTheLimitOfAGuaranteedPodAndCausesAWarning() throws InjectionException {
        add("containers", Map.of("limits", ONE_CORE));
        annotations.put("synod.dev/agent-memory-request", "32Mi");
        assertThat(admit().orElseThrow()).contains("from Guaranteed to Burstable");
        assertThat(ofAgent()).contains("memory=32Mi", "limits={cpu=250m, memory=256Mi}");
    }

    @Test
    void inAPodWithItsOwnResourcesTheAgentRequestsOnlyCpuThatIsLeft() throws InjectionException {
        spec.put("resources", Map.of("requests", ONE_CORE, "limits", ONE_CORE));
        add("containers", Map.of("requests", Map.of("cpu", "980m", "memory", "1Gi")));
        add("initContainers", Map.of("requests", Map.of("cpu", "500m")));
        assertThat(admit()).isEmpty();
        assertThat(ofAgent()).isEqualTo("{requests={cpu=20m}}");
    }

    @Test
    void aPodWhoseResourcesLeaveNoRoomIsAcceptedWithAWarning() throws InjectionException {
        spec.put("resources", Map.of("requests", ONE_CORE));
        add("containers", Map.of("limits", ONE_CORE));
        assertThat(admit().orElseThrow()).contains("no CPU request", "20m more");
        assertThat(ofAgent()).isEqualTo("{}");
    }

    @Test
    void aPodWithOnlyItsOwnLimitsKeepsRequestsThatEqualThem() throws InjectionException {
        spec.put("resources", Map.of("limits", ONE_CORE));
        add("containers", Map.of());
        assertThat(admit()).isEmpty();
        assertThat(ofAgent()).isEqualTo("{}");
    }
}
