package dev.synod.simulation.world;

import dev.synod.simulation.port.Fault;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines the time of each fault. The faults are drawn during the run, or taken from a list. The faults
 * that took effect are recorded, and another run with this list behaves exactly like the run that drew them.
 * This works because faults are not in the queue of events, because drawing them changes only their own
 * generator, and because random choices within a fault depend only on its salt.
 */
final class FaultPlan {
    private final FaultInjector injector;
    private final @Nullable FaultGenerator generator;
    private final List<Fault> given;
    private final List<Fault> struck = new ArrayList<>();
    private int position;

    /** Draws random faults, unless {@code list} contains the faults, in any order. */
    FaultPlan(FaultInjector injector, FaultGenerator generator, @Nullable List<Fault> list) {
        this.injector = injector;
        this.generator = list == null ? generator : null;
        given = list == null ? new ArrayList<>() : new ArrayList<>(list);
        given.sort((a, b) -> Long.compare(a.atNanos(), b.atNanos()));
    }

    /** The time of the next fault; {@link Long#MAX_VALUE} for none. */
    long nextNanos() {
        if (generator != null) {
            return generator.nextNanos();
        }
        return position < given.size() ? given.get(position).atNanos() : Long.MAX_VALUE;
    }

    /** Carries out the next fault, if it is possible in the current state. */
    void strike() {
        Fault fault = generator != null ? generator.next() : given.get(position++);
        if (fault != null && injector.strike(fault)) {
            struck.add(fault);
        }
    }

    /** The faults that took effect, in order. */
    List<Fault> struck() {
        return struck;
    }
}
