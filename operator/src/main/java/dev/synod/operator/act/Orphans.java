package dev.synod.operator.act;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Labels;
import dev.synod.crd.Tls;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives objects their owner back, after a restore of the namespace or a deletion with
 * {@code --cascade=orphan}. Otherwise the keys outlive the cluster, and its bootstrap record keeps the next
 * cluster of that name from being created or restored.
 */
final class Orphans {
    private static final Logger LOG = LoggerFactory.getLogger(Orphans.class);

    private final KubernetesClient client;

    Orphans(KubernetesClient client) {
        this.client = client;
    }

    /**
     * Adopts the objects that do not get their owner by being applied. The bootstrap record comes last, so a
     * record with an owner shows without a request that nothing is left to do. The Secrets of single teams
     * are adopted in their own turns.
     */
    void adoptAll(DesiredObjects desired, @Nullable ConfigMap record) {
        if (record != null && !isOrphan(record)) {
            return;
        }
        Names names = desired.names();
        for (Resource<? extends HasMetadata> place : places(desired)) {
            HasMetadata stored = place.get();
            if (stored != null && isOrphan(stored)
                    && names.cluster().equals(stored.getMetadata().getLabels().get(Labels.CLUSTER))
                    && !adopt(stored, CoordinationCluster.class, desired.owner())) {
                return;
            }
        }
    }

    private List<Resource<? extends HasMetadata>> places(DesiredObjects desired) {
        Names names = desired.names();
        String namespace = names.namespace();
        List<String> secrets = new ArrayList<>(List.of(names.token(), names.containerTokens()));
        if (desired.spec().tls().provider() != Tls.Provider.Secret) {
            secrets.addAll(
                    List.of(names.authority(), names.memberTls(), names.operatorTls(), names.client()));
        }
        List<Resource<? extends HasMetadata>> places = new ArrayList<>();
        secrets.forEach(name -> places.add(client.secrets().inNamespace(namespace).withName(name)));
        places.add(client.resource(desired.peers()));
        places.add(client.resource(desired.networkPolicy()));
        Stream.of(names.access(), names.bootstrap())
                .forEach(name -> places.add(client.configMaps().inNamespace(namespace).withName(name)));
        return places;
    }

    /** An object that a user provides is never adopted, because it would be deleted with its owner. */
    static boolean isOrphan(HasMetadata object) {
        ObjectMeta meta = object.getMetadata();
        return meta.getOwnerReferences().isEmpty() && !object.isMarkedForDeletion()
                && "synod-operator".equals(meta.getLabels().get("app.kubernetes.io/managed-by"));
    }

    /** Sets the owner of exactly this version of an object; false if that is not possible now. */
    boolean adopt(HasMetadata orphan, Class<? extends HasMetadata> kind, OwnerReference owner) {
        ObjectMeta meta = orphan.getMetadata();
        // Read after the object: a deletion with --cascade=orphan may have just released it.
        HasMetadata current =
                client.resources(kind).inNamespace(meta.getNamespace()).withName(owner.getName()).get();
        if (current == null || current.isMarkedForDeletion()
                || !owner.getUid().equals(current.getMetadata().getUid())) {
            return false;
        }
        try {
            // The operator may update these two kinds, and patch the others.
            if (orphan instanceof Secret || orphan instanceof ConfigMap) {
                orphan.setMetadata(new ObjectMetaBuilder(meta).withOwnerReferences(owner).build());
                meta = client.resource(orphan).update().getMetadata();
            } else {
                new Patches(client).owners(orphan, List.of(owner));
            }
            LOG.info("{}/{}: {} {} is adopted", meta.getNamespace(), owner.getName(), orphan.getKind(),
                    meta.getName());
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            // OpenShift requires the permission to delete the object, which a custom role may lack.
            LOG.debug("{} {} is used without an owner", orphan.getKind(), meta.getName(), e);
            return false;
        } finally {
            orphan.setMetadata(meta); // as it is stored, because the caller may update the object next
        }
    }
}
