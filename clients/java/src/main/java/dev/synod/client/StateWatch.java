package dev.synod.client;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch that reports the complete state after each change. It computes the state from the first one and the
 * events since then.
 */
final class StateWatch<Q, R extends MessageLite, V> implements Watch {
    private final Client client;
    private final BiFunction<@Nullable V, R, V> fold;
    private final Consumer<V> listener;
    private final Callbacks.Queue queue;
    private final ResumingStream<Q, R> stream;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable V shown; // on the loop

    StateWatch(
            Client client, MethodDescriptor<Q, R> method, Q request,
            BiFunction<@Nullable V, R, V> fold, Consumer<V> listener) {
        this.client = client;
        this.fold = fold;
        this.listener = listener;
        queue = client.callbacks().newWatchQueue();
        stream = new ResumingStream<>(client, method, ResumingStream.Bookmarks.RARE,
                () -> request, new Events());
    }

    StateWatch<Q, R, V> opened() {
        client.link().trackService(ended);
        stream.open();
        Futures.whenDone(ended, (nothing, failure) -> stream.close());
        return this;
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

    private final class Events implements ResumingStream.Handler<R> {
        @Override
        public void heard(R message, Runnable more) {
            V now = fold.apply(shown, message);
            if (now.equals(shown)) {
                more.run();
            } else {
                show(now, more);
            }
            stream.catchesUp(queue);
        }

        private void show(V now, Runnable more) {
            shown = now;
            queue.add(() -> {
                try {
                    if (!ended.isDone()) {
                        listener.accept(now);
                    }
                } finally {
                    more.run();
                }
            });
        }

        @Override
        public void broken(CoordinationException failure) {
            // the next stream begins with the whole state
        }

        @Override
        public void refused(CoordinationException failure) {
            queue.add(() -> ended.completeExceptionally(failure)); // after the changes that have arrived
        }
    }
}
