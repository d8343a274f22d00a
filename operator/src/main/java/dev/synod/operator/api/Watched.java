package dev.synod.operator.api;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cache of objects that follows the API server. It keeps a summary of each object, within a share of the
 * heap ({@link Holdings}). It skips an object that cannot be read, and has it named
 * ({@link UnreadableObjects}). Thread-safe.
 *
 * @param <T> what it remembers of an object
 */
public final class Watched<T extends Summary> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watched.class);

    private final Scope scope;
    private final String name;
    private final Holdings<T> holdings;
    private final List<? extends Follower<?>> followers;
    private final List<Listener<T>> listeners = new CopyOnWriteArrayList<>();

    /** Is notified of changes, on the thread of a watch. It must not block. */
    @FunctionalInterface
    public interface Listener<T> {
        /**
         * Called after a summary has changed.
         *
         * @param before null for a new object
         * @param after null for one that is deleted, or that no longer fits
         */
        void changed(Key key, @Nullable T before, @Nullable T after);
    }

    /**
     * What all caches of a process share.
     *
     * @param namespaces that are watched; empty for all
     * @param bytesMax the limit of each cache
     */
    public record Scope(KubernetesClient client, Set<String> namespaces, long bytesMax,
            MeterRegistry registry, UnreadableObjects unreadable) {
        /** Each of the five caches gets a tenth of the heap, which leaves the rest to passes and reviews. */
        public Scope(KubernetesClient client, Set<String> namespaces, MeterRegistry registry) {
            this(client, namespaces, Runtime.getRuntime().maxMemory() / 10, registry);
        }

        Scope(KubernetesClient client, Set<String> namespaces, long bytesMax, MeterRegistry registry) {
            this(client, namespaces, bytesMax, registry, new UnreadableObjects(registry));
        }

        /** One follower for each watched namespace, or one for all. */
        <R extends HasMetadata> List<Follower<R>> followers(Class<R> type, String labels,
                Follower.Target<R> target) {
            KubernetesClient once = ApiClients.withoutRetries(client);
            return (namespaces.isEmpty() ? Set.of("") : namespaces).stream()
                    .map(namespace -> new Selection<>(once, type, namespace, labels, ""))
                    .map(selection -> new Follower<>(selection, target, System::nanoTime)).toList();
        }

        /** Whether the operator watches this namespace. */
        public boolean covers(String namespace) {
            return namespaces.isEmpty() || namespaces.contains(namespace);
        }
    }

    /**
     * Creates a cache, which is empty until {@link #start}.
     *
     * @param name what it contains, for metrics and the log
     * @param labels a selector; empty for all objects
     */
    public <R extends HasMetadata> Watched(Scope scope, String name, Class<R> type, String labels,
            Function<R, T> summary) {
        this.scope = scope;
        this.name = name;
        this.holdings = new Holdings<>(scope.bytesMax());
        this.followers = scope.followers(type, labels, new Store<>(type, summary));
    }

    /** Adds a listener, which gets only later changes. */
    public void onChange(Listener<T> listener) {
        listeners.add(listener);
    }

    /** Starts the watches, and does not wait for them. */
    public void start() {
        MeterRegistry registry = scope.registry();
        Gauge.builder("synod.operator.cache.bytes", holdings::bytes).tag("cache", name)
                .description("memory of the watched objects").register(registry);
        Gauge.builder("synod.operator.cache.limit.bytes", scope::bytesMax).tag("cache", name)
                .description("limit of the memory of the watched objects").register(registry);
        Gauge.builder("synod.operator.cache.full", () -> hasLeftOut() ? 1 : 0).tag("cache", name)
                .description("1 if watched objects are left out for lack of memory").register(registry);
        Gauge.builder("synod.operator.cache.stale", () -> problem().isEmpty() ? 0 : 1).tag("cache", name)
                .description("1 if the cache does not receive the changes of its objects").register(registry);
        followers.forEach(Follower::start);
    }

    /** The summary of an object; null if the cache has none. */
    public @Nullable T get(Key key) {
        return holdings.all().get(key);
    }

    /** All summaries, as a view. It is incomplete during the first list. */
    public Map<Key, T> all() {
        return holdings.all();
    }

    /** All summaries, but none during the first list, when a missing one could lead to a wrong decision. */
    public Collection<T> listed() {
        return followers.stream().allMatch(it -> it.hasListed() || it.problem().isEmpty())
                ? holdings.all().values()
                : List.of();
    }

    /** Whether the objects of a namespace are as on the API server, or were so a moment ago. */
    public boolean isCurrent(String namespace) {
        return followers.stream().anyMatch(it -> it.covers(namespace) && it.isCurrent());
    }

    /** Whether an object of this namespace that the cache lacks does not exist. */
    public boolean isComplete(String namespace) {
        return isCurrent(namespace) && !hasLeftOut() && scope.unreadable().keys(name).stream()
                .noneMatch(key -> key.namespace().equals(namespace) && get(key) == null);
    }

    /** What the cache waits for; empty if it is current, as far as the operator has the permission. */
    public String problem() {
        return followers.stream().map(Follower::problem).filter(it -> !it.isEmpty()).findFirst().orElse("");
    }

    private boolean hasLeftOut() {
        return followers.stream().anyMatch(Follower::hasLeftOut);
    }

    @Override
    public void close() {
        followers.forEach(Follower::close);
    }

    private final class Store<R extends HasMetadata> implements Follower.Target<R> {
        private final Class<R> type;
        private final Function<R, T> summary;

        Store(Class<R> type, Function<R, T> summary) {
            this.type = type;
            this.summary = summary;
        }

        @Override
        public void put(Received<R> received) {
            String problem = received.problem();
            T after = null;
            try {
                after = received.object() == null ? null : summary.apply(received.object());
            } catch (RuntimeException e) { // a bug that one object meets must not stop the whole list
                problem = "it causes an error in the operator, which you should report: " + e;
            }
            if (problem.isEmpty()) {
                scope.unreadable().remove(name, received.key());
            } else {
                scope.unreadable().add(name, type, received, problem);
            }
            if (after == null) {
                drop(received.key());
            } else {
                keep(received.key(), after);
            }
        }

        private void keep(Key key, T after) {
            T before = get(key);
            if (after.equals(before)) {
                return;
            }
            boolean wasFull = hasLeftOut();
            Map<Key, T> replaced = new HashMap<>();
            boolean fits = holdings.put(key, after, replaced);
            replaced.forEach((other, was) -> listeners.forEach(it -> it.changed(other, was, null)));
            if (!wasFull && hasLeftOut()) {
                LOG.warn("""
                        the operator cannot hold all {} in {} KiB, of which one namespace may use half. It \
                        keeps those that are in use, and ignores others: delete some, or raise \
                        resources.limits.memory in its chart. The last one was {}""", name,
                        scope.bytesMax() >> 10, key);
            }
            if (fits || before != null) {
                listeners.forEach(it -> it.changed(key, before, fits ? after : null));
            }
        }

        @Override
        public void remove(Key key) {
            scope.unreadable().remove(name, key);
            drop(key);
        }

        private void drop(Key key) {
            T before = get(key);
            if (before != null) {
                holdings.remove(key);
                listeners.forEach(it -> it.changed(key, before, null));
            }
        }

        @Override
        public Set<Key> keys() {
            Set<Key> keys = new HashSet<>(holdings.all().keySet());
            keys.addAll(scope.unreadable().keys(name));
            return keys;
        }

        @Override
        public long leftOut() {
            return holdings.leftOut();
        }
    }
}
