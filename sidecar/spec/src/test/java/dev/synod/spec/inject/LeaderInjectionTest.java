package dev.synod.spec.inject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the annotations for the leader's Service add to a pod, and which of them are refused. */
final class LeaderInjectionTest {
    private static final Agent AGENT = agent(new Agent.Ports(7_400, 7_404, 9_000, 0), "");

    private final Map<String, Object> app = Fields.of("name", "app");
    private final Map<String, Object> labels = Fields.of();
    private final Map<String, Object> annotations = Fields.of();
    private final Map<String, Object> pod = Fields.of("kind", "Pod",
            "metadata", Fields.of("labels", labels, "annotations", annotations),
            "spec", Fields.of("containers", List.of(app)));

    private static Agent agent(Agent.Ports ports, String namespace) {
        return new Agent(new Agent.Cluster("orders", 3, 7_401, "orders-client"), "sidecar:1", ports,
                namespace, Agent.Resources.NONE, List.of());
    }

    /** Takes NAME=VALUE, with semicolons between them, and without the prefix of the names. */
    private void annotate(String text) {
        for (String each : text.split(";", -1)) {
            String[] parts = each.split("=", 2);
            annotations.put("synod.dev/" + parts[0], parts[1]);
        }
    }

    private void inject(Agent agent) throws InjectionException {
        AgentPod.in(pod).orElseThrow().inject(agent);
    }

    private Map<String, Object> sidecar() {
        return Fields.object(Fields.named(Fields.list(pod.get("spec"), "initContainers"), "synod"));
    }

    @Test
    void anApplicationThatCampaignsItselfGetsNoGateAndNoHook() throws InjectionException {
        annotate("election=billing/web");
        inject(AGENT);
        assertThat(labels).containsEntry("synod.dev/candidate", "true");
        assertThat(Fields.list(sidecar(), "args"))
                .endsWith("--election=billing/web", "--election-namespace=$(SYNOD_NAMESPACE)");
        assertThat(sidecar().get("env")).asString().contains("SYNOD_POD_UID", "metadata.uid");
        assertThat(pod.toString()).doesNotContain("synod-leader", "preStop");
    }

    @Test
    void withAPortTheAgentGetsAHookAndAnOrdinaryContainerNamesTheGate() throws InjectionException {
        annotate("election=web;election-namespace=own;leader-port=80;leader-check=/up?$(A);leader-ttl=5m");
        inject(AGENT);
        assertThat(Fields.list(sidecar(), "args")).endsWith("--election=web", "--election-namespace=own",
                "--leader-port=80", "--leader-check=/up?$$(A)", "--leader-ttl=5m");
        assertThat(sidecar().get("env")).asString().contains("SYNOD_POD_ADDRESS", "status.podIP");
        assertThat(Fields.list(Fields.object(sidecar(), "lifecycle", "preStop", "exec"), "command"))
                .containsExactly("/usr/bin/synod-resign", "9000");
        assertThat(Fields.list(app, "ports"))
                .containsExactly(Map.of("name", "synod-leader", "containerPort", 7_405));
    }

    @Test
    void durationsArePassedAsTheyAreWritten() throws InjectionException {
        annotate("election=0;leader-port=80;leader-ttl=1m30s;leader-drain=1.5s");
        inject(AGENT);
        assertThat(Fields.list(sidecar(), "args"))
                .contains("--election=0", "--leader-ttl=1m30s", "--leader-drain=1.5s");
    }

    @Test
    void eachPortGetsAGateAndARouteAndTheAgentSeesItsPod() throws InjectionException {
        annotate("election=web;leader-port=80,81;leader-route=true;leader-drain=20s;leader-connections=2000");
        annotate("agent-memory-limit=409Mi");
        inject(AGENT);
        assertThat(Fields.list(sidecar(), "args")).contains("--leader-port=80,81", "--leader-route=true",
                "--leader-drain=20s", "--gate-connections=2000");
        assertThat(Fields.list(app, "ports"))
                .map(port -> Fields.text(port, "name") + " " + Fields.text(port, "containerPort"))
                .containsExactly("synod-leader 7405", "synod-route 7407", "synod-link 7408",
                        "synod-leader-2 7415", "synod-route-2 7417");
        assertThat(Fields.named(Fields.list(pod.get("spec"), "volumes"), "synod-pod")).asString()
                .contains("labels['synod.dev/candidate']", "labels['synod.dev/agent-of']",
                        "annotations['synod.dev/handover']");
    }

