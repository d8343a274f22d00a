package dev.synod.operator.act;

import dev.synod.crd.Storage.Retention;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the cluster an owner of its claims if they are to be deleted with it. The StatefulSet does not own
 * them, so they remain if somebody deletes it to restart its pods.
 */
final class ClaimOwners {
    private final Patches patches;

    ClaimOwners(KubernetesClient client) {
        this.patches = new Patches(client);
    }

    void keep(DesiredObjects desired, ObservedObjects objects) {
        boolean deleted = desired.spec().storage().retention() == Retention.Delete;
        OwnerReference cluster = new OwnerReferenceBuilder(desired.owner()).withController(null)
                .withBlockOwnerDeletion(null).build();
        for (PersistentVolumeClaim claim : objects.claims()) {
            ObjectMeta meta = claim.getMetadata();
            Slot slot = desired.names().slotOfClaim(meta.getName());
            // Without its StatefulSet, the claim may belong to an earlier cluster.
            if (slot == null || objects.set(slot.set()) == null || meta.getDeletionTimestamp() != null) {
                continue;
            }
            boolean owned =
                    meta.getOwnerReferences().stream().anyMatch(it -> it.getUid().equals(cluster.getUid()));
            if (owned == deleted) {
                continue;
            }
            List<OwnerReference> owners = new ArrayList<>(meta.getOwnerReferences());
            if (deleted) {
                owners.add(cluster);
            } else {
                owners.removeIf(it -> it.getUid().equals(cluster.getUid()));
            }
            patches.owners(claim, owners);
        }
    }
}
