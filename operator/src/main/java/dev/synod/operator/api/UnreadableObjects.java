package dev.synod.operator.api;

import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the watched objects that cannot be read, in the log and in a metric, and lists them for events.
 * Tenants decide how many there are, so only the first ones of each namespace are named. Thread-safe.
 */
public final class UnreadableObjects {
    /** The reason in conditions and events. */
    public static final String REASON = "Unreadable";
    static final int NAMED_IN_A_NAMESPACE_MAX = 10;
    static final int NAMED_MAX = 200;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadableObjects.class);

    private final MeterRegistry registry;
    private final Map<Place, Entry> named = new HashMap<>();

    private record Place(String cache, Key key) {}

    private record Entry(Unreadable object, Meter series) {}

    /**
     * An object that cannot be read.
     *
     * @param reference has only the fields that identify it
     * @param message what is wrong, and what to do
     */
    public record Unreadable(HasMetadata reference, String message) {}

    UnreadableObjects(MeterRegistry registry) {
        this.registry = registry;
    }

    /** The sentence for the owner of an object with this problem. */
    public static String message(String kind, String problem) {
        return "the operator cannot read this %s: %s. Correct this value".formatted(kind, problem);
    }

    synchronized void add(String cache, Class<? extends HasMetadata> type, Received<?> object,
            String problem) {
        Key key = object.key();
        Place place = new Place(cache, key);
        Entry before = named.get(place);
        if (before == null && !hasRoomFor(key.namespace())) {
            LOG.debug("{}: {}", key, message(object.kind(), problem));
            return;
        }
        Unreadable now = new Unreadable(new GenericKubernetesResourceBuilder()
                .withApiVersion(HasMetadata.getApiVersion(type)).withKind(object.kind()).withNewMetadata()
                .withNamespace(key.namespace()).withName(key.name()).withUid(object.uid()).endMetadata()
                .build(), message(object.kind(), problem));
        if (before == null || !before.object().equals(now)) {
            LOG.warn("{}: {}", key, now.message());
        }
        named.put(place, new Entry(now, before == null ? series(place) : before.series()));
    }

    private Meter series(Place place) {
        return Gauge.builder("synod.operator.unreadable", () -> 1).tags("cache", place.cache(),
                "object.namespace", place.key().namespace(), "object.name", place.key().name())
                .description("1 for a watched object that the operator cannot read").register(registry);
    }

    private boolean hasRoomFor(String namespace) {
        return named.size() < NAMED_MAX && named.keySet().stream()
                .filter(it -> it.key().namespace().equals(namespace)).count() < NAMED_IN_A_NAMESPACE_MAX;
    }

    /** Forgets an object that is readable again, or deleted. */
    synchronized void remove(String cache, Key key) {
        Entry before = named.remove(new Place(cache, key));
        if (before != null) {
            registry.remove(before.series());
        }
    }

    synchronized Set<Key> keys(String cache) {
        return named.keySet().stream().filter(it -> it.cache().equals(cache)).map(Place::key)
                .collect(Collectors.toSet());
    }

    /** The named objects, in any order. */
    public synchronized List<Unreadable> all() {
        return named.values().stream().map(Entry::object).toList();
    }
}
