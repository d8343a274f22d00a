package dev.synod.client;

import dev.synod.coordination.v1.CheckValuesRequest;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the values below a prefix, which follows the cluster until it or its client is closed. It always
 * shows one revision, and so never a part of a transaction. It keeps its last view during an outage or a
 * refusal, and reads all values again if their history is gone. If an outage has cost bound keys, it keeps
 * its view for up to 10 s more, so that live servers can register again. All methods may be called on any
 * thread.
 */
public final class Cache implements AutoCloseable {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The greatest age of a current cache. */
    private static final long CURRENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    /** The silence that counts as an outage. A watch has a message at least every second. */
    private static final long OUTAGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
    /** The longest wait for bound keys that are gone after an outage. */
    private static final long GRACE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Client client;
    private final Values source;
    private final String prefix;
    private final Consumer<Map<String, KeyValue>> listener;
    /** Changes the view, for one watch after the other. It never waits for the listener. */
    private final Callbacks.Queue queue;
    private final Callbacks.Queue listenerQueue;
    private final Lag lag;
    /** The newest view, until the listener gets it. */
    private final AtomicReference<@Nullable Map<String, KeyValue>> unreported = new AtomicReference<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    /** Held to change the view and its revision. */
    private final ReentrantLock lock = new ReentrantLock();
    private final java.util.concurrent.locks.Condition advanced = lock.newCondition();
    private volatile Snapshot view = Snapshot.of(List.of());
    /** The view has all changes up to this revision; -1 before the first list. */
    private volatile long revision = -1;
    /** The values of the cluster. They differ from the view only while that waits for bound keys. */
    private volatile Snapshot newest = view;
    private volatile boolean awaitsBoundKeys;
    private long heardNanos;
    private volatile long graceUntilNanos;
    private int boundBeforeOutage;
    private volatile @Nullable ValueWatch watch;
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
        lag = new Lag(client.time());
        Futures.whenDone(closed, (nothing, failure) -> locked(advanced::signalAll));
    }

    Cache opened() {
        listAndFollow();
        client.link().trackService(closed);
        return this;
    }

    Cache openedFrom(Map<String, Value> initial) {
        publish(Snapshot.of(new TreeMap<>(initial).entrySet().stream()
                .map(each -> new KeyValue(checked(each.getKey()),
                        Objects.requireNonNull(each.getValue(), "an initial value is null"), 0, 0, 0, 0))
                .toList()));
        client.link().trackService(closed);
        checkOpen();
        client.callbacks().execute(this::listAgain);
        return this;
    }

    /**
     * Returns the values by their whole keys, in the order of the keys. The map never changes. This call
     * sends no request, and copies nothing.
     *
     * @throws CoordinationException with the status CANCELLED if the cache or its client is closed
     */
    public Map<String, KeyValue> values() {
        checkOpen();
        return view;
    }

    /**
     * Returns one value of {@link #values}.
     *
     * @param key the whole key
     * @throws IllegalArgumentException if the key does not begin with the prefix
     */
    public Optional<KeyValue> get(String key) {
        return Optional.ofNullable(values().get(checked(key)));
    }

    /**
     * Returns when the cache has all changes up to a revision, such as that of a write. If the cache has not
     * heard of that revision yet, it asks the sidecar, which needs no quorum.
     *
     * @param wanted 0 to wait only for the first values of the cluster
     * @throws CoordinationException with the status UNAVAILABLE after the timeout of calls
     */
    public void waitFor(long wanted) {
        if (wanted < 0) {
            throw new IllegalArgumentException("the revision is %s; allowed: 0 and more".formatted(wanted));
        }
        long deadlineNanos = client.time().nanos() + client.callNanos();
        checkOpen();
        for (long reached = revision; reached < wanted; reached = revision) {
            if (awaitsBoundKeys) { // the cluster works, and the cache itself holds the changes back
                deadlineNanos = graceUntilNanos + client.callNanos();
            }
            if (deadlineNanos - client.time().nanos() <= 0) {
                throw new CoordinationException(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_UNSPECIFIED,
                        """
                                the cache of "%s" has not reached the revision %s in time; check the \
                                revision, the sidecar and its quorum""".formatted(prefix, wanted));
            }
            CompletableFuture<?> question = reached < 0
                    ? CompletableFuture.completedFuture(null)
                    : skipAhead(reached, wanted, deadlineNanos - client.time().nanos());
            try {
                awaitChange(reached, deadlineNanos);
            } finally {
                if (revision < wanted) {
                    question.cancel(false);
                }
            }
            checkOpen();
        }
    }

    /** Returns when the cache has all changes before the grant of this token; see {@link #waitFor(long)}. */
    public void waitFor(FencingToken token) {
        waitFor(token.value());
    }

    /**
     * Returns when the cache has all writes that ended before this call, such as a deletion.
     *
     * @throws CoordinationException with the status UNAVAILABLE without a quorum
     */
    public void catchUp() {
        checkOpen();
        var request = CheckValuesRequest.newBuilder().setNamespace(client.namespace())
                .addCompares(Condition.unchangedSince(prefix, 0).proto()).build(); // only for the revision
        waitFor(Client.awaitBriefly(Attempts.read(client, ValueServiceGrpc.getCheckValuesMethod(), request),
                false).getRevision());
    }

    /** Saves the wait for a bookmark if no key has changed. After an error, the watch still reports it. */
    private CompletableFuture<?> skipAhead(long reached, long wanted, long timeoutNanos) {
        CheckValuesRequest request = CheckValuesRequest.newBuilder().setNamespace(client.namespace())
                .addCompares(Condition.unchangedSince(prefix, reached).proto())
                .setRead(ReadLevel.atLeast(wanted).proto()).build();
        var question = Attempts.read(client, ValueServiceGrpc.getCheckValuesMethod(), request, timeoutNanos);
        Futures.whenDone(question, (answer, failure) -> locked(() -> {
            if (failure == null && answer.getSucceeded() && reached <= revision) {
                revision = Math.max(revision, answer.getRevision());
                advanced.signalAll();
            }
        }));
        return question;
    }

    private void awaitChange(long reached, long deadlineNanos) {
        lock.lock();
        try {
            for (long leftNanos = deadlineNanos - client.time().nanos();
                    leftNanos > 0 && revision == reached && !closed.isDone();) {
                leftNanos = advanced.awaitNanos(leftNanos);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CoordinationException(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED,
                    "the calling thread was interrupted while it waited for a revision", false, 0, 0,
                    interrupted);
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the cache follows the cluster, and is at most 5 s behind. */
    public boolean isCurrent() {
        ValueWatch now = watch;
        return !closed.isDone() && revision >= 0 && !awaitsBoundKeys && now != null
                && (now.isCurrent() || !hasFailed && !now.hasBroken()) && lag.nanos() < CURRENT_NANOS_MAX;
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

    private void checkOpen() {
        if (closed.isDone()) {
            throw new CoordinationException(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED,
                    "the cache of \"%s\" or its client is closed; create another one".formatted(prefix));
        }
    }

    private String checked(String key) {
        if (!KeyRange.isUnder(prefix, key)) {
            throw new IllegalArgumentException(
                    "the key \"%s\" is not in the cache of \"%s\"; pass the whole key".formatted(key,
                            prefix));
        }
        return key;
    }

    /** Call while no watch runs. */
    private void listAndFollow() {
        long askedNanos = client.time().nanos();
        Listing listing = source.list(KeyRange.prefix(prefix));
        Snapshot listed = Snapshot.of(listing.values());
        newest = watch != null && listed.equals(view) ? view : listed;
        lag.listed(askedNanos);
        if (watch == null) {
            hasFailed = false; // only lists have failed so far
        }
        var next =
                new ValueWatch(client, KeyRange.prefix(prefix), listing.revision() + 1, new Changes(), queue,
                        lag);
        watch = next;
        locked(() -> show(listing.revision()));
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
                listAndFollow();
            }
        } catch (RuntimeException failure) {
            listAgainAfter(failure);
        }
    }

    /** The outage that has cut this client off may also have ended the sessions of live servers. */
    private void show(long at) {
        long nowNanos = client.time().nanos();
        long silenceNanos = nowNanos - heardNanos;
        // A further outage neither extends nor shortens the wait. A pause of this process looks like one.
        if (revision >= 0 && silenceNanos >= OUTAGE_NANOS_MIN && !awaitsBoundKeys) {
            long leftNanos = boundBeforeOutage > 0 ? graceUntilNanos - nowNanos : 0;
            graceUntilNanos = nowNanos + Math.max(leftNanos, Math.min(silenceNanos, GRACE_NANOS_MAX));
            boundBeforeOutage = view.boundKeys();
        }
        heardNanos = nowNanos;
        if (newest.boundKeys() < boundBeforeOutage && graceUntilNanos - nowNanos > 0) {
            awaitsBoundKeys = true;
            return;
        }
        @SuppressWarnings("ReferenceEquality") // a change makes a new snapshot
        boolean isSame = newest == view;
        if (!isSame) {
            publish(newest);
        }
        revision = isSame ? Math.max(revision, at) : at;
        awaitsBoundKeys = false;
        advanced.signalAll();
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private void publish(Snapshot values) {
        view = values;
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
        public void onChanges(List<ValueChange> changes, long at) {
            newest = newest.after(changes);
            onProgress(at);
        }

        /** With this method, the watch asks for frequent bookmarks, and soon notices a sidecar that hangs. */
        @Override
        public void onProgress(long at) {
            locked(() -> show(at));
            hasFailed = false;
            hasWarned = false;
        }

        @Override
        public void onCompacted(long lowestRevision) {} // the watch also ends with this error
    }
}
