package dev.synod.node.front.grpc;

import static java.util.stream.Collectors.groupingBy;

import dev.synod.member.Member;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.StateMachine;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a part of the state at the leader, for metrics. Clients decide how large that part is. So a pass
 * reads it in slices, with pauses in which the event loop does its other work. Runs on the event loop.
 */
final class Survey {
    static final Duration PERIOD = Duration.ofSeconds(30);

    /** The pause after a slice is this many times as long as the slice. */
    private static final int PAUSE_FACTOR = 4;

    private final MemberHost host;
    private final ScheduledExecutorService eventLoop;
    private final Function<StateMachine, Pass> passes;
    private boolean isReading;
    private List<Sample> counted = List.of();

    record Gauge(String name, String help) {}

    record Sample(Gauge gauge, Labels labels, double value) {}

    /** One reading of all items. The state changes between its slices. */
    interface Pass {
        /** Reads a few items, and returns whether there may be more. */
        boolean readSlice(StateMachine state);

        List<Sample> samples();
    }

    Survey(MemberHost host, ScheduledExecutorService eventLoop, Function<StateMachine, Pass> passes) {
        this.host = host;
        this.eventLoop = eventLoop;
        this.passes = passes;
    }

    /** Makes passes also without scrapes, so that the first scrape of a new leader has counts. */
    void repeat() {
        after(PERIOD.toNanos(), () -> {
            begin();
            repeat();
        });
    }

    /** Begins a pass, and returns the counts of the last complete one. A short pass completes at once. */
    List<Sample> sample() {
        begin();
        return counted;
    }

    private void begin() {
        StateMachine state = stateOfLeader();
        if (state == null) {
            counted = List.of();
        } else if (!isReading) {
            isReading = true;
            readSlice(passes.apply(state));
        }
    }

    private @Nullable StateMachine stateOfLeader() {
        Member member = host.loop().member();
        return member == null || !member.established() ? null : member.state();
    }

    private void readSlice(Pass pass) {
        StateMachine state = stateOfLeader();
        long beganNanos = System.nanoTime();
        if (state != null && pass.readSlice(state)) {
            after(PAUSE_FACTOR * (System.nanoTime() - beganNanos), () -> readSlice(pass));
            return;
        }
        isReading = false;
        counted = state == null ? List.of() : pass.samples();
    }

    private void after(long nanos, Runnable task) {
        var _ = Uncaught.after(eventLoop, nanos, task);
    }

    static MetricSnapshots metrics(List<Sample> samples) {
        MetricSnapshots.Builder metrics = MetricSnapshots.builder();
        samples.stream().collect(groupingBy(Sample::gauge)).forEach((gauge, points) -> {
            GaugeSnapshot.Builder series = GaugeSnapshot.builder().name(gauge.name).help(gauge.help);
            points.forEach(sample -> series.dataPoint(
                    GaugeDataPointSnapshot.builder().labels(sample.labels).value(sample.value).build()));
            metrics.metricSnapshot(series.build());
        });
        return metrics.build();
    }
}
