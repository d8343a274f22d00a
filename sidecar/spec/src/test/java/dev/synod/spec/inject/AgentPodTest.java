package dev.synod.spec.inject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The agent beside the containers and changes of other webhooks. */
final class AgentPodTest {
    private static final Agent AGENT =
            new Agent(new Agent.Binding("shared"), "sidecar:1", Agent.Ports.DEFAULT,
                    "", Agent.Resources.NONE, List.of());

    private final Map<String, Object> spec = Fields.of();
    private final Map<String, Object> metadata = Fields.of();
    private final Map<String, Object> pod = Fields.of("kind", "Pod", "metadata", metadata, "spec", spec);
    private final List<Object> first = Fields.createdList(spec, "initContainers");
    private final List<Object> containers = Fields.createdList(spec, "containers");

    private Optional<String> admit(Agent agent) throws InjectionException {
        return AgentPod.in(pod).orElseThrow().admit(agent);
    }

    private Map<String, Object> agent() {
        return Fields.object(Fields.named(first, "synod"));
    }

    @Test
    void aVeryLongAnnotationIsRefusedBeforeItIsRead() {
        metadata.put("annotations", Fields.of("synod.dev/leader-ttl", "1".repeat(1_000_000) + "s"));
        assertThatThrownBy(() -> admit(AGENT))
                .hasMessage(
                        "the annotation synod.dev/leader-ttl has 1000001 characters; allowed: at most 4096");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            migrate,                                 synod migrate
            migrate synod,                           migrate synod
            linkerd-proxy,                           linkerd-proxy synod
            istio-validation istio-proxy migrate,    istio-validation istio-proxy synod migrate
            linkerd-proxy linkerd-init migrate,      linkerd-proxy linkerd-init synod migrate
            synod kuma-init kuma-sidecar migrate,    kuma-init kuma-sidecar synod migrate
            istio-proxy migrate synod,               istio-proxy migrate synod
            synod vault vpn migrate,                 vault vpn synod migrate
            vpn migrate istio-init,                  vpn synod migrate istio-init
            tunnel istio-init migrate,               tunnel istio-init synod migrate
            migrate istio-init,                      synod migrate istio-init
            linkerd-init synod,                      synod linkerd-init
            """)
    void theAgentStartsAfterNativeProxiesAndElseBeforeTheRedirection(String before, String after)
            throws InjectionException {
        metadata.put("annotations", Fields.of("synod.dev/start-after", "vpn, absent,vpn,tunnel"));
        List.of(before.split(" ")).forEach(name -> first.add(name.equals("tunnel")
                ? Fields.of("name", name, "restartPolicy", "Always")
                : Fields.of("name", name)));
        admit(AGENT);
        assertThat(first.stream().map(it -> Fields.text(it, "name")).collect(Collectors.joining(" ")))
                .isEqualTo(after);
        String once = pod.toString();
        admit(AGENT);
        assertThat(pod.toString()).isEqualTo(once);
    }

    @Test
    void aLaterCallRestoresTheRestartPolicyAndKeepsOtherChanges() throws InjectionException {
        admit(AGENT);
        agent().remove("restartPolicy");
        agent().put("image", "mirror/sidecar:1");
        admit(AGENT);
        assertThat(agent()).containsEntry("restartPolicy", "Always").containsEntry("image",
                "mirror/sidecar:1");
    }

    private static Agent boundTo(String target) {
        return new Agent(new Agent.Binding("shared", target), "sidecar:1", Agent.Ports.DEFAULT, "",
                Agent.Resources.NONE, List.of());
    }

    @Test
    void aPodNamesOnlyTheCurrentTargetOfItsBinding() throws InjectionException {
        admit(boundTo("shop/orders/a"));
        admit(boundTo("shop/orders/b"));
        assertThat(Fields.object(metadata, "annotations")).containsEntry(AgentPod.BOUND_TO, "shop/orders/b");
        admit(AGENT);
        assertThat(Fields.object(metadata, "annotations")).doesNotContainKey(AgentPod.BOUND_TO);
    }

    @Test
    void aPodThatIsRestoredBeforeItsBindingNamesNoTarget() throws InjectionException {
        admit(boundTo("shop/orders/a"));
        assertThat(AgentPod.in(pod).orElseThrow().keepAgentOf("shared")).isTrue();
        assertThat(Fields.object(metadata, "annotations")).doesNotContainKey(AgentPod.BOUND_TO);
    }

    @Test
    void aCopyOfAPodGetsTheCurrentAgent() throws InjectionException {
        admit(AGENT);
        admit(AGENT.withImage("sidecar:2"));
        assertThat(agent()).containsEntry("image", "sidecar:2");
    }

    @ParameterizedTest
    @CsvSource({"initContainers, 15020", "containers, 7403"})
    void probesStayRedirectedOnlyToAProxyThatStartsFirst(String list, int port) throws InjectionException {
        admit(AGENT);
        Fields.list(spec, list).add(Fields.of("name", "istio-proxy"));
        List<String> probes = List.of("startupProbe", "livenessProbe");
        probes.forEach(probe -> Fields.object(agent(), probe, "httpGet").put("port", 15_020));
        admit(AGENT);
        assertThat(probes).allSatisfy(
                probe -> assertThat(Fields.object(agent(), probe, "httpGet")).containsEntry("port", port));
    }

    @Test
    void anAddedContainerGetsTheVariablesAlsoIfAllOthersHaveTheirOwnNamespace() throws InjectionException {
        Map<String, Object> app = Fields.of("name", "app");
        Fields.createdList(app, "env").add(Fields.of("name", "SYNOD_NAMESPACE", "value", "own"));
        containers.add(app);
        admit(AGENT);
        containers.add(Fields.of("name", "added", "resources", Map.of("requests", Map.of("cpu", "100m"))));
        assertThat(admit(AGENT)).isEmpty();
        assertThat(containers.getLast()).asString().contains("SYNOD_ENDPOINT", "shared-binding");
    }

    @Test
    void aPodWithoutASynodNamespaceGetsNoneInALaterCall() throws InjectionException {
        first.add(Fields.of("name", "synod"));
        containers.add(Fields.of("name", "app"));
        assertThat(admit(AGENT)).isPresent();
        assertThat(admit(AGENT)).isPresent();
        assertThat(Fields.object(containers.getFirst())).doesNotContainKey("envFrom");
    }

    @Test
    void aNewAndARestoredAgentLearnTheNamespaceOfTheirPodFromAVariable() throws InjectionException {
        Object variable = Fields.variable("SYNOD_POD_NAMESPACE", "metadata.namespace");
        admit(AGENT);
        assertThat(Fields.list(agent(), "env")).contains(variable);
        assertThat(Fields.list(agent(), "args")).as("flags, which earlier releases must know").asString()
                .doesNotContain("namespace");

        Fields.list(agent(), "env").remove(variable);
        assertThat(AgentPod.in(pod).orElseThrow().keepAgentOf("shared")).isTrue();
        assertThat(Fields.list(agent(), "env")).contains(variable);
    }
}
