package dev.synod.operator.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import dev.synod.crd.CoordinationCluster;
import io.fabric8.kubernetes.api.model.DefaultKubernetesResourceList;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.WatchEvent;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Objects with values that do not fit the Java types. */
final class TolerantReadingTest {
    private static final String DEEP = "[".repeat(9_000) + "]".repeat(9_000);

    private final KubernetesSerialization serialization = TolerantReading.serialization();

    @Test
    void unreadableFieldsAreReportedAndTheRestIsRead() {
        CoordinationCluster cluster = read("""
                spec:
                  voters: {replicas: 5}
                  sidecar: {ports: {admin: 9402}}
                  scheduling: {tolerations: [{key: a, tolerationSeconds: soon}]}
                  template:
                    spec:
                      containers: [{name: app, image: app, ports: '80'}, {name: b, tty: [1]}]
                """);
        assertThat(TolerantReading.problems(cluster)).containsExactlyInAnyOrder(
                "spec.scheduling.tolerations[0].tolerationSeconds is \"soon\"; allowed: a number",
                "spec.template.spec.containers[0].ports is \"80\"; allowed: a list",
                "spec.template.spec.containers[1].tty is [1]; allowed: true or false");
        assertThat(cluster.getSpec().voters().replicas()).isEqualTo(5);
        assertThat(cluster.getSpec().sidecar().ports().admin()).isEqualTo(9402);
    }

    @Test
    void aTemplateIsRefusedBeforeItsPodsWouldBeUnreadable() {
        String spec = "spec: {template: {spec: {containers: [{args: [%s]}]}}}".formatted("a,".repeat(10_000));
        assertThat(TolerantReading.problems(read(spec)))
                .containsExactly("spec.template has too many values; allowed: 10000");
    }

    @Test
    void aValueOfAnotherDefinitionIsReportedWithTheAllowedOnes() {
        assertThat(TolerantReading.problems(read("spec: {storage: {retention: Archive}}"))).containsExactly(
                "spec.storage.retention is \"Archive\"; allowed: one of [Retain, Delete]");
    }

    @Test
    void theReadablePartOfAnotherOperatorsStatusIsKept() {
        CoordinationCluster cluster = read("""
                spec: {}
                status:
                  leader: orders-1
                  members: [{name: orders-0, role: Witness, health: Healthy}]
                """);
        assertThat(TolerantReading.problems(cluster)).isEmpty();
        assertThat(Objects.requireNonNull(cluster.getStatus()).leader()).isEqualTo("orders-1");
    }

    @Test
    void problemsAreReportedForACopyOfTheObjectToo() {
        CoordinationCluster cluster = read("spec: {storage: {retention: Archive}}");
        assertThat(TolerantReading.problems(serialization.clone(cluster)))
                .isEqualTo(TolerantReading.problems(cluster)).hasSize(1);
    }

    @Test
    void afterSixteenWrongValuesTheWholeFieldIsLeftOut() {
        CoordinationCluster cluster = read("spec: {voters: {replicas: 5}, template: {spec: {containers: ["
                + "{name: a, tty: [1]}, ".repeat(100) + "]}}}");
        assertThat(TolerantReading.problems(cluster)).hasSize(17);
        assertThat(cluster.getSpec().template()).isNull();
        assertThat(cluster.getSpec().voters().replicas()).isEqualTo(5);
    }

    @Test
    void aPartIsReadUnlessItOrAnEnclosingPartWasLeftOut() {
        assertThat(TolerantReading.isRead(read("spec: {storage: {retention: 7}}"), "spec.tls")).isTrue();
        for (String spec : List.of("{tls: {provider: Vault}}", "{tls: [1]}", "[1]")) {
            assertThat(TolerantReading.isRead(read("spec: " + spec), "spec.tls")).as(spec).isFalse();
        }
    }

    @Test
    void aQuantityThatWouldTakeMinutesToCalculateIsLeftOut() {
        assertThat(TolerantReading.problems(read("""
                spec:
                  sidecar: {resources: {limits: {cpu: "%s"}}}
                  template: {spec: {overhead: {cpu: "1e99999999", memory: 0.5}}}
                """.formatted("1".repeat(100_000))))).hasSize(2)
                .allMatch(it -> it.length() < 200 && it.endsWith("allowed: a quantity such as 500m or 1Gi"));
    }

    @Test
    void aClusterInAWatchOfTheFrameworkIsReadWhateverIsInIt() {
        WatchEvent change = serialization.unmarshal("""
                {"type": "ADDED", "object": {"metadata": {"name": "a"}, "spec": {"tls": %s}}}"""
                .formatted(DEEP), WatchEvent.class);
        assertThat(TolerantReading.problems((CoordinationCluster) change.getObject()))
                .containsExactly("spec.tls is nested too deeply; allowed: 64 levels");
    }

    @Test
    void anObjectOfAnotherKindIsReadCompletelyOrNotAtAll() {
        assertThatExceptionOfType(KubernetesClientException.class)
                .isThrownBy(() -> serialization.unmarshal("""
                        {"metadata": {"name": "web"}, "spec": {"deep": %s}}""".formatted(DEEP), Pod.class))
                .matches(ApiFailures::isUnreadable)
                .withMessageStartingWith(
                        "the operator cannot read the Pod web: spec.deep is nested too deeply");
    }

    @Test
    void aReadableClusterHasNoProblem() {
        assertThat(TolerantReading.problems(read("spec: {voters: {replicas: 3}}"))).isEmpty();
    }

    @Test
    void anObjectOfAnotherKindIsNotReadAsACluster() {
        assertThatException().isThrownBy(() -> serialization.unmarshal("[]", CoordinationCluster.class));
    }

    @Test
    void aListIsReadWhateverIsInIt() {
        DefaultKubernetesResourceList<CoordinationCluster> list = serialization.unmarshal("""
                {"kind": "CoordinationClusterList", "apiVersion": "synod.dev/v1alpha1", "items": [
                 {"metadata": {"name": "a"}, "spec": {"storage": {"retention": %s}}},
                 {"metadata": {"name": "b"}, "spec": {}}]}""".formatted(DEEP), Clusters.class);
        assertThat(list.getItems()).hasSize(2);
    }

    /** As the API server sends them. */
    private static final class Clusters extends DefaultKubernetesResourceList<CoordinationCluster> {
        private static final long serialVersionUID = 1L;
    }

    private CoordinationCluster read(String rest) {
        return serialization.unmarshal(Serialization.unmarshal("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: orders, namespace: shop}
                """ + rest, JsonNode.class).toString(), CoordinationCluster.class);
    }
}
