package dev.synod.client;

import dev.synod.claim.Backoff;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The holds of one {@link Replica}: its place in the group, one request for the next shard, and the shards
 * whose tasks run. The sidecar decides about all moves. The private methods run on the loop.
 */
final class Participation {
    private static final long REFUSAL_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Whether the replica has ever joined; false if it has left before. */
    final CompletableFuture<Boolean> joined = new CompletableFuture<>();
    /** Completed when the replica has left, and its tasks have ended or are overdue. */
    final CompletableFuture<Void> left = new CompletableFuture<>();

    private final Client client;
    private final HoldStreams streams;
    private final HoldRequest.Hold request;
    private final @Nullable ShardTask task;
    private final Replicas replicas;
    private final String group;
    /** The refusal of the first attempt, if there was one. */
    private final CompletableFuture<Optional<CoordinationException>> answered = new CompletableFuture<>();
    private final CompletableFuture<Void> handedOver = new CompletableFuture<>();
    /** Completed when the replica has left, or the client is closed. */
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final Set<StreamHold> shards = ConcurrentHashMap.newKeySet();
    /** The shards whose tasks have been called, and have not ended. */
    private final Map<Integer, Shard> offered = new ConcurrentHashMap<>();
    private volatile @Nullable StreamHold place;
    private volatile boolean leaving;
    // On the loop:
    private final Backoff backoff = new Backoff();
    /** The shards that are held or were lost, with the tokens of their last grants. */
    private final Map<Integer, Long> previousShards = new TreeMap<>();
    private boolean hasShardSinceJoin;
    private @Nullable StreamHold nextShard;
    private @Nullable ErrorReason logged;

    Participation(HoldStreams streams, HoldRequest.Hold request, @Nullable ShardTask task,
            Replicas replicas) {
        this.streams = streams;
        this.request = request;
        this.task = task;
        this.replicas = replicas;
        client = streams.client;
        group = request.getGroup().getName();
        Futures.whenDone(over, (nothing, clientClosed) -> end());
    }

    /** Starts to join, and returns the refusal if the first attempt shows one. */
    Optional<CoordinationException> start() {
        client.loop().execute(this::join);
        return answered.completeOnTimeout(Optional.empty(), streams.settings.connectNanos(),
                TimeUnit.NANOSECONDS).join();
    }

    boolean isJoined() {
        StreamHold now = place;
        return now != null && now.leftNanos() > 0;
    }

    Value value() {
        return new Value(request.getValue());
    }

    /** Returns the shard of a key if its task runs here, and has no signal. */
    Optional<Shard> serving(String key) {
        int number = GroupView.shardOf(key, Math.max(1, request.getGroup().getShards()));
        return Optional.ofNullable(offered.get(number)).filter(Shard::isServing);
    }

    /** Whether the current thread works for a shard, for which it must not wait. */
    boolean isInside() {
        return shards.stream().anyMatch(StreamHold::isInside);
    }

    void endExitingTasks() {
        shards.stream().filter(StreamHold::isExiting).forEach(StreamHold::endByExit);
    }

    /** Leaves the group. The future is completed when all shards have moved, or their time is over. */
    synchronized CompletableFuture<Void> leave() {
        if (!leaving) {
            leaving = true;
            client.link().trackService(over); // a closed loop drops the tasks
            client.loop().execute(this::handOver);
        }
        return handedOver;
    }

    private void join() {
        if (leaving) {
            return;
        }
        HoldRequest.Hold.Builder again = request.toBuilder();
        again.getGroupBuilder().addAllPreviousShards(previousShards.keySet());
        StreamHold hold;
        try {
            hold = streams.newHold(again);
        } catch (CoordinationException failure) {
            retry(failure, this::join);
            return;
        }
        place = hold;
        HoldStream stream = streams.stream();
        Futures.whenDone(hold.asked, (nothing, failure) -> {
            if (hold.session != null) {
                replicas.joining(hold.session.getSessionNumber(), value());
            }
        });
        Futures.whenDone(hold.granted, (grant, failure) -> {
            if (grant != null) {
                admitted(hold, stream);
            } else if (failure instanceof CoordinationException why) {
                retry(why, this::join);
            }
        });
        hold.enter(stream);
    }

    private void admitted(StreamHold hold, HoldStream stream) {
        backoff.reset();
        logged = null;
        hasShardSinceJoin = false;
        Futures.whenDone(hold.lost, (loss, never) -> client.loop().execute(() -> giveUp(hold)));
        joined.complete(true);
        answered.complete(Optional.empty());
        askForShard(hold, stream);
    }

    private void giveUp(StreamHold hold) {
        dropNextShard();
        hold.withdraw();
        if (!leaving) {
            client.warn("this replica has lost its place in the group %s, and joins again: %s"
                    .formatted(group, hold.lost.join().text()));
            client.loop().later(this::join, pauseNanos());
        }
    }

