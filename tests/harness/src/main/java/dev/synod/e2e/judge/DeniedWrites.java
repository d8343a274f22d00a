package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry;
import dev.synod.e2e.workload.Line;
import dev.synod.simulation.check.Violation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that a write had no effect if its answer said so: with an error without {@code maybe_applied}, or as
 * a compare-and-swap that found another revision. Each write has a value of its own.
 */
final class DeniedWrites {
    private DeniedWrites() {}

    static void check(List<Run> runs, List<Asked> asked, Shown now) {
        Set<String> seen = new HashSet<>();
        now.values().values().forEach(stored -> seen.add(stored.value()));
        for (Run run : runs) {
            for (Line line : run.lines()) {
                if (line.entry() instanceof Entry.Changed changed) {
                    seen.add(changed.value());
                } else if (line.entry() instanceof Entry.Return answer) {
                    seen.add(answer.value());
                }
            }
        }
        for (Asked each : asked) {
            boolean denied = each.isFailed() || (each.isOk() && !each.isAcknowledged());
            if (each.isWrite() && denied && seen.contains(each.call().value())) {
                throw new Violation("denied", "a write took effect although its answer denied it: " + each);
            }
        }
    }
}
