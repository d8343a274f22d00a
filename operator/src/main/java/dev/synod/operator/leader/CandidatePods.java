package dev.synod.operator.leader;

import dev.synod.spec.inject.LeaderInjection;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.fabric8.kubernetes.client.informers.cache.ReducedStateItemStore;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Watches the pods that are candidates, in one namespace or in all. Thread-safe. */
final class CandidatePods implements AutoCloseable {
    /** One page of whole pods is in memory at a time, and a tenant can make each as large as 1.5 MiB. */
    private static final long PAGE = 10;

    private final Map<String, CandidatePod> pods = new ConcurrentHashMap<>();
    private final SharedIndexInformer<Pod> informer;

    private CandidatePods(SharedIndexInformer<Pod> informer) {
        this.informer = informer;
    }

    /**
     * Starts the watches, and does not wait for them.
     *
     * @param namespaces empty for all
     */
    static List<CandidatePods> watch(KubernetesClient client, Set<String> namespaces) {
        return namespaces.isEmpty()
                ? List.of(start(client, client.pods().inAnyNamespace().withLabel(LeaderInjection.CANDIDATE)
                        .withLimit(PAGE).runnableInformer(0)))
                : namespaces.stream().map(namespace -> start(client, client.pods().inNamespace(namespace)
                        .withLabel(LeaderInjection.CANDIDATE).withLimit(PAGE).runnableInformer(0))).toList();
    }

    private static CandidatePods start(KubernetesClient client, SharedIndexInformer<Pod> informer) {
        CandidatePods candidates = new CandidatePods(informer);
        informer.removeNamespaceIndex()
                .itemStore(new ReducedStateItemStore<>(ReducedStateItemStore.NAME_KEY_STATE, Pod.class,
                        client.getKubernetesSerialization()))
                .exceptionHandler((started, failure) -> true) // the library logs it, and tries again
                .addEventHandler(candidates.new Changes()).start();
        return candidates;
    }

    /** None while the first list is being read, because a missing pod may have the label. */
    Collection<CandidatePod> all() {
        return informer.hasSynced() ? pods.values() : List.of();
    }

    @Override
    public void close() {
        informer.stop();
    }

    private final class Changes implements ResourceEventHandler<Pod> {
        @Override
        public void onAdd(Pod pod) {
            pods.put(Cache.metaNamespaceKeyFunc(pod), CandidatePod.of(pod));
        }

        @Override
        public void onUpdate(Pod previous, Pod pod) {
            onAdd(pod);
        }

        @Override
        public void onDelete(Pod pod, boolean missedItsEnd) {
            pods.remove(Cache.metaNamespaceKeyFunc(pod));
        }
    }
}