    /** A shard belongs to the stream of its place, so this never continues in another stream. */
    private void askForShard(StreamHold within, HoldStream stream) {
        ShardTask work = task;
        if (work == null || leaving || within.leftNanos() == 0) {
            return;
        }
        Runnable again = () -> askForShard(within, stream);
        StreamHold hold;
        try {
            hold = streams.newHold(HoldRequest.Hold.newBuilder().setShardOf(group));
        } catch (CoordinationException failure) {
            retry(failure, again);
            return;
        }
        hold.patienceNanos = Times.nanos(request.getGroup().getFinishWithin());
        nextShard = hold;
        Futures.whenDone(hold.granted, (grant, failure) -> {
            if (grant != null) {
                nextShard = null;
                run(hold, grant, work);
                again.run();
            } else if (failure instanceof CoordinationException why) {
                // Later, because the end of the stream may not have reached the place yet.
                client.loop().execute(() -> {
                    if (within.leftNanos() > 0) {
                        retry(why, again);
                    }
                });
            }
        });
        hold.enter(stream);
    }

    private void run(StreamHold hold, HoldResponse.Granted grant, ShardTask work) {
        backoff.reset();
        logged = null;
        if (!hasShardSinceJoin) {
            hasShardSinceJoin = true;
            previousShards.clear();
        }
        previousShards.put(grant.getShard(), grant.getFencingToken());
        shards.add(hold);
        Futures.whenDone(hold.removed, (nothing, never) -> {
            shards.remove(hold);
            if (!hold.lost.isDone() || hold.hasFailed()) {
                previousShards.remove(grant.getShard(), grant.getFencingToken());
            }
        });
        new Shard(group, hold, grant).start(client, shard -> offer(shard, work));
    }

    /** Calls the task on its thread, and lets {@link Group#locate} find the shard until it has ended. */
    private void offer(Shard shard, ShardTask work) throws Exception {
        // The thread of a shard that was lost may be later than that of its successor.
        offered.merge(shard.number(), shard, (other, own) -> other.isHeld() ? other : own);
        try {
            replicas.offered(group);
            work.run(shard);
        } finally {
            offered.remove(shard.number(), shard);
        }
    }

    private void retry(CoordinationException failure, Runnable attempt) {
        if (leaving || isFinal(failure) && answered.complete(Optional.of(failure))) {
            return; // start() throws the refusal
        }
        answered.complete(Optional.empty());
        if (logged != failure.reason() && failure.reason() != ErrorReason.ERROR_REASON_CLAIM_LOST) {
            logged = failure.reason();
            client.warn("this replica cannot work in the group %s, and keeps trying: %s".formatted(group,
                    failure.getMessage()));
        }
        client.loop().later(attempt, HoldStreams.isTemporary(failure) ? pauseNanos() : REFUSAL_PAUSE_NANOS);
    }

    /** Other refusals, such as that of a full group, can end without a change of the application. */
    private static boolean isFinal(CoordinationException failure) {
        return switch (failure.status()) {
            case INVALID_ARGUMENT, PERMISSION_DENIED, UNIMPLEMENTED -> true;
            default -> false;
        };
    }

    private long pauseNanos() {
        return backoff.nanos(ThreadLocalRandom.current().nextLong());
    }

    private void dropNextShard() {
        StreamHold hold = nextShard;
        nextShard = null;
        if (hold != null) {
            hold.withdraw();
        }
    }

    private void handOver() {
        dropNextShard();
        StreamHold hold = place;
        if (hold == null) {
            stopTasks();
            return;
        }
        hold.withdraw();
        long finishNanos = Times.nanos(request.getGroup().getFinishWithin());
        Runnable cancel = client.loop().cancellable(this::stopTasks,
                finishNanos == 0 ? streams.settings.ttlNanos() : finishNanos);
        Futures.whenDone(hold.ended, (answer, never) -> client.loop().execute(() -> {
            cancel.run();
            stopTasks();
        }));
    }

    /** Signals the shards that have not moved as lost. Each stays held until its task has ended. */
    private void stopTasks() {
        if (!handedOver.complete(null)) {
            return;
        }
        shards.forEach(hold -> hold.interrupt(new Loss(Loss.Kind.RELEASED, "its replica was closed")));
        StreamHold hold = place;
        CompletableFuture<Void> dropped = CompletableFuture
                .allOf(shards.stream().map(each -> each.removed).toArray(CompletableFuture<?>[]::new));
        Runnable cancel = client.loop().cancellable(() -> over.complete(null), streams.stopNanos());
        Futures.whenDone(hold == null ? dropped : CompletableFuture.allOf(dropped, hold.ended),
                (nothing, never) -> {
                    cancel.run();
                    over.complete(null);
                });
    }

    /** May run on any thread. */
    private void end() {
        replicas.forget(group); // first, so that the client can join again at once
        answered.complete(Optional.empty());
        joined.complete(false);
        handedOver.complete(null);
        left.complete(null);
    }
}
