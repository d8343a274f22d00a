package dev.synod.client;

import dev.synod.coordination.v1.GetGroupRequest;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.GroupSpec;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replicas that all work, and share a fixed number of shards evenly. Each shard has at most one owner. This
 * class is immutable. A setting beyond its limit causes an {@link IllegalArgumentException}.
 */
public final class Group {
    private static final int SHARDS_MAX = 1024;
    private static final int VALUE_BYTES_MAX = 512;
    private static final Duration LOCATE_WAIT = Duration.ofSeconds(30);

    private final Client client;
    private final Replicas replicas;
    private final GroupSpec spec;
    private final Value value;

    Group(Client client, Replicas replicas, GroupSpec spec, Value value) {
        this.client = client;
        this.replicas = replicas;
        this.spec = spec;
        this.value = value;
    }

    /** Returns this group with at most 1,024 shards. Without shards, a group only lists its replicas. */
    public Group shards(int count) {
        checkCount("shards", count);
        return with(spec.toBuilder().setShards(count));
    }

    /** Returns this group with a limit for the shards of this replica; the default of 0 is no limit. */
    public Group maxShards(int atMost) {
        checkCount("maxShards", atMost);
        return with(spec.toBuilder().setMaxShards(atMost));
    }

    /** Returns this group with what others read of this replica, such as its address; at most 512 bytes. */
    public Group value(Value shown) {
        int bytes = shown.proto().size();
        if (bytes > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("the value has %s bytes; allowed for a replica: at most %s"
                    .formatted(bytes, VALUE_BYTES_MAX));
        }
        return new Group(client, replicas, spec, shown);
    }

    /**
     * Returns this group with the time that the tasks have to end when the replica is closed, at most 24
     * hours. The default of zero stands for one TTL. Give the pod a longer grace period.
     */
    public Group finishWithin(Duration atMost) {
        return with(spec.toBuilder().setFinishWithin(checked("finishWithin", atMost, 24)));
    }

    /** Returns this group with the wait before it takes shards from other replicas; 10 s by default. */
    public Group settleAfter(Duration wait) {
        return with(spec.toBuilder().setSettleAfter(checked("settleAfter", wait, 1)));
    }

    /**
     * Returns this group with the time for which the shards of this replica wait for one with the same
     * identity, after it has left or died. By default, they move at once.
     */
    public Group returnWithin(Duration atMost) {
        return with(spec.toBuilder().setReturnWithin(checked("returnWithin", atMost, 1)));
    }

    private Group with(GroupSpec.Builder changed) {
        return new Group(client, replicas, changed.build(), value);
    }

    private static com.google.protobuf.Duration checked(String setting, Duration time, int hoursMax) {
        if (time.isNegative() || time.compareTo(Duration.ofHours(hoursMax)) > 0) {
            throw new IllegalArgumentException(
                    "%s is %s; allowed: 0 to %s h".formatted(setting, time, hoursMax));
        }
        return Times.proto(time.toNanos());
    }

    /**
     * Joins the group, and runs {@code task} in the background for each shard that this replica gets, until
     * the result or the client is closed. Exceptions of the task and later refusals are logged, and the
     * replica continues. It also waits in the background for a sidecar that does not run yet.
     *
     * @throws CoordinationException if the replica is invalid or not allowed
     * @throws IllegalStateException if this group has no shards, or the client has a replica in it already
     */
    public Replica start(ShardTask task) {
        Objects.requireNonNull(task, "the task is null");
        requireShards();
        return replica(task);
    }

    /**
     * Joins a group without shards, as {@link #start} does.
     *
     * @throws IllegalStateException if this group has shards, or the client has a replica in it already
     */
    public Replica join() {
        if (spec.getShards() != 0) {
            throw new IllegalStateException(
                    "the group %s has shards, which need a task; call start(task) instead of join()"
                            .formatted(spec.getName()));
        }
        return replica(null);
    }

    /**
     * Returns the shard of a key: the CRC-32 of its UTF-8, modulo the number of {@link #shards}. It is the
     * same in all clients.
     *
     * @throws IllegalStateException if this group has no shards
     */
    public int shardOf(String key) {
        requireShards();
        return GroupView.shardOf(key, spec.getShards());
    }

    /** As {@link #locate(String, Duration)}, with a wait of 30 s. */
    public Location locate(String key) throws InterruptedException {
        return locate(key, LOCATE_WAIT);
    }

