package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.inject.RefusedPods.Workload;
import dev.synod.operator.model.Names;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClusterMetricsTest {
    private static final String SERIES =
            "coordinationcluster_available{cluster_namespace=\"shop\",synod_dev_cluster=\"%s\"} %s\n";

    private final Map<Names, CoordinationClusterStatus> clusters = new HashMap<>();
    private final ClusterMetrics metrics =
            new ClusterMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT), () -> clusters,
                    () -> true, () -> Map.of(new Workload("shop", "web"), Duration.ofMinutes(3)),
                    () -> Instant.parse("2026-11-23T12:00:00Z"));

    private void available(String cluster, String truth, String reason) {
        clusters.put(new Names(cluster, "shop"), Serialization.unmarshal(
                "conditions: [{type: Available, status: '%s', reason: %s}]".formatted(truth, reason),
                CoordinationClusterStatus.class));
    }

    @Test
    void eachClusterHasAValueUntilItIsDeleted() {
        available("orders", "True", "QuorumConfirmed");
        available("stock", "True", "QuorumConfirmed");
        assertThat(metrics.scrape()).contains(SERIES.formatted("orders", "1.0"),
                SERIES.formatted("stock", "1.0"));

        available("orders", "False", "QuorumLost");
        clusters.remove(new Names("stock", "shop"));
        assertThat(metrics.scrape()).contains(SERIES.formatted("orders", "0.0"))
                .doesNotContain("stock", "QuorumConfirmed");
    }

    @Test
    void theOperatorReportsItselfTheZonesOfMembersAndRefusedPods() {
        clusters.put(new Names("orders", "shop"), Serialization.unmarshal(
                "members: [{zone: a}, {zone: a}, {zone: b}, {}]", CoordinationClusterStatus.class));
        assertThat(metrics.scrape()).contains("coordination_operator_active 1.0",
                "coordinationcluster_zones{cluster_namespace=\"shop\",synod_dev_cluster=\"orders\"} 2.0");
        assertThat(metrics.scrapeNames()).contains("coordination_operator_names 1.0",
                "coordination_pods_refused_seconds{pod_namespace=\"shop\",workload=\"web\"} 180.0")
                .doesNotContain("coordinationcluster_", "coordination_operator_active");
        assertThat(metrics.scrape()).doesNotContain("web", "coordination_operator_names");
    }

    @Test
    void theAgeOfABackupIsThatOfTheLastSuccess() {
        available("stock", "True", "QuorumConfirmed");
        clusters.put(new Names("orders", "shop"), Serialization.unmarshal(
                "backup: {lastSuccessTime: '2026-11-23T11:00:00Z'}", CoordinationClusterStatus.class));
        assertThat(metrics.scrape().lines().filter(line -> line.startsWith("coordinationcluster_backup_age")))
                .singleElement().asString().contains("orders").endsWith(" 3600.0");
    }

    @Test
    void aClusterThatHibernatesOrIsNotObservedDoesNotCountAsUnavailable() {
        available("orders", "False", "Hibernated");
        available("stock", "Unknown", "NotObserved");
        assertThat(metrics.scrape()).doesNotContain("coordinationcluster_available{", "NotObserved")
                .contains("""
                        coordinationcluster_condition{cluster_namespace="shop",reason="Hibernated",\
                        synod_dev_cluster="orders",type="Available"} 0.0""");
    }

    @Test
    void aClusterWhoseNamespaceIsDeletedReportsOnlyThat() {
        clusters.put(new Names("orders", "shop"), Serialization.unmarshal("""
                conditions:
                  - {type: Available, status: 'False', reason: QuorumLost}
                  - {type: Ready, status: 'False', reason: NamespaceTerminating}
                  - {type: Stalled, status: 'True', reason: NamespaceTerminating}
                """, CoordinationClusterStatus.class));
        assertThat(metrics.scrape().lines().filter(line -> line.contains("orders"))).containsExactly("""
                coordinationcluster_condition{cluster_namespace="shop",reason="NamespaceTerminating",\
                synod_dev_cluster="orders",type="Ready"} 0.0""");
    }
}
