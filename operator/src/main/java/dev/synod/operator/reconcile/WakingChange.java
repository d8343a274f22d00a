package dev.synod.operator.reconcile;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationCluster;
import io.javaoperatorsdk.operator.processing.event.source.filter.OnUpdateFilter;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Selects changes of a cluster's object that need a pass: changes of the spec, of an annotation with a
 * request, and its deletion. Writes of the status do not, so the operator does not trigger itself.
 */
final class WakingChange implements OnUpdateFilter<CoordinationCluster> {
    private static final List<String> REQUESTS = List.of(Annotations.PAUSED, Annotations.RESTART,
            Annotations.REPLACE_MEMBER, Annotations.RECOVER_FROM, Annotations.RENEW_CERTIFICATES,
            Annotations.BACKUP_NOW);

    @Override
    public boolean accept(CoordinationCluster now, CoordinationCluster before) {
        return !Objects.equals(now.getMetadata().getGeneration(), before.getMetadata().getGeneration())
                || !Objects.equals(now.getMetadata().getUid(), before.getMetadata().getUid())
                || !Objects.equals(now.getMetadata().getDeletionTimestamp(),
                        before.getMetadata().getDeletionTimestamp())
                || REQUESTS.stream().anyMatch(name -> !Objects.equals(value(now, name), value(before, name)));
    }

    private static String value(CoordinationCluster cluster, String name) {
        Map<String, String> annotations = cluster.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(name, "");
    }
}
