package dev.synod.client;

import dev.synod.coordination.v1.HoldRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The replicas of one client, of which each group has at most one. */
final class Replicas {
    private final HoldStreams streams;
    private final Map<String, Participation> byGroup = new HashMap<>();
    private boolean closed;

    Replicas(HoldStreams streams) {
        this.streams = streams;
    }

    /** Starts a replica, and waits for the first answer of the sidecar. */
    Replica join(HoldRequest.Hold request, @Nullable ShardTask task) {
        String group = request.getGroup().getName();
        var participation = new Participation(streams, request, task, () -> forget(group));
        add(group, participation);
        return Replica.start(group, participation);
    }

    /** Lets all replicas leave. The future is completed when they have no time left to hand shards over. */
    CompletableFuture<Void> leave() {
        return CompletableFuture
                .allOf(close().stream().map(Participation::leave).toArray(CompletableFuture<?>[]::new));
    }

    private synchronized List<Participation> close() {
        closed = true;
        return List.copyOf(byGroup.values());
    }

    private synchronized void add(String group, Participation participation) {
        if (closed) {
            throw HoldStreams.clientClosed();
        }
        if (byGroup.putIfAbsent(group, participation) != null) {
            throw new IllegalStateException(
                    "this client has a replica in the group %s already; close it, or use another client"
                            .formatted(group));
        }
    }

    private synchronized void forget(String group) {
        byGroup.remove(group);
    }
}
