package dev.synod.node.front.grpc;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingDouble;

import dev.synod.member.ClientUsage;
import dev.synod.member.ClientUsage.Report;
import dev.synod.member.Member;
import dev.synod.member.Usage;
import dev.synod.node.loop.MemberLoop;
import dev.synod.node.rpc.RefusedCalls;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * The metrics of what applications do. They use the model of Prometheus' client, because Micrometer cannot
 * publish a histogram that was counted elsewhere.
 */
final class ApplicationMetrics {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MILLIS_PER_SECOND = 1e3;

    private ApplicationMetrics() {}

    /** Call on the event loop. The work depends only on the number of clients, which is limited. */
    static List<Report> sample(MemberLoop loop) {
        Member member = loop.member();
        return member == null ? List.of() : member.part(Usage.class).report(System.nanoTime());
    }

    static MetricSnapshots ofUsage(List<Report> clients) {
        CounterSnapshot.Builder expired = CounterSnapshot.builder().name("synod_sessions_expired")
                .help("sessions that expired while this member led, by client");
        clients.forEach(it -> expired.dataPoint(
                CounterDataPointSnapshot.builder().labels(label(it)).value((double) it.expired()).build()));
        return MetricSnapshots.of(expired.build(), waits(clients),
                gauge("synod_sessions_open", "open sessions", clients, Report::sessions),
                gauge("synod_locks_held", "current grants of locks", clients, Report::locks),
                gauge("synod_locks_waiters", "claims in the queues of locks", clients, Report::waiters),
                gauge("synod_locks_oldest_grant_seconds", "age of the oldest current grant of a lock",
                        clients,
                        it -> it.oldestGrantNanos() / NANOS_PER_SECOND),
                gauge("synod_elections_led", "elections with a leader", clients, Report::leaderships));
    }

    private static Labels label(Report client) {
        return Labels.of("client", client.client());
    }

    private static MetricSnapshot gauge(String name, String help, List<Report> clients,
            ToDoubleFunction<Report> value) {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name(name).help(help + ", by client; 0 unless this member leads");
        clients.forEach(it -> gauge.dataPoint(
                GaugeDataPointSnapshot.builder().labels(label(it)).value(value.applyAsDouble(it)).build()));
        return gauge.build();
    }

    private static MetricSnapshot waits(List<Report> clients) {
        List<Double> bounds = DoubleStream.concat(
                ClientUsage.WAIT_BOUNDS_MILLIS.stream().mapToDouble(millis -> millis / MILLIS_PER_SECOND),
                DoubleStream.of(Double.POSITIVE_INFINITY)).boxed().toList();
        HistogramSnapshot.Builder waits = HistogramSnapshot.builder().name("synod_locks_wait_seconds")
                .help("time in the queue before each grant of a lock while this member led, by client");
        clients.forEach(it -> waits.dataPoint(HistogramDataPointSnapshot.builder().labels(label(it))
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, it.waits()))
                .sum(it.waitedNanos() / NANOS_PER_SECOND).build()));
        return waits.build();
    }

    /** For a member, whose clients belong to all teams. */
    static MetricSnapshots ofRefusals(List<RefusedCalls.Count> counts) {
        return refusals(counts, it -> Labels.of("client", it.client(), "code", it.code().name()));
    }

    /** For an agent. Everybody may read its metrics, and all its clients are in its pod. */
    static MetricSnapshots ofRefusalsByCode(List<RefusedCalls.Count> counts) {
        return refusals(counts, it -> Labels.of("code", it.code().name()));
    }

    private static MetricSnapshots refusals(List<RefusedCalls.Count> counts,
            Function<RefusedCalls.Count, Labels> labels) {
        CounterSnapshot.Builder refused = CounterSnapshot.builder().name("synod_calls_refused")
                .help("calls that ended with an error, by status code, and at a member also by client");
        counts.stream().collect(groupingBy(labels, summingDouble(it -> (double) it.calls())))
                .forEach((series, calls) -> refused
                        .dataPoint(CounterDataPointSnapshot.builder().labels(series).value(calls).build()));
        return MetricSnapshots.of(refused.build());
    }
}
