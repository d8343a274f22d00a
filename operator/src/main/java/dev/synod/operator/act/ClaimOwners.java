package dev.synod.operator.act;

import dev.synod.crd.Storage.Retention;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the cluster an owner of its claims, so that Kubernetes deletes them with it. The StatefulSet does not
 * own them, so they remain if somebody deletes it to restart its pods.
 */
final class ClaimOwners {
    private final Patches patches;

    ClaimOwners(KubernetesClient client) {
        this.patches = new Patches(client);
    }

    /** Adds the owner if the retention is Delete. */
    void add(DesiredObjects desired, ObservedObjects objects) {
        // Without a record, the volumes are not adopted yet, and may belong to several clusters.
        if (desired.spec().storage().retention() != Retention.Delete || objects.bootstrap() == null) {
            return;
        }
        for (PersistentVolumeClaim claim : objects.claims()) {
            Slot slot = desired.names().slotOfClaim(claim.getMetadata().getName());
            // Without its StatefulSet, the claim may belong to an earlier cluster.
            if (slot != null && objects.set(slot.set()) != null && !claim.isMarkedForDeletion()
                    && !claim.hasOwnerReferenceFor(desired.owner().getUid())) {
                List<OwnerReference> owners = new ArrayList<>(claim.getMetadata().getOwnerReferences());
                owners.add(new OwnerReferenceBuilder(desired.owner()).withController(null)
                        .withBlockOwnerDeletion(null).build());
                patches.owners(claim, owners);
            }
        }
    }

    /** Removes the owner if the retention is Retain. */
    void remove(DesiredObjects desired, ObservedObjects objects) {
        if (desired.spec().storage().retention() != Retention.Retain) {
            return;
        }
        String cluster = desired.owner().getUid();
        for (PersistentVolumeClaim claim : objects.claims()) {
            if (!claim.isMarkedForDeletion() && claim.hasOwnerReferenceFor(cluster)) {
                patches.owners(claim, claim.getMetadata().getOwnerReferences().stream()
                        .filter(owner -> !owner.getUid().equals(cluster)).toList());
            }
        }
    }
}
