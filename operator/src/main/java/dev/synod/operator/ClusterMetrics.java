package dev.synod.operator;

import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.Names;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.status.HibernationReport;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Adds the clusters to the operator's metrics. Members cannot report that none of them runs, and a deleted
 * cluster looks the same to Prometheus. Only the thread that serves the metrics may call this class.
 */
final class ClusterMetrics {
    private final PrometheusMeterRegistry registry;
    private final Supplier<Map<Names, CoordinationClusterStatus>> clusters;
    private final MultiGauge available;
    private final MultiGauge conditions;
    private final MultiGauge backupAge;
    private final InstantSource clock;

    /** Uses the clusters that exist at each scrape. */
    ClusterMetrics(PrometheusMeterRegistry registry, Supplier<Map<Names, CoordinationClusterStatus>> clusters,
            InstantSource clock) {
        this.clock = clock;
        this.registry = registry;
        this.clusters = clusters;
        this.available = MultiGauge.builder("coordinationcluster.available")
                .description("1 if a quorum of the voters responds, 0 if not").register(registry);
        this.conditions = MultiGauge.builder("coordinationcluster.condition")
                .description("1 if a condition is True, 0 if it is False").register(registry);
        this.backupAge = MultiGauge.builder("coordinationcluster.backup.age.seconds")
                .description("age of the newest backup").register(registry);
    }

    /** All metrics in Prometheus' text format. */
    String scrape() {
        List<Row<?>> ofAvailable = new ArrayList<>();
        List<Row<?>> ofConditions = new ArrayList<>();
        List<Row<?>> ofBackups = new ArrayList<>();
        clusters.get().forEach((names, status) -> {
            // Prometheus replaces a label "namespace" with that of the operator's pod.
            Tags cluster =
                    Tags.of("cluster.namespace", names.namespace(), "synod.dev.cluster", names.cluster());
            var backup = status.backup();
            ObjectReader.time(backup == null ? null : backup.lastSuccessTime()).ifPresent(
                    at -> ofBackups.add(Row.of(cluster, Duration.between(at, clock.instant()).toSeconds())));
            for (Condition it : status.conditions()) {
                if (it.status() == Truth.Unknown) {
                    continue;
                }
                int value = it.status() == Truth.True ? 1 : 0;
                ofConditions.add(Row.of(cluster.and("type", it.type(), "reason", it.reason()), value));
                if (it.type().equals("Available") && !HibernationReport.expectsNoQuorum(it.reason())) {
                    ofAvailable.add(Row.of(cluster, value));
                }
            }
        });
        available.register(ofAvailable, true);
        conditions.register(ofConditions, true);
        backupAge.register(ofBackups, true);
        return registry.scrape();
    }
}
