package dev.synod.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.inject.AgentLookup;
import dev.synod.operator.sources.ClusterOffer;
import dev.synod.spec.inject.Agent;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.InjectionException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The webhook and synodctl inject give a pod the same agent. */
@Tag("slow")
final class SameAgentTest {
    private static final String POD = """
            kind: Pod
            metadata: {name: p, annotations: {synod.dev/agent-memory-limit: 300Mi}}
            spec:
              securityContext: {runAsUser: 0}
              initContainers: [{name: first}]
              containers: [{name: app, resources: {requests: {cpu: 100m}},
                            env: [{name: ZK, value: $(SYNOD_ZOOKEEPER)/orders}]}]
            """;
    private static final String PORTS =
            " --api-port 7500 --http-port 7504 --probes-port 7503 --zookeeper 2181";

    @TempDir private Path folder = Path.of("");

    private void assertSame(Agent ofWebhook, String options) throws InjectionException, IOException {
        Object pod = Serialization.unmarshal(POD, Map.class);
        assertThat(AgentPod.in(pod).orElseThrow().inject(ofWebhook)).isEmpty();
        ProcessBuilder inject = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                System.getProperty("java.class.path"), dev.synod.cli.Main.class.getName(), "inject", "-f",
                Files.writeString(folder.resolve("pod.yaml"), POD).toString());
        inject.command().addAll(List.of(options.split(" ", -1)));
        ProgramResult result = ProgramResult.of(inject, folder);
        assertThat(result.status()).as(result.err()).isZero();
        Object piped = Serialization.unmarshal(result.out(), Map.class);
        assertThat(piped).isEqualTo(pod).asString().contains("--form=agent");
    }

    @Test
    void withACluster() throws InjectionException, IOException {
        assertSame(AgentLookup.of(ClusterOffer.of(Serialization.unmarshal("""
                metadata: {name: orders, namespace: shop}
                spec:
                  voters: {replicas: 5}
                  agents: {wait: readiness}
                  sidecar: {ports: {api: 7500, peers: 7501, http: 7504, probes: 7503, zookeeper: 2181}}
                status: {clusterId: 42723653-bc57-4ce6-8b4e-d23b1ebccf23, image: registry.example/sidecar:1}
                """, CoordinationCluster.class))),
                "--cluster orders --voters 5 --peers-port 7501 --image registry.example/sidecar:1" + PORTS
                        + " --wait readiness");
    }

    @Test
    void withABinding() throws InjectionException, IOException {
        assertSame(AgentLookup.of(Serialization.unmarshal("""
                metadata: {name: orders, namespace: billing}
                spec:
                  cluster: {namespace: platform, name: shared}
                  agent: {resources: {limits: {cpu: "1"}}, wait: none}
                status:
                  agent:
                    image: registry.example/sidecar:1
                    wait: readiness
                    ports: {api: 7500, http: 7504, probes: 7503, zookeeper: 2181}
                """, CoordinationBinding.class)),
                "--binding orders --cpu-limit 1 --wait none --image registry.example/sidecar:1" + PORTS);
    }
}
