package dev.synod.client;

import dev.synod.client.LocateTimeoutException.Kind;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Finds the shards of keys in one group, for all callers of a client. It watches the group from its first
 * need. Any thread may call it, and a key that is known needs no other thread.
 */
final class Locator {
    /** A view outlasts an election, even if the TTL is shorter. */
    private static final long TRUST_NANOS_MIN = TimeUnit.SECONDS.toNanos(3);
    private static final long REFUSAL_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Client client;
    private final Replicas replicas;
    private final String group;
    private final long trustNanos;
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final Set<Search> waiting = ConcurrentHashMap.newKeySet();
    private volatile @Nullable ResumingStream<WatchGroupRequest, WatchGroupResponse> stream;
    /** Why the watch is broken. */
    private volatile @Nullable CoordinationException obstacle;
    /** The same, if waiting would not help. */
    private volatile @Nullable CoordinationException refusal;
    // Under the monitor:
    /** The signals that callers got, by shard. */
    private final Map<Integer, Owner.Move> given = new HashMap<>();
    /** Null if the owners are not known. */
    private @Nullable GroupView view;
    private long confirmedNanos;
    // On the loop:
    private Runnable cancelExpiry = () -> {};

    private record Search(String key, boolean isLocal, CompletableFuture<Location> found) {}

    Locator(Client client, Replicas replicas, String group, long ttlNanos) {
        this.client = client;
        this.replicas = replicas;
        this.group = group;
        trustNanos = Math.max(ttlNanos, TRUST_NANOS_MIN);
    }

    /** The future is not for the application, because threads of the client complete it. */
    CompletableFuture<Location> locate(String key, boolean isLocal, long waitNanos) {
        var search = new Search(key, isLocal, new CompletableFuture<>());
        if (!attempt(search)) {
            waiting.add(search);
            Future<?> limit = client.loop().schedule(() -> giveUp(search), waitNanos);
            Futures.whenDone(search.found, (found, failure) -> {
                waiting.remove(search);
                limit.cancel(false);
            });
            attempt(search); // for a change before it was added
        }
        return search.found;
    }

    /** Lets each waiting call look again. */
    void wake() {
        waiting.forEach(this::attempt);
    }

    /** Call this after {@link Replicas#isDisconnected} has become true. */
    void close() {
        var last = stream;
        if (last != null) {
            last.close();
        }
        show(null);
    }

    /** Returns whether the search has ended. */
    private boolean attempt(Search search) {
        try {
            find(search).ifPresent(search.found::complete);
        } catch (CoordinationException failure) {
            search.found.completeExceptionally(failure);
        }
        return search.found.isDone();
    }

    private Optional<? extends Location> find(Search search) {
        if (replicas.isDisconnected()) {
            throw HoldStreams.clientClosed();
        }
        Optional<Shard> local = replicas.in(group).flatMap(own -> own.serving(search.key));
        if (local.isPresent() || search.isLocal) {
            return local;
        }
        if (!isWatching.get() && isWatching.compareAndSet(false, true)) {
            watch();
        }
        return owner(search.key).filter(owner -> !replicas.isOwn(group, owner.replica()));
    }

    private synchronized Optional<Owner> owner(String key) {
        GroupView known = trusted();
        if (known == null) {
            CoordinationException why = refusal;
            if (why != null) {
                throw new CoordinationException(why, false); // each caller adds its stack to its own copy
            }
            return Optional.empty();
        }
        return known.ownerOf(key).map(replica -> new Owner(replica,
                given.computeIfAbsent(GroupView.shardOf(key, known.shards()),
                        shard -> new Owner.Move(replica.id(), client.callbacks()))));
    }

    /** After a pause of the process, a request can arrive before the timer has fired. */
    private synchronized @Nullable GroupView trusted() {
        boolean isOver = replicas.isDisconnected() || client.time().nanos() - confirmedNanos >= trustNanos;
        return isOver ? null : view;
    }

