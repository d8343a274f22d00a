package dev.synod.operator.act;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Labels;
import dev.synod.operator.model.DesiredObjects;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.Map;

/**
 * Checks that an object belongs to the cluster before the operator changes it. An object with the expected
 * name may belong to a deleted cluster of the same name, whose objects Kubernetes has not deleted yet, or to
 * something other than Synod.
 */
public final class Ownership {
    /** The reason if an object belongs to something else. */
    static final String NAME_TAKEN = "NameTaken";

    private Ownership() {}

    /**
     * Returns if the cluster owns the object, or if the object has no owner but the label of this cluster, as
     * after a restore from a backup.
     *
     * @throws Obstacle with the name of the object, and what to do
     */
    public static void check(DesiredObjects desired, HasMetadata object) {
        for (OwnerReference owner : object.getMetadata().getOwnerReferences()) {
            if (Boolean.TRUE.equals(owner.getController())) {
                if (owner.getUid().equals(desired.owner().getUid())) {
                    return;
                }
                throw owner.getKind().equals(desired.owner().getKind())
                        && owner.getApiVersion().startsWith(CoordinationCluster.GROUP + "/")
                                ? new Obstacle("EarlierCluster", """
                                        %s belongs to a deleted cluster of this name, and is not deleted \
                                        yet: wait, and check its finalizers if it stays"""
                                        .formatted(what(object)))
                                : taken(object, owner.getKind() + " " + owner.getName());
            }
        }
        Map<String, String> labels = object.getMetadata().getLabels();
        if (labels == null || !desired.names().cluster().equals(labels.get(Labels.CLUSTER))) {
            throw taken(object, "something else");
        }
    }

    static Obstacle taken(HasMetadata object, String owner) {
        return new Obstacle(NAME_TAKEN, """
                %s belongs to %s, and this cluster needs that name: delete or rename it, or recreate the \
                cluster under another name"""
                .formatted(what(object), owner));
    }

    private static String what(HasMetadata object) {
        return object.getKind() + " " + object.getMetadata().getName();
    }
}
