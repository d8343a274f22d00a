package dev.synod.node.leader;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the connections that a drain resets. Used on the {@link GateLoop}. */
final class Cuts {
    private static final Logger LOG = LoggerFactory.getLogger(Cuts.class);

    enum Reason {
        DEADLINE, SILENT, STREAM
    }

    private final Map<Reason, Long> totals = new ConcurrentHashMap<>();
    private final Map<Reason, Integer> unreported = new EnumMap<>(Reason.class);

    void bindTo(MeterRegistry registry) {
        for (Reason reason : Reason.values()) {
            FunctionCounter.builder("synod.gate.cuts", this, cuts -> cuts.total(reason))
                    .tag("reason", reason.name().toLowerCase(Locale.ROOT))
                    .description("agents with a gate: connections that a drain has reset, by reason")
                    .register(registry);
        }
    }

    void count(Reason reason) {
        totals.merge(reason, 1L, Long::sum);
        unreported.merge(reason, 1, Integer::sum);
    }

    long total(Reason reason) {
        return totals.getOrDefault(reason, 0L);
    }

    /** Call it at the end of a drain. */
    void report() {
        if (!unreported.isEmpty()) {
            LOG.warn(
                    """
                            the drain has reset connections: {} in use at the end of \
                            synod.dev/leader-drain, {} silent with an unknown protocol, {} with a stream""",
                    unreported.getOrDefault(Reason.DEADLINE, 0),
                    unreported.getOrDefault(Reason.SILENT, 0), unreported.getOrDefault(Reason.STREAM, 0));
            unreported.clear();
        }
    }
}
