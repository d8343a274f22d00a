package dev.synod.operator.observe;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.plan.NotedLevels;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.plan.Upgrade;
import dev.synod.spec.schema.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads what the spec says about new data formats, and since when the cluster has been Ready. */
public final class UpgradeReader {
    private UpgradeReader() {}

    /**
     * Also uses the recorded levels.
     *
     * @param image desired image of the members
     */
    public static Upgrade of(CoordinationCluster cluster, Optional<BootstrapRecord> record, String image) {
        CoordinationClusterStatus status = cluster.getStatus();
        String asked = cluster.getSpec().image();
        return of(cluster.getSpec(), record.map(BootstrapRecord::levels).orElse(NotedLevels.NONE),
                record.map(BootstrapRecord::image).filter(it -> !it.equals(image)).map(it -> image),
                Optional.ofNullable(asked).filter(it -> !it.equals(image)),
                status == null ? List.of() : status.conditions());
    }

    /** Uses the conditions of a status, which show since when there was nothing left to do. */
    public static Upgrade of(CoordinationClusterSpec spec, NotedLevels noted, Optional<String> newImage,
            Optional<String> refusedImage, List<Condition> conditions) {
        Integer level = spec.upgrade().level();
        return new Upgrade(noted, newImage, refusedImage,
                level == null ? OptionalInt.empty() : OptionalInt.of(level),
                Durations.parse(spec.upgrade().after()).orElse(Duration.ofMinutes(10)),
                atRest(conditions).flatMap(each -> ObjectReader.time(each.lastTransitionTime())));
    }

    /**
     * The condition that shows since when nothing was left to do. A cluster whose storage class refuses
     * larger volumes is never Ready, so its condition Progressing counts.
     */
    private static Optional<Condition> atRest(List<Condition> conditions) {
        boolean onlyGrowthIsLeft = conditions.stream().anyMatch(each -> each.type().equals("Degraded")
                && each.isTrue("Degraded") && each.reason().equals(Reason.ExpandingVolumes.name()));
        return conditions.stream().filter(each -> each.isTrue("Ready")
                || onlyGrowthIsLeft && each.type().equals("Progressing") && each.status() == Truth.False)
                .findFirst();
    }
}
