package dev.synod.node.front.zookeeper;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Counts the frames and the latency of clients of ZooKeeper, for metrics and four-letter words. On the event
 * loop.
 */
final class ClientMeters {
    private final Timer requests;
    private final FrameCounts counts = new FrameCounts();

    /**
     * Registers the metrics.
     *
     * @param connections returns the number of open connections
     */
    ClientMeters(MeterRegistry registry, IntSupplier connections) {
        requests = Timer.builder("synod.zookeeper.request")
                .description("time from a request of a ZooKeeper client to its answer").register(registry);
        Gauge.builder("synod.zookeeper.connections", connections::getAsInt)
                .description("open connections of ZooKeeper clients").register(registry);
    }

    /** The counts of all connections together. The metrics go on when they are reset. */
    FrameCounts counts() {
        return counts;
    }

    void answered(long nanos) {
        requests.record(nanos, TimeUnit.NANOSECONDS);
        counts.answered(nanos);
    }
}
