package dev.synod.operator.act;

import dev.synod.operator.model.AgentNamespace;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.PodMetadata;
import dev.synod.operator.model.PodRevision;
import dev.synod.operator.model.Spreading;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes the objects that need no step of the plan, because no vote and no volume depends on them. The
 * template of a StatefulSet is one of them: its pods are recreated only when the plan decides so.
 */
public final class ObjectKeeper {
    private final KubernetesClient client;
    private final Applier applier;
    private final AccessKeeper access;
    private final ClaimOwners claims;
    private final Patches patches;
    private final BackupKeeper backups;

    /** Creates a keeper that draws tokens from {@code random}. */
    public ObjectKeeper(KubernetesClient client, SecureRandom random) {
        this.client = client;
        this.applier = new Applier(client);
        this.access = new AccessKeeper(client, random);
        this.claims = new ClaimOwners(client);
        this.patches = new Patches(client);
        this.backups = new BackupKeeper(client);
    }

    /** The keeper of the objects for backups, whose failures do not stop a pass. */
    public BackupKeeper backups() {
        return backups;
    }

    /** With the retention Retain, makes sure that no claim is deleted with the cluster. */
    public void retainClaims(DesiredObjects desired, ObservedObjects objects) {
        claims.remove(desired, objects);
    }

    /**
     * Writes the Synod namespace for agents, and returns it. Call this before the bootstrap record is
     * written, after which the cluster no longer counts as new.
     *
     * @param reported the namespace in the status; null if there is none
     */
    public String keepAgentNamespace(DesiredObjects desired, ObservedObjects objects,
            @Nullable String reported) {
        ConfigMap stored = client.configMaps().inNamespace(desired.names().namespace())
                .withName(desired.names().synodNamespace()).get();
        boolean isCreated = objects.bootstrap() != null || objects.voters() != null;
        StatefulSet voters = objects.voters();
        boolean wasUnset =
                voters != null
                        && "true".equals(voters.getMetadata().getAnnotations().get(AgentNamespace.UNSET));
        ConfigMap wanted = AgentNamespace.configMap(desired, isCreated, stored, wasUnset ? null : reported);
        if (stored == null) {
            client.resource(wanted).create();
        } else {
            Ownership.check(desired, stored);
            if (!wanted.equals(stored)) {
                client.resource(wanted).update();
            }
        }
        boolean isUnset = wanted.getData().isEmpty();
        if (voters != null && isUnset != wasUnset) {
            patches.annotation(voters, AgentNamespace.UNSET, String.valueOf(isUnset));
        }
        return AgentNamespace.of(wanted);
    }

    /** Writes the objects that differ from the desired ones. */
    public void keep(DesiredObjects desired, ObservedObjects objects) {
        String namespace = desired.names().namespace();
        new Orphans(client).adoptAll(desired, objects.bootstrap());
        HasMetadata peers = desired.peers();
        keep(desired, client.services().inNamespace(namespace).withName(peers.getMetadata().getName()),
                peers);
        HasMetadata policy = desired.networkPolicy();
        keep(desired, client.network().v1().networkPolicies().inNamespace(namespace)
                .withName(policy.getMetadata().getName()), policy);
        budget(desired, objects);
        access.keep(desired, objects);
        claims.add(desired, objects);
        patches.endFailedAttempts(objects.recoveryPods());
        for (PodSet set : PodSet.values()) {
            StatefulSet live = objects.set(set);
            if (live != null && live.getMetadata().getDeletionTimestamp() == null) {
                Integer replicas = live.getSpec().getReplicas();
                applier.apply(live, Steps.withTemplate(desired, set, live, replicas == null ? 1 : replicas),
                        true);
            }
        }
        // After the templates, with which the API server has validated the labels and annotations.
        for (Pod pod : objects.pods()) {
            Slot slot = desired.names().slotOfPod(pod.getMetadata().getName());
            if (slot != null && pod.getMetadata().getDeletionTimestamp() == null) {
                PodMetadata.patch(desired, slot.set(), pod)
                        .or(() -> Spreading.patch(desired, slot.set(), pod))
                        .or(() -> PodRevision.patch(objects.set(slot.set()), pod))
                        .ifPresent(patch -> patches.metadata(pod, patch));
            }
        }
    }

    private <T extends HasMetadata> void keep(DesiredObjects desired, Resource<T> place, HasMetadata wanted) {
        T live = place.get();
        if (live != null) {
            Ownership.check(desired, live);
            if (!live.hasOwnerReferenceFor(desired.owner().getUid())
                    && !(live instanceof PodDisruptionBudget)) {
                // The operator may lack the permission to adopt it, which must not prevent other changes.
                wanted.getMetadata().setOwnerReferences(List.of());
            }
        }
        applier.apply(live, wanted, false);
    }

    /** Counts the existing voters too: a cluster of three keeps its budget until two of them have left. */
    private void budget(DesiredObjects desired, ObservedObjects objects) {
        Resource<PodDisruptionBudget> place = client.policy().v1().podDisruptionBudget()
                .inNamespace(desired.names().namespace()).withName(desired.names().cluster());
        Optional<PodDisruptionBudget> wanted = desired.disruptionBudget(pods(desired, objects));
        if (wanted.isPresent()) {
            keep(desired, place, wanted.get());
            return;
        }
        PodDisruptionBudget live = place.get();
        if (live != null && live.getMetadata().getDeletionTimestamp() == null) {
            Ownership.check(desired, live);
            place.delete();
        }
    }

    private static int pods(DesiredObjects desired, ObservedObjects objects) {
        StatefulSet voters = objects.voters();
        Integer asked = voters == null ? null : voters.getSpec().getReplicas();
        int there = (int) objects.pods().stream()
                .map(pod -> desired.names().slotOfPod(pod.getMetadata().getName()))
                .filter(slot -> slot != null && slot.set() == PodSet.VOTERS).count();
        return Math.max(asked == null ? 0 : asked, there);
    }
}
