package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the values below a prefix, which follows the cluster until it or its client is closed. It always
 * shows one revision, and so never a part of a transaction. It keeps its last view during an outage or a
 * refusal, and reads all values again if their history is gone. All methods may be called on any thread.
 */
public final class Cache implements AutoCloseable {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A list is current for this long without a watch, which needs as long to notice a lost quorum. */
    private static final long LISTED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Client client;
    private final Values source;
    private final String prefix;
    private final Consumer<Map<String, KeyValue>> listener;
    /** Changes the view, for one watch after the other. It never waits for the listener. */
    private final Callbacks.Queue queue;
    private final Callbacks.Queue listenerQueue;
    /** The newest view, until the listener gets it. */
    private final AtomicReference<@Nullable Map<String, KeyValue>> unreported = new AtomicReference<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    /** Is replaced, and never changed. */
    private volatile SortedMap<String, KeyValue> view = Collections.emptySortedMap();
    private volatile @Nullable ValueWatch watch;
    private volatile long listedNanos;
    /** Whether a watch or a list has failed since a watch last worked. */
    private volatile boolean hasFailed;
    private volatile boolean hasWarned;

    Cache(Client client, Values source, String prefix, Consumer<Map<String, KeyValue>> listener) {
        this.client = client;
        this.source = source;
        this.prefix = prefix;
        this.listener = listener;
        queue = client.callbacks().newWatchQueue();
        listenerQueue = client.callbacks().newWatchQueue();
    }

    Cache opened() {
        follow(source.list(KeyRange.prefix(prefix)));
        client.link().trackService(closed);
        return this;
    }

    /**
     * Returns the values by their whole keys, in the order of the keys. The map never changes. This call
     * sends no request, and copies nothing.
     *
     * @throws CoordinationException with the status CANCELLED if the cache or its client is closed
     */
    public Map<String, KeyValue> values() {
        if (closed.isDone()) {
            throw new CoordinationException(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED,
                    "the cache of \"%s\" or its client is closed; create another one".formatted(prefix));
        }
        return view;
    }

    /**
     * Returns one value of {@link #values}.
     *
     * @param key the whole key
     * @throws IllegalArgumentException if the key does not begin with the prefix
     */
    public Optional<KeyValue> get(String key) {
        if (!key.startsWith(prefix) || (prefix.isEmpty() && key.startsWith("@"))) {
            throw new IllegalArgumentException(
                    "the key \"%s\" is not in the cache of \"%s\"; pass the whole key".formatted(key,
                            prefix));
        }
        return Optional.ofNullable(values().get(key));
    }

    /** Returns whether the cache follows the cluster now; see {@link Watch#isCurrent}. */
    public boolean isCurrent() {
        ValueWatch now = watch;
        return !closed.isDone() && now != null && (now.isCurrent()
                || !hasFailed && !now.hasBroken() && client.time().nanos() - listedNanos < LISTED_NANOS);
    }

    /**
     * Ends the cache. A call of the listener that is already running continues, and no further one begins.
     */
    @Override
    public void close() {
        closed.complete(null);
        ValueWatch last = watch;
        if (last != null) {
            last.close();
        }
    }

    /** Call while no watch runs. */
    private void follow(Listing listing) {
        SortedMap<String, KeyValue> listed = new TreeMap<>();
        listing.values().forEach(each -> listed.put(each.key(), each));
        if (watch == null || !listed.equals(view)) {
            publish(listed);
        }
        listedNanos = client.time().nanos();
        var next =
                new ValueWatch(client, KeyRange.prefix(prefix), listing.revision() + 1, new Changes(), queue);
        watch = next;
        Futures.whenDone(next.opened().ended(), (nothing, failure) -> {
            if (failure != null) {
                listAgainAfter(Client.bare(failure));
            }
        });
        if (closed.isDone()) {
            next.close();
        }
    }

    private void listAgainAfter(Throwable failure) {
        if (closed.isDone() || client.link().servicesHaveEnded()) {
            return;
        }
        boolean isAtOnce = !hasFailed && failure instanceof CoordinationException known
                && known.reason() == ErrorReason.ERROR_REASON_REVISION_COMPACTED;
        if (!hasWarned && !isAtOnce) {
            hasWarned = true;
            client.warn("the cache of \"%s\" keeps its last view, and tries again: %s".formatted(prefix,
                    failure.getMessage()));
        }
        hasFailed = true;
        client.loop().later(() -> client.callbacks().execute(this::listAgain), isAtOnce ? 0 : RETRY_NANOS);
    }

    private void listAgain() {
        try {
            if (!closed.isDone()) {
                follow(source.list(KeyRange.prefix(prefix)));
            }
        } catch (RuntimeException failure) {
            listAgainAfter(failure);
        }
    }

    private void publish(SortedMap<String, KeyValue> values) {
        view = Collections.unmodifiableSortedMap(values);
        if (unreported.getAndSet(view) == null) {
            listenerQueue.add(this::report);
        }
    }

    private void report() {
        Map<String, KeyValue> values = unreported.getAndSet(null);
        try {
            if (values != null && !closed.isDone()) {
                listener.accept(values);
            }
        } catch (Throwable failure) { // Kotlin's listeners also throw checked exceptions
            System.getLogger("dev.synod.client").log(System.Logger.Level.ERROR,
                    "the listener of the cache of \"%s\" has failed".formatted(prefix), failure);
        }
    }

    private final class Changes implements ValueListener {
        @Override
        public void onChanges(List<ValueChange> changes, long revision) {
            SortedMap<String, KeyValue> changed = new TreeMap<>(view);
            changes.forEach(change -> changed.compute(change.key(),
                    (key, old) -> change.now().orElse(null)));
            publish(changed);
            onProgress(revision);
        }

        /** With this method, the watch asks for frequent bookmarks, and soon notices a sidecar that hangs. */
        @Override
        public void onProgress(long revision) {
            hasFailed = false;
            hasWarned = false;
        }

        @Override
        public void onCompacted(long lowestRevision) {} // the watch also ends with this error
    }
}
