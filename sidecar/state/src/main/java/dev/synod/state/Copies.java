package dev.synod.state;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects that were copied from pages and are still in use. An answer waits until its client reads
 * it, and a thousand clients may ask for one large value. They must share one copy.
 *
 * <p>It keeps no copy alive. The garbage collector decides whether a copy is found, but that changes no
 * result, because the caller then makes an equal one.
 */
public final class Copies<K extends Comparable<K>, T> {
    private static final class Copy<K, T> extends WeakReference<T> {
        final K key;

        Copy(K key, T value, ReferenceQueue<T> collected) {
            super(value, collected);
            this.key = key;
        }
    }

    private final TreeMap<K, Copy<K, T>> byKey = new TreeMap<>();
    private final ReferenceQueue<T> collected = new ReferenceQueue<>();

    /** The copy that is in use; null if there is none. */
    public @Nullable T find(K key) {
        Copy<K, T> copy = byKey.get(key);
        return copy == null ? null : copy.get();
    }

    /** The copy that is in use, or else a new one. */
    public T share(K key, Supplier<T> copier) {
        T found = find(key);
        return found == null ? put(key, copier.get()) : found;
    }

    /** Notes a new copy, and returns it. */
    public T put(K key, T value) {
        while (collected.poll() instanceof Copy<?, ?> gone) {
            byKey.remove(gone.key, gone);
        }
        byKey.put(key, new Copy<>(key, value, collected));
        return value;
    }

    /** Must be called when the original changes. */
    public void forget(K key) {
        byKey.remove(key);
    }

    public boolean isEmpty() {
        return byKey.isEmpty();
    }
}