    @Test
    void aFlagForTheConnectionsThatTheUserHasSetStays() throws InjectionException {
        annotate("election=web;leader-port=80");
        inject(AGENT);
        Fields.list(sidecar(), "args").add("--gate-connections=2000");
        inject(AGENT);
        assertThat(Fields.list(sidecar(), "args")).contains("--gate-connections=2000");
    }

    @Test
    void anAgentWithAnotherHookIsRefused() throws InjectionException {
        AgentPod.in(pod).orElseThrow().admit(AGENT);
        sidecar().put("lifecycle", Fields.of("preStop", Fields.of("sleep", Fields.of("seconds", 5))));
        annotate("election=web;leader-port=80");
        assertThatThrownBy(() -> AgentPod.in(pod).orElseThrow().admit(AGENT))
                .isInstanceOf(InjectionException.class).hasMessageContaining("remove your own hook");
    }

    @Test
    void aSecondCallOfTheWebhookChangesNothing() throws InjectionException {
        annotate("election=web;leader-port=80");
        AgentPod.in(pod).orElseThrow().admit(AGENT);
        String once = pod.toString();
        AgentPod.in(pod).orElseThrow().admit(AGENT);
        assertThat(pod.toString()).isEqualTo(once);
    }

    @Test
    void withoutTheAnnotationsThePodBecomesWhatItWasBefore() throws InjectionException {
        inject(AGENT);
        String plain = pod.toString();
        annotate("election=web;leader-port=80,81;leader-check=/;leader-route=true;leader-drain=1s");
        inject(AGENT);
        annotations.clear();
        inject(AGENT);
        assertThat(pod.toString()).isEqualTo(plain).doesNotContain("election", "synod.dev/candidate",
                "SYNOD_POD_UID");
    }

    @Test
    void everyAgentSeesWhetherItsPodIsACopyOrNotReady() throws InjectionException {
        inject(AGENT);

        assertThat(Fields.named(Fields.list(pod.get("spec"), "volumes"), PodFilesVolume.NAME)).asString()
                .contains("labels['synod.dev/agent-of']", "annotations['synod.dev/not-ready']");
        assertThat(Fields.object(pod, "metadata", "labels")).containsKey(AgentPod.AGENT_OF);
    }

    @Test
    void everyAgentSeesTheVersionOfItsPod() throws InjectionException {
        inject(AGENT);

        assertThat(Fields.named(Fields.list(pod.get("spec"), "volumes"), PodFilesVolume.NAME)).asString()
                .contains("labels['pod-template-hash']", "labels['controller-revision-hash']",
                        "labels['rollouts-pod-template-hash']");
    }

    @Test
    void aPodWithoutAGateKeepsItsOwnVolumeOfTheSameName() throws InjectionException {
        Map<String, Object> own = Fields.of("name", PodFilesVolume.NAME, "emptyDir", Fields.of());
        Fields.createdList(Fields.object(pod, "spec"), "volumes").add(own);

        inject(AGENT);

        assertThat(Fields.list(pod.get("spec"), "volumes")).contains(own);
        assertThat(pod.toString()).doesNotContain("SYNOD_POD_FILES", "downwardAPI");
    }

    /** Otherwise an old and a new pod would lead two elections. */
    @Test
    void theElectionStaysInTheSynodNamespaceOfAnEarlierCall() throws InjectionException {
        annotate("election=web");
        inject(agent(AGENT.ports(), "own"));
        inject(AGENT);
        assertThat(Fields.list(sidecar(), "args")).contains("--election-namespace=$(SYNOD_NAMESPACE)");
        assertThat(Fields.named(Fields.list(sidecar(), "env"), "SYNOD_NAMESPACE")).asString().contains("own");
    }

