package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Upgrade;
import dev.synod.operator.observe.UpgradeReader;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.Confirmed.Levels;
import dev.synod.operator.plan.NotedLevels;
import dev.synod.operator.plan.Observed;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports the levels of the data formats in the status, and whether the cluster can go back to its previous
 * release.
 */
final class UpgradeReport {
    private UpgradeReport() {}

    /**
     * Null before anything is known. What cannot be observed now keeps its previous content.
     *
     * @param conditions the conditions of the same status
     */
    static @Nullable Upgrade of(Optional<Observed> observed, @Nullable Upgrade before,
            CoordinationClusterSpec spec, List<Condition> conditions) {
        Confirmed confirmed = observed.map(Observed::confirmed).orElse(null);
        if (confirmed == null) {
            return before;
        }
        return of(confirmed.levels(), spec, conditions);
    }

    static Upgrade of(Levels levels, CoordinationClusterSpec spec, List<Condition> conditions) {
        boolean paused = conditions.stream().anyMatch(it -> it.isTrue("ReconciliationPaused"));
        Optional<Instant> raisesAt = paused
                ? Optional.empty()
                : UpgradeReader.of(spec, NotedLevels.NONE, Optional.empty(), Optional.empty(), conditions)
                        .raisesAt(levels);
        return new Upgrade(levels.inUse(), levels.supported(), raisesAt.map(Instant::toString).orElse(null),
                message(levels, raisesAt, spec, paused));
    }

    private static String message(Levels levels, Optional<Instant> raisesAt, CoordinationClusterSpec spec,
            boolean paused) {
        if (levels.supported() == levels.inUse()) {
            return levels.inUse() == Levels.FIRST.inUse()
                    ? "every release supports the data formats in use"
                    : "the cluster cannot go back to a release that does not support level " + levels.inUse();
        }
        String possible = "the cluster can go back to its previous release";
        if (paused) {
            return possible + ": the level is not raised while the annotation synod.dev/paused is true";
        }
        if (spec.upgrade().level() != null) {
            return possible + " while spec.upgrade.level is below " + levels.supported();
        }
        return possible + raisesAt.map(at -> " until " + at)
                .orElse(" until it has been Ready for " + spec.upgrade().after());
    }
}
