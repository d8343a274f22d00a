package dev.synod.client;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A set of locks that this client holds. It counts as lost as soon as one of them is lost. The others keep
 * rivals out until it is closed.
 *
 * <p>All methods may be called on any thread.
 */
public final class LockSet implements AutoCloseable {
    private final List<LockHandle> handles;
    /** Has the listeners of the whole set, and gets the losses of the other locks. */
    private final LockHandle first;

    LockSet(List<LockHandle> handles) {
        this.handles = List.copyOf(handles);
        LockHandle signalled = handles.get(0);
        first = signalled;
        handles.stream().skip(1).forEach(handle -> handle.onLost(loss -> signalled.signal(
                new Loss(loss.kind(), "%s (the lock %s)".formatted(loss.text(), handle.name())))));
        Futures.whenDone(signalled.work().signalled,
                (nothing, never) -> this.handles.forEach(handle -> handle.work().signal()));
    }

    /** The namespace of its client. */
    String namespace() {
        return first.work().namespace();
    }

    /** See {@link LockHandle#acquiredHere}. */
    LockSet acquiredHere() {
        handles.forEach(LockHandle::acquiredHere);
        return this;
    }

    /** Returns the names of the locks, sorted. */
    public List<String> names() {
        return handles.stream().map(LockHandle::name).toList();
    }

    /**
     * Returns the fencing token of one lock. Send it to the resource that this lock protects.
     *
     * @throws IllegalArgumentException if the set has no such lock
     */
    public FencingToken fencingToken(String name) {
        return handles.stream().filter(handle -> handle.name().equals(name)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the set has no lock %s; it has %s".formatted(name, names())))
                .fencingToken();
    }

    /** Returns whether all locks are held and guaranteed; see {@link LockHandle#isHeld}. */
    public boolean isHeld() {
        return handles.stream().allMatch(LockHandle::isHeld);
    }

    /** Throws a {@link LockLostException} unless {@link #isHeld} is true. */
    public void ensureHeld() {
        for (int i = handles.size() - 1; i >= 0; i--) { // the first one also reports the losses of the others
            handles.get(i).ensureHeld();
        }
    }

    /** Returns how long all locks are still guaranteed; zero if one is not. */
    public Duration guaranteedFor() {
        return handles.stream().map(LockHandle::guaranteedFor).min(Comparator.naturalOrder()).orElseThrow();
    }

    /** Calls {@code listener} once if any lock is lost, as {@link LockHandle#onLost} does. */
    public LockSet onLost(Consumer<Loss> listener) {
        first.onLost(listener);
        return this;
    }

    @Override
    public String toString() {
        return handles.toString();
    }

    /** Releases all locks, as {@link LockHandle#close} does. */
    @Override
    public void close() {
        // After a signal, no lock is released before the listeners of the first handle have returned.
        CompletableFuture<Void> signalled = first.closing().exceptionally(clientClosed -> null);
        CompletableFuture<Void> ready =
                first.releasesAfterListeners() ? signalled : CompletableFuture.completedFuture(null);
        first.awaitRelease(ready.thenCompose(nothing -> CompletableFuture
                .allOf(handles.stream().map(LockHandle::closing).toArray(CompletableFuture<?>[]::new))));
    }

    <R, X extends Exception> R run(NamedLocks.Task<R, X> task) throws X, InterruptedException {
        return LockedCall.run(first, handle -> {
            handles.stream().skip(1).forEach(LockHandle::asBlock);
            ensureHeld();
            R result = task.run(this);
            ensureHeld(); // the loss of another lock reaches the first one a moment later
            return result;
        });
    }
}