    private void giveUp(Search search) {
        if (!attempt(search)) {
            search.found.completeExceptionally(timeout(search));
        }
    }

    private LocateTimeoutException timeout(Search search) {
        if (search.isLocal && replicas.in(group).isEmpty()) {
            return new LocateTimeoutException(Kind.NOT_LOCAL, group,
                    "this client has not joined the group; call start on the same client", null);
        }
        if (search.isLocal) {
            return new LocateTimeoutException(Kind.NOT_LOCAL, group,
                    "its shard does not run in this process; let the sender locate it again", null);
        }
        GroupView known = trusted();
        CoordinationException cause = obstacle;
        if (cause != null || known == null) {
            boolean isOutage = cause == null || cause.status() == Status.Code.UNAVAILABLE
                    || cause.status() == Status.Code.DEADLINE_EXCEEDED;
            return new LocateTimeoutException(isOutage ? Kind.NO_QUORUM : Kind.REFUSED, group, cause == null
                    ? "no quorum has confirmed the owners; wait longer, and check the sidecar"
                    : "the owners are not known: " + cause.getMessage(), cause);
        }
        if (known.replicas().stream().allMatch(replica -> replica.shardCount() == 0 || replica.leaving())) {
            return new LocateTimeoutException(Kind.NO_OWNER, group, """
                    the group has no replica with shards; check its name and namespace, and that a replica \
                    calls start""", null);
        }
        return new LocateTimeoutException(Kind.NO_OWNER, group, known.ownerOf(search.key).isEmpty()
                ? "its shard has no owner; try again later, and see synodctl group show"
                : """
                        its shard belongs to this replica, or to one with the same identity and value, but \
                        does not run here""", null);
    }

    private void watch() {
        WatchGroupRequest request =
                WatchGroupRequest.newBuilder().setNamespace(client.namespace()).setName(group).build();
        var next = new ResumingStream<>(client, GroupServiceGrpc.getWatchGroupMethod(),
                ResumingStream.Bookmarks.FREQUENT, () -> request, new Events());
        stream = next;
        if (!replicas.isDisconnected()) {
            next.open();
        }
    }

    /** Gives the signals of the owners that the next view does not have. */
    private void show(@Nullable GroupView next) {
        List<Owner.Move> moves = new ArrayList<>();
        synchronized (this) {
            GroupView sameKeys = next != null && view != null && next.shards() == view.shards() ? next : null;
            given.entrySet().removeIf(each -> !isOwner(each.getValue().replicaId, each.getKey(), sameKeys)
                    && moves.add(each.getValue()));
            view = next;
        }
        moves.forEach(Owner.Move::happen);
        wake();
    }

    private static boolean isOwner(String id, int shard, @Nullable GroupView in) {
        return in != null && in.owner(shard).filter(owner -> owner.id().equals(id)).isPresent();
    }

    private final class Events implements ResumingStream.Handler<WatchGroupResponse> {
        private @Nullable GroupView latest;

        @Override
        public void heard(WatchGroupResponse message, Runnable more) {
            if (message.hasGroup()) {
                latest = GroupView.of(group, message.getGroup());
            }
            boolean wasKnown = trusted() != null;
            if (!wasKnown) {
                show(null);
            }
            synchronized (Locator.this) {
                confirmedNanos = client.time().nanos();
            }
            cancelExpiry.run();
            cancelExpiry = client.loop().cancellable(() -> show(null), trustNanos);
            if (message.hasGroup() || !wasKnown) {
                show(latest);
            }
            obstacle = null;
            refusal = null;
            more.run();
        }

        @Override
        public void broken(CoordinationException failure) {
            obstacle = failure;
            refusal = null;
        }

        @Override
        public void refused(CoordinationException failure) {
            obstacle = failure;
            refusal = obstacle;
            wake();
            client.loop().later(Locator.this::watch, REFUSAL_PAUSE_NANOS);
        }
    }
}
