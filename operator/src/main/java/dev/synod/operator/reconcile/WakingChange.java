package dev.synod.operator.reconcile;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.api.BoundedJson;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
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
    private static final int VALUE_LENGTH_MAX = 256;

    @Override
    public boolean accept(CoordinationCluster now, CoordinationCluster before) {
        return !Objects.equals(now.getMetadata().getGeneration(), before.getMetadata().getGeneration())
                || !Objects.equals(now.getMetadata().getUid(), before.getMetadata().getUid())
                || !Objects.equals(now.getMetadata().getDeletionTimestamp(),
                        before.getMetadata().getDeletionTimestamp())
                || REQUESTS.stream().anyMatch(name -> !Objects.equals(value(now, name), value(before, name)));
    }

    /**
     * What the cache of the framework keeps of a cluster: only what this filter compares. Tenants decide how
     * large their clusters are, and a pass reads its cluster from the API server anyway.
     */
    static CoordinationCluster bare(CoordinationCluster cluster) {
        ObjectMeta meta = cluster.getMetadata();
        ObjectMetaBuilder kept = new ObjectMetaBuilder().withName(meta.getName())
                .withNamespace(meta.getNamespace()).withUid(meta.getUid())
                .withResourceVersion(meta.getResourceVersion()).withGeneration(meta.getGeneration())
                .withDeletionTimestamp(meta.getDeletionTimestamp());
        REQUESTS.stream().filter(name -> !value(cluster, name).isEmpty())
                .forEach(name -> kept.addToAnnotations(name, value(cluster, name)));
        CoordinationCluster bare = new CoordinationCluster();
        bare.setMetadata(kept.build());
        return bare;
    }

    /** A later change of a long value waits for the next regular pass. */
    private static String value(CoordinationCluster cluster, String name) {
        Map<String, String> annotations = cluster.getMetadata().getAnnotations();
        return annotations == null
                ? ""
                : BoundedJson.shortened(annotations.getOrDefault(name, ""), VALUE_LENGTH_MAX);
    }
}
