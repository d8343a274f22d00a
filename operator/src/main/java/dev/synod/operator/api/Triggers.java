package dev.synod.operator.api;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports the objects that change, and keeps nothing of them. It misses unreadable objects, and deletions
 * while it has no watch, so its user must also check regularly.
 */
public final class Triggers<R extends HasMetadata> implements AutoCloseable {
    private final List<Follower<R>> followers;

    /**
     * Starts the watches, and does not wait for them.
     *
     * @param labels a selector
     * @param listener gets each new, changed or deleted object, on the thread of a watch
     */
    public Triggers(Watched.Scope scope, Class<R> type, String labels, Consumer<R> listener) {
        followers = scope.followers(type, labels, new Forwarding<>(listener));
        followers.forEach(Follower::start);
    }

    @Override
    public void close() {
        followers.forEach(Follower::close);
    }

    private record Forwarding<R extends HasMetadata>(Consumer<R> listener) implements Follower.Target<R> {
        @Override
        public void put(Received<R> received) {
            if (received.object() != null) {
                listener.accept(received.object());
            }
        }

        @Override
        public void deleted(Received<R> received) {
            put(received);
        }

        @Override
        public void remove(Key key) {}

        @Override
        public Set<Key> keys() {
            return Set.of();
        }

        @Override
        public long leftOut() {
            return 0;
        }
    }
}
