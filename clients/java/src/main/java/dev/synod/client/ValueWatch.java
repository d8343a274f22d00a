package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.ValueEvent;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A watch of values that continues where it stopped when its stream breaks: it misses no change, and reports
 * none twice.
 */
final class ValueWatch implements Watch {
    private final Client client;
    private final KeyRange range;
    private final ValueListener listener;
    private final Callbacks.Queue queue;
    private final Lag lag;
    private final ResumingStream<WatchValuesRequest, WatchValuesResponse> stream;
    private final ResumingStream.Bookmarks bookmarks;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Completed when a sidecar has said where the watch begins, or the watch has ended. */
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    /**
     * The first revision that was not reported yet; 0 until the sidecar says where the watch begins. On the
     * loop.
     */
    private long from;
    /** The cluster to which {@link #from} belongs; empty until a sidecar has named it. On the loop. */
    private String clusterId = "";
    private volatile boolean hasBroken;

    ValueWatch(Client client, KeyRange range, long from, ValueListener listener, Callbacks.Queue queue) {
        this(client, range, from, listener, queue, new Lag(client.time()));
    }

    /** @param lag gets each bookmark just before the listener */
    ValueWatch(Client client, KeyRange range, long from, ValueListener listener, Callbacks.Queue queue,
            Lag lag) {
        this.lag = lag;
        this.client = client;
        this.range = range;
        this.from = from;
        this.listener = listener;
        this.queue = queue;
        bookmarks = hearsProgress(listener)
                ? ResumingStream.Bookmarks.FREQUENT
                : ResumingStream.Bookmarks.RARE;
        stream = new ResumingStream<>(client, ValueServiceGrpc.getWatchValuesMethod(), bookmarks,
                this::request, new Events());
    }

    /** Whether the listener has its own {@link ValueListener#onProgress}, which needs frequent bookmarks. */
    private static boolean hearsProgress(ValueListener listener) {
        try {
            return listener.getClass().getMethod("onProgress", long.class)
                    .getDeclaringClass() != ValueListener.class;
        } catch (NoSuchMethodException e) {
            return true; // a native image without reflection
        }
    }

    ValueWatch opened() {
        client.link().trackService(ended);
        stream.open();
        Futures.whenDone(ended, (nothing, failure) -> {
            stream.close();
            begun.complete(null);
        });
        return this;
    }

    /** Returns when every later write will be reported. Like the watch itself, it outlasts any outage. */
    void awaitBeginning() {
        client.loop().later(() -> {
            if (!begun.isDone()) {
                client.warn("a watch of values has not begun yet, so its call waits; check the sidecar");
            }
        }, client.callNanos());
        try {
            Client.awaitBriefly(begun, false);
        } catch (CoordinationException failure) {
            close();
            throw failure;
        }
    }

    @Override
    public void close() {
        ended.complete(null);
    }

    @Override
    public CompletableFuture<Void> ended() {
        return client.handedOut(ended.copy());
    }

    @Override
    public boolean isCurrent() {
        return !ended.isDone() && stream.isCurrent();
    }

    /** Whether a stream of this watch has ever failed. */
    boolean hasBroken() {
        return hasBroken;
    }

    private WatchValuesRequest request() {
        return WatchValuesRequest.newBuilder()
                .setNamespace(client.namespace()).setRange(range.proto()).setStartRevision(from)
                .setBookmarkInterval(bookmarks.interval()).build();
    }

    /** After an exception of the listener, further changes would hide that it has missed some. */
    private void deliver(Runnable callback, Runnable more) {
        queue.add(() -> {
            try {
                if (!ended.isDone()) {
                    callback.run();
                }
            } catch (Throwable failure) { // Kotlin's listeners also throw checked exceptions
                ended.completeExceptionally(failure);
                throw failure;
            } finally {
                more.run();
            }
        });
    }

    private boolean isOtherCluster(String named) {
        if (clusterId.isEmpty()) {
            clusterId = named;
        }
        return !named.isEmpty() && !named.equals(clusterId);
    }

    private final class Events implements ResumingStream.Handler<WatchValuesResponse> {
        @Override
        public void heard(WatchValuesResponse message, Runnable more) {
            if (isOtherCluster(message.getCreated().getClusterId())) {
                stream.closeHere();
                refused(new CoordinationException(Status.Code.OUT_OF_RANGE,
                        ErrorReason.ERROR_REASON_REVISION_COMPACTED,
                        "the cluster was created again, so the watch has ended; list the values again"));
                return;
            }
            if (message.hasCreated() && message.getRevision() < from - 1) {
                stream.closeHere();
                refused(new CoordinationException(Status.Code.OUT_OF_RANGE,
                        ErrorReason.ERROR_REASON_REVISION_FUTURE,
                        "a watch begins at the revision %s, but the cluster is only at %s; list again"
                                .formatted(from, message.getRevision())));
                return;
            }
            List<ValueChange> fresh = new ArrayList<>();
            for (ValueEvent event : message.getChanges().getEventsList()) {
                ValueChange change = change(event);
                if (change.revision() >= from) {
                    fresh.add(change);
                }
            }
            long revision = message.getRevision();
            boolean isComplete = from == 0 || message.hasBookmark(); // otherwise history may follow
            from = Math.max(from, revision + 1);
            begun.complete(null);
            if (!fresh.isEmpty()) {
                deliver(() -> listener.onChanges(List.copyOf(fresh), revision), more);
            } else if (message.hasBookmark()) {
                deliver(() -> {
                    lag.mark(message.getBookmark().getClockMillis());
                    listener.onProgress(revision);
                }, more);
            } else {
                more.run();
            }
            if (isComplete) {
                stream.catchesUp(queue);
            }
        }

        @Override
        public void broken(CoordinationException failure) {
            hasBroken = true; // the next stream begins at the first revision that was not reported
            queue.add(lag::restart);
        }

        @Override
        public void refused(CoordinationException failure) {
            hasBroken = true;
            if (failure.reason() == ErrorReason.ERROR_REASON_REVISION_COMPACTED) {
                deliver(() -> {
                    try {
                        listener.onCompacted(failure.current());
                    } finally {
                        ended.completeExceptionally(failure);
                    }
                }, () -> {});
            } else {
                queue.add(() -> ended.completeExceptionally(failure)); // after the changes that have arrived
            }
        }
    }

    private ValueChange change(ValueEvent event) {
        if (event.hasPut()) {
            KeyValue now = KeyValue.of(event.getPut(), client.own());
            return new ValueChange(now.key(), now.modRevision(), Optional.of(now));
        }
        return new ValueChange(event.getDeletion().getKey(), event.getDeletion().getRevision(),
                Optional.empty());
    }
}
