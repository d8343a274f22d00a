package dev.synod.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.AnyNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.fabric8.kubernetes.client.informers.cache.ReducedStateItemStore;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Watches the pods with some labels, in one namespace or in all. Thread-safe.
 *
 * @param <T> what it remembers of a pod
 */
public final class PodWatch<T> implements AutoCloseable {
    /** One page of whole pods is in memory at a time, and a tenant can make each as large as 1.5 MiB. */
    private static final long PAGE = 10;

    private final Map<String, T> pods = new ConcurrentHashMap<>();
    private final SharedIndexInformer<Pod> informer;
    private final Function<Pod, T> summary;

    private PodWatch(SharedIndexInformer<Pod> informer, Function<Pod, T> summary) {
        this.informer = informer;
        this.summary = summary;
    }

    /**
     * Starts the watches, and does not wait for them.
     *
     * @param namespaces empty for all
     */
    public static <T> List<PodWatch<T>> start(KubernetesClient client, Set<String> namespaces,
            String selector,
            Function<Pod, T> summary) {
        Stream<AnyNamespaceOperation<Pod, PodList, PodResource>> scopes = namespaces.isEmpty()
                ? Stream.of(client.pods().inAnyNamespace())
                : namespaces.stream().map(client.pods()::inNamespace);
        return scopes.map(scope -> scope.withLabelSelector(selector).withLimit(PAGE).runnableInformer(0))
                .map(informer -> new PodWatch<>(informer, summary).start(client)).toList();
    }

    private PodWatch<T> start(KubernetesClient client) {
        informer.removeNamespaceIndex()
                .itemStore(new ReducedStateItemStore<>(ReducedStateItemStore.NAME_KEY_STATE, Pod.class,
                        client.getKubernetesSerialization()))
                .exceptionHandler((started, failure) -> true) // the library logs it, and tries again
                .addEventHandler(new Changes()).start();
        return this;
    }

    /** None while the first list is being read, because a missing pod could lead to a wrong decision. */
    public Collection<T> all() {
        return informer.hasSynced() ? pods.values() : List.of();
    }

    @Override
    public void close() {
        informer.stop();
    }

    private final class Changes implements ResourceEventHandler<Pod> {
        @Override
        public void onAdd(Pod pod) {
            pods.put(Cache.metaNamespaceKeyFunc(pod), summary.apply(pod));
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