    @Test
    void anAgentWithoutASynodNamespaceUsesTheDefault() throws InjectionException {
        Fields.createdList(Fields.object(pod, "spec"), "initContainers").add(Fields.of("name", "synod"));
        annotate("election=web");
        inject(AGENT);
        assertThat(Fields.list(sidecar(), "args")).endsWith("--election=web");
    }

    @Test
    void anApplicationThatCampaignsInItsOwnSynodNamespaceMustNameIt() throws InjectionException {
        Fields.createdList(app, "env").add(Fields.of("name", "SYNOD_NAMESPACE", "value", "own"));
        annotate("election=web");
        assertThatThrownBy(() -> inject(AGENT)).hasMessageContaining("synod.dev/election-namespace");
        annotate("election-namespace=own");
        inject(AGENT);
        assertThat(Fields.list(sidecar(), "args")).endsWith("--election-namespace=own");
    }

    @Test
    void aRestoredPodLosesTheLeadersLabel() throws InjectionException {
        annotate("election=web");
        inject(AGENT);
        labels.put("synod.dev/leader", "true");
        inject(AGENT);
        assertThat(labels).doesNotContainKey("synod.dev/leader");
    }

    @Test
    void aTemplateWithTheLeadersLabelIsRefused() {
        annotate("election=web");
        labels.put("synod.dev/leader", "true");
        assertThatThrownBy(() -> inject(AGENT)).hasMessageContaining("only the operator may set");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            election=                                   | synod.dev/election is ''; allowed: 1 to 192
            election=a b                                | synod.dev/election is 'a b'
            election=a;election-namespace=a/b           | synod.dev/election-namespace is 'a/b'
            election=a;leader-port=http                 | synod.dev/leader-port is 'http'
            election=a;leader-port=0                    | 1 to 65535
            election=a;leader-port=65536                | 1 to 65535
            election=a;leader-port=7405                 | a port that the agent does not use
            election=a;leader-port=9000                 | a port that the agent does not use
            election=a;leader-port=80;leader-check=up   | synod.dev/leader-check is 'up'
            election=a;leader-port=80;leader-check=/a b | synod.dev/leader-check is '/a b'
            election=a;leader-port=80;leader-ttl=10     | synod.dev/leader-ttl is '10'
            election=a;leader-port=80;leader-ttl=1999ms | 2s to 5m
            election=a;leader-port=80;leader-ttl=301s   | 2s to 5m
            election=a;leader-port=80,80                | such as 8080,9090
            election=a;leader-port=1,2,3,4,5,6,7,8,9    | up to 8
            election=a;leader-port=80,7415              | a port that the agent does not use
            election=a;leader-port=80;leader-route=yes  | true or false
            election=a;leader-port=80;leader-drain=1h   | 0s to 5m
            election=a;leader-port=80;leader-drain=30s  | raise terminationGracePeriodSeconds
            election=a;leader-port=8;leader-connections=0    | 1 to 4096
            election=a;leader-port=8;leader-connections=2000;agent-memory-limit=408Mi | limit to 628Mi
            election=a;leader-route=true                | no effect without synod.dev/leader-port
            leader-port=80                              | no effect without synod.dev/election
            election=a;leader-check=/                   | no effect without synod.dev/leader-port
            election=a;leader-prot=80                   | synod.dev/leader-prot is unknown
            """)
    void aWrongAnnotationIsRefusedWithTheReason(String text, String reason) {
        annotate(text);
        assertThatThrownBy(() -> inject(AGENT)).isInstanceOf(InjectionException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"own, 7405, 7400", "synod-leader, 80, 7400", "own, 80, 7405"})
    void aPodThatUsesThePortOfTheGateIsRefused(String name, int port, int api) {
        annotate("election=a;leader-port=80");
        Fields.createdList(app, "ports").add(Fields.of("name", name, "containerPort", port));
        assertThatThrownBy(() -> inject(agent(new Agent.Ports(api, 7_404, 7_403, 0), "")))
                .hasMessageContaining("needs port 7405 and the port name synod-leader");
    }
}
