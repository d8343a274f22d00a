package dev.synod.operator;

import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.inject.RefusedPods.Workload;
import dev.synod.operator.model.Names;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.status.HibernationReport;
import dev.synod.operator.status.PassResult;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds what the alerts need to the operator's metrics. Members cannot report that none of them runs, and a
 * deleted cluster looks the same to Prometheus. Thread-safe.
 */
final class ClusterMetrics {
    /** The lines of the metrics that name teams, workloads or their objects. */
    private static final Predicate<String> HAS_NAMES = Pattern.compile("""
            ^(# \\w+ )?(coordinationbinding_|coordination_pods_|coordination_operator_names\\b\
            |synod_operator_unreadable\\b)""").asPredicate();

    private final PrometheusMeterRegistry registry;
    private final Supplier<Map<Names, CoordinationClusterStatus>> clusters;
    private final MultiGauge available;
    private final MultiGauge conditions;
    private final MultiGauge backupAge;
    private final MultiGauge zones;
    private final MultiGauge refused;
    private final Supplier<Map<Workload, Duration>> refusals;
    private final InstantSource clock;

    /** Uses the clusters that exist at each scrape. */
    ClusterMetrics(PrometheusMeterRegistry registry, Supplier<Map<Names, CoordinationClusterStatus>> clusters,
            BooleanSupplier leads, Supplier<Map<Workload, Duration>> refusals, InstantSource clock) {
        this.refusals = refusals;
        this.clock = clock;
        this.registry = registry;
        this.clusters = clusters;
        this.available = MultiGauge.builder("coordinationcluster.available")
                .description("1 if a quorum of the voters responds, 0 if not").register(registry);
        this.conditions = MultiGauge.builder("coordinationcluster.condition")
                .description("1 if a condition is True, 0 if it is False").register(registry);
        this.backupAge = MultiGauge.builder("coordinationcluster.backup.age.seconds")
                .description("age of the newest backup").register(registry);
        this.zones = MultiGauge.builder("coordinationcluster.zones")
                .description("known zones in which members run").register(registry);
        this.refused = MultiGauge.builder("coordination.pods.refused.seconds")
                .description("for how long the webhook has refused the pods of a workload")
                .register(registry);
        Gauge.builder("coordination.operator.active", () -> leads.getAsBoolean() ? 1 : 0)
                .description("1 while this operator may act").register(registry);
        Gauge.builder("coordination.operator.names", () -> 1)
                .description("1 in each scrape of the metrics with names").register(registry);
    }

    /** The metrics that everybody may read, in Prometheus' text format. */
    String scrape() {
        return lines(HAS_NAMES.negate());
    }

    /** The other metrics, which need a token. */
    String scrapeNames() {
        return lines(HAS_NAMES);
    }

    private String lines(Predicate<String> wanted) {
        return all().lines().filter(wanted).collect(Collectors.joining("\n", "", "\n"));
    }

    private synchronized String all() {
        List<Row<?>> ofAvailable = new ArrayList<>();
        List<Row<?>> ofConditions = new ArrayList<>();
        List<Row<?>> ofBackups = new ArrayList<>();
        List<Row<?>> ofZones = new ArrayList<>();
        clusters.get().forEach((names, status) -> {
            // Prometheus replaces a label "namespace" with that of the operator's pod.
            Tags cluster =
                    Tags.of("cluster.namespace", names.namespace(), "synod.dev.cluster", names.cluster());
            if (status.conditions().stream().anyMatch(ClusterMetrics::showsDeletion)) {
                // No members are expected. This series also silences the alerts of pods that still stop.
                ofConditions.add(Row.of(
                        cluster.and("type", "Ready", "reason", PassResult.NAMESPACE_TERMINATING), 0));
                return;
            }
            ofZones.add(Row.of(cluster, status.members().stream()
                    .flatMap(member -> Stream.ofNullable(member.zone())).distinct().count()));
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
        zones.register(ofZones, true);
        List<Row<?>> ofRefused = new ArrayList<>();
        refusals.get().forEach((workload, time) -> ofRefused.add(Row.of(
                Tags.of("pod.namespace", workload.namespace(), "workload", workload.name()),
                time.toSeconds())));
        refused.register(ofRefused, true);
        return registry.scrape();
    }

    private static boolean showsDeletion(Condition condition) {
        return condition.reason().equals(PassResult.NAMESPACE_TERMINATING);
    }
}