    /**
     * Waits until a key can be served. This needs neither a join nor {@link #shards}, and all calls of a
     * client share one watch.
     *
     * @return the {@link Shard} of the key if its task runs in this client, and has no signal; the task may
     *     not have run its first line yet. Otherwise the {@link Owner}, which is never this process
     * @throws LocateTimeoutException if there is neither within the time
     */
    public Location locate(String key, Duration atMost) throws InterruptedException {
        return Client.await(search(key, false, atMost));
    }

    /** As {@link #locate(String, Duration)}. Cancelling the future ends the wait. */
    public CompletableFuture<Location> locateAsync(String key, Duration atMost) {
        return client.handedOut(search(key, false, atMost));
    }

    /** As {@link #locateLocal(String, Duration)}, with a wait of 30 s. */
    public Shard locateLocal(String key) throws InterruptedException {
        return locateLocal(key, LOCATE_WAIT);
    }

    /**
     * As {@link #locate(String, Duration)}, but waits only for the task in this client. Use it for a request
     * that was forwarded, so that none goes in a circle.
     */
    public Shard locateLocal(String key, Duration atMost) throws InterruptedException {
        return (Shard) Client.await(search(key, true, atMost));
    }

    /** As {@link #locateLocal(String, Duration)}. Cancelling the future ends the wait. */
    public CompletableFuture<Shard> locateLocalAsync(String key, Duration atMost) {
        CompletableFuture<Location> found = search(key, true, atMost);
        CompletableFuture<Shard> shard = found.thenApply(Shard.class::cast);
        Futures.whenDone(shard, (result, failure) -> found.cancel(false));
        return client.handedOut(shard);
    }

    /**
     * Returns the replica that holds a shard. If this group has a number of {@link #shards}, replicas with
     * another number do not count, because their keys differ. The read is linearizable.
     *
     * @throws IllegalArgumentException if the shard is negative, or not below the number of shards
     */
    public Optional<ReplicaView> owner(int shard) {
        GroupView now = view();
        int count = spec.getShards() == 0 ? now.shards() : spec.getShards();
        if (shard < 0 || count > 0 && shard >= count) {
            throw new IllegalArgumentException("the shard is %s, but the group %s has %s shards, from 0"
                    .formatted(shard, spec.getName(), count));
        }
        return now.owner(shard, count);
    }

    /** Returns the live replicas, sorted by identity. The read is linearizable. */
    public List<ReplicaView> replicas() {
        return view().replicas();
    }

    /** Returns the replicas and their shards. The read is linearizable. */
    public GroupView view() {
        GetGroupRequest request =
                GetGroupRequest.newBuilder().setNamespace(client.namespace()).setName(spec.getName()).build();
        return GroupView.of(spec.getName(), Client
                .awaitBriefly(Attempts.read(client, GroupServiceGrpc.getGetGroupMethod(), request), false)
                .getGroup());
    }

    /**
     * Calls {@code listener} with the current state of the group, and again after it has changed, one call at
     * a time and in order, on a separate thread. The watch outlasts outages, and may skip states.
     */
    public Watch watch(Consumer<GroupView> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        WatchGroupRequest request = WatchGroupRequest.newBuilder().setNamespace(client.namespace())
                .setName(spec.getName()).setBookmarkInterval(ResumingStream.Bookmarks.RARE.interval())
                .build();
        return new StateWatch<WatchGroupRequest, WatchGroupResponse, GroupView>(
                client, GroupServiceGrpc.getWatchGroupMethod(), request,
                (before, message) -> message.hasGroup() || before == null
                        ? GroupView.of(spec.getName(), message.getGroup())
                        : before,
                listener).opened();
    }

    @Override
    public String toString() {
        return "group " + spec.getName();
    }

    /** The sidecar checks this too, but only when it has a quorum. */
    private static void checkCount(String setting, int count) {
        if (count < 0 || count > SHARDS_MAX) {
            throw new IllegalArgumentException(
                    "%s is %s; allowed: 0 to %s".formatted(setting, count, SHARDS_MAX));
        }
    }

    private CompletableFuture<Location> search(String key, boolean isLocal, Duration atMost) {
        Objects.requireNonNull(key, "the key is null");
        if (atMost.isNegative()) {
            throw new IllegalArgumentException("the wait is %s; allowed: 0 or more".formatted(atMost));
        }
        return replicas.locator(spec.getName()).locate(key, isLocal, Times.nanos(atMost));
    }

    private Replica replica(@Nullable ShardTask task) {
        return replicas.join(HoldRequest.Hold.newBuilder().setGroup(spec).setValue(value.proto()).build(),
                task);
    }

    private void requireShards() {
        if (spec.getShards() <= 0) {
            throw new IllegalStateException("the group %s has %s shards; set 1 to 1024 with shards(count)"
                    .formatted(spec.getName(), spec.getShards()));
        }
    }
}
