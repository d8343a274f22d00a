package dev.synod.operator.api;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Bounds the heap that the lists of all running passes of one namespace need together. A team decides both
 * the number of its clusters and the size of their pods. Thread-safe.
 */
public final class ListBudget {
    /** The pass that runs on this thread. Many of its parts read lists. */
    private static final ScopedValue<Use> PASS = ScopedValue.newInstance();

    private final long bytesMax;
    private final Map<String, Long> usedByNamespace = new HashMap<>();

    /** @param bytesMax for each namespace */
    public ListBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Runs a pass. The objects that it lists count until it has ended. */
    public <T> T during(String namespace, Supplier<T> pass) {
        Use use = new Use(namespace);
        try {
            return ScopedValue.where(PASS, use).call(pass::get);
        } finally {
            use.add(-use.bytes);
        }
    }

    /** Counts an object for the pass on this thread, if there is one. Returns false if it does not fit. */
    static boolean take(long bytes) {
        return !PASS.isBound() || PASS.get().add(bytes);
    }

    private synchronized boolean change(String namespace, long bytes) {
        long used = usedByNamespace.getOrDefault(namespace, 0L) + bytes;
        if (used > bytesMax) {
            return false;
        }
        usedByNamespace.put(namespace, used);
        usedByNamespace.remove(namespace, 0L);
        return true;
    }

    private final class Use {
        private final String namespace;
        private long bytes;

        Use(String namespace) {
            this.namespace = namespace;
        }

        boolean add(long more) {
            boolean fits = change(namespace, more);
            bytes += fits ? more : 0;
            return fits;
        }
    }
}
