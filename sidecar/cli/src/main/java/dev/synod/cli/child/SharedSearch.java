package dev.synod.cli.child;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A slow search whose result serves all threads that waited for it. A replica of a group may have to kill
 * hundreds of commands at once, and a search of all processes for each would outlast the guarantee.
 */
final class SharedSearch<T> {
    private final Supplier<T> search;
    /** Fair, so that all waiting threads take a result before the next search begins. */
    private final ReentrantLock turn = new ReentrantLock(true);
    private volatile long begun;
    private @Nullable T last;

    SharedSearch(Supplier<T> search) {
        this.search = search;
    }

    /** The result of a search that began after this call. */
    T result() {
        long before = begun;
        turn.lock();
        try {
            if (last == null || begun == before) {
                last = null;
                begun = Math.incrementExact(begun);
                last = search.get();
            }
            return last;
        } finally {
            turn.unlock();
        }
    }
}
