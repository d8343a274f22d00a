package dev.synod.bench.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The connection of an application to one member. Thread-safe. */
public interface Client extends AutoCloseable {
    /** The key that a lock protects is this prefix and the name of the lock. */
    String PROTECTED = "protected-";

    /** The states of a session, from good to bad. */
    enum SessionHealth {
        STEADY,
        /** The client has warned its application, but still holds its locks. */
        DOUBTED,
        /** The application had to give up its locks. */
        LOST
    }

    /** Writes a value, which is created if it does not exist. */
    CompletableFuture<?> create(String key, byte[] value);

    /** Writes several values, with one call if that is faster. */
    default CompletableFuture<?> createAll(List<String> keys, byte[] value) {
        return CompletableFuture
                .allOf(keys.stream().map(key -> create(key, value)).toArray(CompletableFuture<?>[]::new));
    }

    /** Overwrites a value that exists. */
    CompletableFuture<?> write(String key, byte[] value);

    /** Reads a value. The answer includes all writes that were acknowledged before the call. */
    CompletableFuture<?> read(String key);

    /** Waits for a lock. Parallel calls must have different locks, and the same thread must release it. */
    Held lock(String name) throws Exception;

    /** Takes a lock, reads a value that it protects, overwrites that, and releases the lock. */
    default void changeUnderLock(String lock, byte[] value) throws Exception {
        Held held = lock(lock);
        read(PROTECTED + lock).join();
        write(PROTECTED + lock, value).join();
        held.release();
    }

    /** Waits for a lock and holds it until the client is closed. A loss counts for {@link #worstHealth}. */
    default void hold(String name) throws Exception {
        lock(name);
    }

    /** The worst state of its session so far. */
    default SessionHealth worstHealth() {
        throw new UnsupportedOperationException("this client has no session");
    }

    /** Enters an election and waits to lead it. */
    Held lead(String election) throws Exception;

    /** From now on, runs a task after each change of a value, on any thread. */
    void watch(String key, Runnable changed) throws Exception;

    /** A lock or a leadership. */
    interface Held {
        void release() throws Exception;
    }

    @Override
    void close();
}
