package dev.synod.client;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * The values of a cache at one revision, sorted by key. It never changes. A change copies one chunk and the
 * list of chunks, and shares the rest.
 */
final class Snapshot extends AbstractMap<String, KeyValue> {
    /** The size of a new chunk. A chunk is split when it has twice as many values. */
    private static final int CHUNK_VALUES = 128;

    /** No chunk is empty. */
    private final List<List<KeyValue>> chunks;
    private final int size;
    private final int boundKeys;

    /** The place that a key has or would get. */
    private record Place(int chunk, int index, @Nullable KeyValue found) {}

    private Snapshot(List<List<KeyValue>> chunks, int size, int boundKeys) {
        this.chunks = chunks;
        this.size = size;
        this.boundKeys = boundKeys;
    }

    static Snapshot of(List<KeyValue> sorted) {
        return new Snapshot(sorted.stream().gather(Gatherers.windowFixed(CHUNK_VALUES)).toList(),
                sorted.size(), sorted.stream().mapToInt(Snapshot::bound).sum());
    }

    /** Returns the snapshot after these changes. */
    Snapshot after(List<ValueChange> changes) {
        List<List<KeyValue>> next = new ArrayList<>(chunks);
        int nextSize = size;
        int nextBound = boundKeys;
        for (ValueChange change : changes) {
            Place place = find(next, change.key());
            if (next.isEmpty()) {
                next.add(List.of());
            }
            List<KeyValue> chunk = new ArrayList<>(next.get(place.chunk));
            nextSize -= chunk.size();
            if (place.found != null) {
                nextBound -= bound(chunk.remove(place.index));
            }
            if (change.now().isPresent()) {
                chunk.add(place.index, change.now().get());
                nextBound += bound(change.now().get());
            }
            nextSize += chunk.size();
            if (chunk.isEmpty()) {
                next.remove(place.chunk);
            } else if (chunk.size() < 2 * CHUNK_VALUES) {
                next.set(place.chunk, chunk);
            } else {
                next.set(place.chunk, List.copyOf(chunk.subList(0, CHUNK_VALUES)));
                next.add(place.chunk + 1, List.copyOf(chunk.subList(CHUNK_VALUES, chunk.size())));
            }
        }
        return new Snapshot(next, nextSize, nextBound);
    }

    int boundKeys() {
        return boundKeys;
    }

    @Override
    public @Nullable KeyValue get(@Nullable Object key) {
        return key instanceof String text ? find(chunks, text).found : null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Entry<String, KeyValue>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, KeyValue>> iterator() {
                return chunks.stream().flatMap(List::stream).map(each -> Map.entry(each.key(), each))
                        .iterator();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    private static int bound(KeyValue value) {
        return value.boundSessionId() == 0 ? 0 : 1;
    }

    private static Place find(List<List<KeyValue>> chunks, String key) {
        int at = Math.max(0, countWhile(chunks, chunk -> chunk.getFirst().key().compareTo(key) <= 0) - 1);
        List<KeyValue> chunk = chunks.isEmpty() ? List.of() : chunks.get(at);
        int index = countWhile(chunk, each -> each.key().compareTo(key) < 0);
        boolean exists = index < chunk.size() && chunk.get(index).key().equals(key);
        return new Place(at, index, exists ? chunk.get(index) : null);
    }

    /** A binary search for the number of items at the start for which a condition is true. */
    private static <T> int countWhile(List<T> items, Predicate<T> condition) {
        int low = 0;
        for (int high = items.size(); low < high;) {
            int middle = (low + high) >>> 1;
            if (condition.test(items.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
