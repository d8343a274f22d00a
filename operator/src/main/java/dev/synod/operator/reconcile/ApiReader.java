package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Labels;
import dev.synod.operator.api.Selection;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.RecoveryPod;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the objects on which steps depend from the API server itself, and never from a cache. A request
 * without a version returns the newest content, and so includes every deletion that an earlier pass or
 * another operator requested (opensearch-k8s-operator#1471).
 */
final class ApiReader {
    private final KubernetesClient client;
    private final InstantSource clock;
    private final EventReader events;
    private final PriorityCheck priority;
    private final LostNodes lostNodes;

    ApiReader(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
        this.events = new EventReader(client);
        this.priority = new PriorityCheck(client);
        this.lostNodes = new LostNodes(client);
    }

    LostNodes lostNodes() {
        return lostNodes;
    }

    PriorityCheck priority() {
        return priority;
    }

    ObservedObjects read(Names names) {
        String namespace = names.namespace();
        Instant at = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        ConfigMap bootstrap = client.configMaps().inNamespace(namespace).withName(names.bootstrap()).get();
        ObservedObjects seen = new ObservedObjects(bootstrap, set(names, PodSet.VOTERS),
                set(names, PodSet.OBSERVERS),
                pods(names),
                claims(names),
                client.batch().v1().jobs().inNamespace(namespace).withName(names.recovery()).get(),
                // One more list, but only during a recovery or a restore.
                bootstrap == null || !BootstrapRecord.notesRecovery(bootstrap)
                        ? List.of()
                        : labelled(Pod.class, RecoveryPod.LABEL, names).items(),
                at);
        return seen.unexplained(names).map(uid -> seen.with(events.about(namespace, uid, at))).orElse(seen)
                .withLost(lostNodes.of(names, seen));
    }

    /** Whether the namespace is being deleted. A dry run shows that without a right to read namespaces. */
    boolean isNamespaceTerminating(Names names) {
        try {
            client.resource(new ConfigMapBuilder().withNewMetadata().withNamespace(names.namespace())
                    .withName(names.dryRun()).endMetadata().build()).dryRun().create();
            return false;
        } catch (KubernetesClientException e) {
            return ExpectedFailures.isNamespaceTerminating(e);
        }
    }

    /** The StatefulSet of a set of pods; null if there is none. */
    @Nullable
    StatefulSet set(Names names, PodSet set) {
        return client.apps().statefulSets().inNamespace(names.namespace()).withName(names.set(set)).get();
    }

    /** The ConfigMap with the access rules; null if there is none. */
    @Nullable
    ConfigMap rules(Names names) {
        return client.configMaps().inNamespace(names.namespace()).withName(names.access()).get();
    }

    /** The Secret of the members, with their list of teams; null if there is none. */
    @Nullable
    Secret secretOfMembers(Names names) {
        return client.secrets().inNamespace(names.namespace()).withName(names.memberTls()).get();
    }

    /** The pods of the members, and others with the cluster's label that can be read. */
    List<Pod> pods(Names names) {
        return labelled(Pod.class, Labels.CLUSTER, names).items(names::isPod);
    }

    /** The claims of the members, and others with the cluster's label that can be read. */
    List<PersistentVolumeClaim> claims(Names names) {
        return labelled(PersistentVolumeClaim.class, Labels.CLUSTER, names)
                .items(it -> names.slotOfClaim(it) != null);
    }

    private <T extends HasMetadata> Selection<T> labelled(Class<T> type, String label, Names names) {
        return Selection.labelled(client, type, names.namespace(), Map.of(label, names.cluster()));
    }

    /** The cluster's object; null if there is none. */
    @Nullable
    CoordinationCluster cluster(Names names) {
        return client.resources(CoordinationCluster.class).inNamespace(names.namespace())
                .withName(names.cluster()).get();
    }
}
