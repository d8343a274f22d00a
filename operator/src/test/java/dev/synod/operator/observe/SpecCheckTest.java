package dev.synod.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.RuleCases;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.plan.Mebibytes;
import dev.synod.operator.plan.PodSet;
import dev.synod.spec.SidecarMemory;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A stored cluster is checked as if it were created today. */
final class SpecCheckTest {
    private static CoordinationCluster cluster(String name, String spec) {
        return Serialization.unmarshal("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata:
                  name: '%s'
                spec:
                """.formatted(name) + spec.indent(2), CoordinationCluster.class);
    }

    private static List<String> problems(String name, String spec) {
        return SpecCheck.problems(cluster(name, spec));
    }

    static Stream<RuleCases.Case> refused() {
        return Stream.concat(RuleCases.all(), RuleCases.ofTheSchema())
                .filter(one -> one.before() == null && !one.refusal().isEmpty());
    }

    /** A refused change depends on the previous object; each of the two objects alone is valid. */
    static Stream<RuleCases.Case> allowed() {
        return RuleCases.all().filter(one -> one.before() != null || one.refusal().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("refused")
    void aClusterThatTheApiServerRefusesIsReportedWithTheSameMessage(RuleCases.Case one) {
        assertThat(problems(one.name(), one.spec())).singleElement().asString().contains(one.refusal());
    }

    @ParameterizedTest
    @MethodSource("allowed")
    void aClusterThatTheApiServerAcceptsHasNoProblem(RuleCases.Case one) {
        assertThat(problems(one.name(), one.spec())).isEmpty();
    }

    @Test
    void memoryAndVolumeMustBeLargeEnoughForTheState() {
        String limit = "sidecar: {stateSize: 64Mi, resources: {limits: {memory: %s}}}";
        assertThat(problems("orders", limit.formatted("411Mi"))).containsExactly(
                "spec.sidecar.resources.limits.memory must be at least 412Mi for a spec.sidecar.stateSize of"
                        + " 64Mi, or not set (given: 411Mi)");
        assertThat(problems("orders", "{sidecar: {stateSize: 256Mi}, storage: {size: 800Mi}}"))
                .containsExactly("spec.storage.size must be at least 832Mi for a"
                        + " spec.sidecar.stateSize of 256Mi (given: 800Mi)");
        for (String enough : List.of(limit.formatted("412Mi"), limit.formatted("0.25Gi"),
                "sidecar: {stateSize: 64Mi, resources: {limits: {}}}", "sidecar: {stateSize: 256Mi}",
                "{sidecar: {stateSize: 64Mi}, storage: {size: 256Mi}}")) {
            assertThat(problems("orders", enough)).as(enough).isEmpty();
        }
    }

    @Test
    void aSmallMemoryLimitWithTheDefaultStateSizeIsOnlyAWarning() {
        String limit = "sidecar: {resources: {limits: {memory: %s}}}";
        assertThat(problems("orders", limit.formatted("255Mi"))).isEmpty();
        assertThat(SpecCheck.warnings(cluster("orders", limit.formatted("255Mi")))).singleElement().asString()
                .contains("'255Mi'", "needs 256Mi");
        for (String enough : List.of(limit.formatted("256Mi"), "sidecar: {resources: {limits: {}}}",
                "voters: {}")) {
            assertThat(SpecCheck.warnings(cluster("orders", enough))).as(enough).isEmpty();
        }
    }

    @Test
    void aLimitWithoutSpaceForTheOptimizingCompilerIsRefused() {
        String spec = "{tuning: {optimizingCompiler: true}, sidecar: {resources: {limits: {memory: %s}}}}";
        assertThat(problems("orders", spec.formatted("415Mi"))).singleElement().asString()
                .contains("at least 416Mi", "spec.tuning.optimizingCompiler");
        assertThat(problems("orders", spec.formatted("416Mi"))).isEmpty();
        assertThat(problems("orders", "tuning: {optimizingCompiler: true}")).isEmpty();
    }

    @Test
    void aLimitWithoutSpaceForTheAgentsIsRefused() {
        String spec = "{agents: {max: 10000}, sidecar: {resources: {limits: {memory: %sMi}}}}";
        long needed = Mebibytes.of(SidecarMemory.containerBytes(SidecarMemory.STATE_BYTES_MIN, 5_200, false));
        assertThat(problems("orders", spec.formatted(needed - 1))).singleElement().asString()
                .contains("at least " + needed + "Mi", "spec.agents.max of 10000");
        assertThat(problems("orders", spec.formatted(needed))).isEmpty();
        assertThat(problems("orders", "agents: {max: 10000}")).isEmpty();
    }

    @Test
    void tooManyAccessRightsAreRefused() {
        String prefixes = String.join(", ", Collections.nCopies(16, "a"));
        String clients = String.join(", ", Collections.nCopies(16, "application"));
        String rule = "{clients: [" + clients + "], verbs: [read], prefixes: [" + prefixes + "]}";
        assertThat(problems("orders", "access: {rules: [" + String.join(", ", Collections.nCopies(4, rule))
                + "]}")).singleElement().asString().contains("at most 1000 rights", "given: 1024");
    }

    /** Two volumes with one name would make the API server refuse the pods. */
    @Test
    void noVolumeOfTheTemplateHasTheNameOfOneThatTheOperatorAdds() {
        String spec = """
                {template: {spec: {containers: [{name: app}], volumes: [{name: %s, emptyDir: {}}]}},
                storage: {encryptionKeySecret: disk-key}, sidecar: {ports: {zookeeper: 2181}}%s}""";
        String rules = ", access: {rules: [{clients: ['container:app'], verbs: [read]}]}";
        for (String more : List.of("", rules)) {
            CoordinationCluster cluster = cluster("orders", spec.formatted("data", more));
            cluster.getMetadata().setNamespace("shop");
            cluster.getMetadata().setUid("1");
            assertThat(SpecCheck.problems(cluster)).isEmpty();
            List<String> added = DesiredObjects.of(cluster, Optional.empty(),
                    new OperatorSettings("synod/sidecar:1", "synod-system", Map.of()))
                    .set(PodSet.VOTERS, 3, "1Gi").getSpec().getTemplate().getSpec().getVolumes().stream()
                    .map(Volume::getName).filter(name -> !name.equals("data")).toList();
            assertThat(added).contains("synod-volume-key").allSatisfy(name -> assertThat(
                    problems("orders", spec.formatted(name, more))).isNotEmpty()
                    .allMatch(problem -> problem.contains("choose another name")));
        }
        assertThat(problems("orders", spec.formatted("synod-volume-key", "")
                .replace("encryptionKeySecret: disk-key", ""))).isEmpty();
    }

    @Test
    void allProblemsAreReportedAtOnce() {
        String expected = """
                metadata.name must be 1 to 40 of a-z, 0-9 and '-', begin with a letter and end with a letter \
                or digit: pods, Services and labels are named after it (given: 1st)
                spec.voters.replicas must be 1, 3, 5 or 7: an even number survives no more failures than one \
                voter less (given: 4)
                spec.storage.size must be 256Mi to 1Ti, such as 1Gi (given: 2Ti)
                spec.tuning.heartbeat must be 10ms to 10s, written as 250ms or 1.5s (given: 1h)""";
        assertThat(String.join("\n",
                problems("1st", "{voters: {replicas: 4}, storage: {size: 2Ti}, tuning: {heartbeat: 1h}}")))
                .isEqualTo(expected);
    }

    @Test
    void aRequestAboveItsLimitIsRefusedForEveryResource() {
        assertThat(problems("orders", "sidecar: {resources: {requests: {ephemeral-storage: 2Gi},"
                + " limits: {ephemeral-storage: 1Gi}}}")).containsExactly(
                        "spec.sidecar.resources.requests.ephemeral-storage must be at most spec.sidecar"
                                + ".resources.limits.ephemeral-storage, which is 1Gi (given: 2Gi)");
    }

    @Test
    void amountsThatTheDefinitionCannotReadAreChecked() {
        assertThat(problems("orders", "sidecar: {resources: {requests: {cpu: 1500m}, limits: {cpu: 0.5}}}"))
                .singleElement().asString().contains("requests.cpu must be at most", "which is 0.5");
        assertThat(problems("orders", "sidecar: {resources: {requests: {ephemeral-storage: much},"
                + " limits: {ephemeral-storage: 1Gi}}}")).singleElement().asString()
                .contains("requests.ephemeral-storage must be a quantity", "much");
    }

    @Test
    void theTypesAndTheDefinitionHaveTheSameDefaults() {
        Map<String, Object> nothingSet = Map.of("upgrade", Map.of(), "access", Map.of(), "bootstrap",
                Map.of(), "pods", Map.of(), "agents", Map.of());
        assertThat(SpecCheck.object("orders", nothingSet))
                .isEqualTo(SpecCheck.object("orders", CoordinationClusterSpec.DEFAULT));
    }

    @Test
    void onlyASmallCpuLimitGetsAWarning() {
        String limited = "sidecar: {resources: {limits: {cpu: %s}}}";
        assertThat(SpecCheck.smallCpuLimit(Clusters.spec(limited.formatted("100m"))))
                .hasValueSatisfying(
                        it -> assertThat(it).contains("limits.cpu is '100m'", "remove the limit"));
        for (String other : List.of("250m", "0.5", "2", "much")) {
            assertThat(SpecCheck.smallCpuLimit(Clusters.spec(limited.formatted(other)))).as(other).isEmpty();
        }
        assertThat(SpecCheck.smallCpuLimit(Clusters.spec("sidecar: {}"))).isEmpty();
    }
}
