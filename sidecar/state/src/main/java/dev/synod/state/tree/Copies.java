package dev.synod.state.tree;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects that were copied from pages and are still in use. An answer waits until its client reads
 * it, and a thousand clients may ask for one large node. They must share one copy.
 *
 * <p>It keeps no copy alive. The garbage collector decides whether a copy is found, but that changes no
 * result, because the caller then makes an equal one.
 */
final class Copies<T> {
    private static final class Copy<T> extends WeakReference<T> {
        final Key key;

        Copy(Key key, T value, ReferenceQueue<T> collected) {
            super(value, collected);
            this.key = key;
        }
    }

    private final TreeMap<Key, Copy<T>> byKey = new TreeMap<>();
    private final ReferenceQueue<T> collected = new ReferenceQueue<>();

    @Nullable
    T find(Key key) {
        Copy<T> copy = byKey.get(key);
        return copy == null ? null : copy.get();
    }

    /** The copy that is in use, or else a new one. */
    T share(Key key, Supplier<T> copier) {
        T found = find(key);
        return found == null ? put(key, copier.get()) : found;
    }

    T put(Key key, T value) {
        while (collected.poll() instanceof Copy<?> gone) {
            byKey.remove(gone.key, gone);
        }
        byKey.put(key, new Copy<>(key, value, collected));
        return value;
    }

    /** Must be called when the original changes. */
    void forget(Key key) {
        byKey.remove(key);
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }
}
