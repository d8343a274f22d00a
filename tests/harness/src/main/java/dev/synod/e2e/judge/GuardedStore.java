package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry.Kind;
import dev.synod.simulation.check.FencedRegister;
import dev.synod.simulation.check.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes of the holders of a lock or an election to the store behind it, in the order of revisions. Each
 * holder reads before it writes, and nobody else may hold the claim in between. So each must find the
 * previous write, or a newer one whose result is unknown. This check needs no clock.
 */
final class GuardedStore {
    private final Map<String, List<Asked>> byStore = new TreeMap<>();

    GuardedStore(List<Asked> asked) {
        for (Asked each : asked) {
            if (each.kind() == Kind.GUARDED && each.isAcknowledged()) {
                byStore.computeIfAbsent(each.call().name(), store -> new ArrayList<>()).add(each);
            }
        }
    }

    void check() {
        byStore.forEach((store, writes) -> {
            writes.sort(Comparator.comparingLong(GuardedStore::revision));
            FencedRegister fenced = new FencedRegister();
            Asked before = null;
            for (Asked write : writes) {
                check(store, before, write);
                // All writes with one token come from the same run.
                if (!fenced.write(store, write.call().token(), write.run())) {
                    throw new Violation("P1", write + " wrote after " + before + ", but with an older token");
                }
                before = write;
            }
        });
    }

    private static void check(String store, @Nullable Asked before, Asked write) {
        long found = write.call().expected();
        if (before != null && found < revision(before)) {
            throw new Violation("P2",
                    "two clients held the claim for " + store + " at once: " + write + " found revision "
                            + found + ", but " + before + " wrote in between");
        }
        if (found >= revision(write)) {
            throw new Violation("P2", write + " found a value that was written later");
        }
    }

    private static long revision(Asked write) {
        return write.answer() == null ? 0 : write.answer().revision();
    }
}
