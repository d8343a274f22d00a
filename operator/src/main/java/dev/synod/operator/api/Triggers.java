package dev.synod.operator.api;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports the objects that change, and keeps nothing of them. An unreadable object is logged and counted,
 * but not passed to the listener. Changes are missed while there is no watch, so its user must also check
 * regularly.
 */
public final class Triggers<R extends HasMetadata> implements AutoCloseable {
    private final List<Follower<R>> followers;

    /**
     * Starts the watches, and does not wait for them.
     *
     * @param name what the objects are, for metrics
     * @param labels a selector
     * @param listener gets each new, changed or deleted object, on the thread of a watch
     */
    public Triggers(Watched.Scope scope, String name, Class<R> type, String labels, Consumer<R> listener) {
        followers = scope.followers(type, labels, new Forwarding<>(scope.unreadable(), name, type, listener));
        followers.forEach(Follower::start);
    }

    @Override
    public void close() {
        followers.forEach(Follower::close);
    }

    private record Forwarding<R extends HasMetadata>(UnreadableObjects unreadable, String name, Class<R> type,
            Consumer<R> listener) implements Follower.Target<R> {
        /** A list does not show what has changed, and may be repeated every few seconds. */
        @Override
        public void put(Received<R> received) {
            if (received.object() == null) {
                unreadable.add(name, type, received, received.problem());
            } else {
                remove(received.key());
            }
        }

        @Override
        public void changed(Received<R> received) {
            put(received);
            report(received);
        }

        @Override
        public void deleted(Received<R> received) {
            remove(received.key());
            report(received);
        }

        private void report(Received<R> received) {
            if (received.object() != null) {
                listener.accept(received.object());
            }
        }

        @Override
        public void remove(Key key) {
            unreadable.remove(name, key);
        }

        @Override
        public Set<Key> keys() {
            return unreadable.keys(name);
        }

        @Override
        public long leftOut() {
            return 0;
        }
    }
}
