package dev.synod.client;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the updates of a key in one client run one after the other, first come first served. Turns only save
 * attempts: the revisions of the keys decide what is stored. Any thread may use this class.
 *
 * <p>A turn joins the queues of all its keys in one step, so all queues have the same order, and no turns
 * wait for each other in a cycle.
 */
final class Turns {
    /**
     * A turn ends after this time without a call, so a function that hangs blocks nobody. A slow cluster
     * ends no turn, because further attempts would only slow it down more.
     */
    private static final long TURN_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** A sidecar has 4,096 open reads. A crowd of updates must leave room for others, and not time out. */
    static final int READS_MAX = 256;

    /** The places for the reads of all updates. */
    final Semaphore reads = new Semaphore(READS_MAX, true);
    /** When such a read was last answered. */
    volatile long readNanos;
    /** The threads that are inside an update. */
    final Set<Thread> updating = ConcurrentHashMap.newKeySet();

    private final Client client;
    private final ReentrantLock lock = new ReentrantLock();
    /** Has only the keys that have a turn. */
    private final Map<String, Queue> byKey = new HashMap<>();

    private static final class Queue {
        final String key;
        final Set<Turn> turns = new LinkedHashSet<>();
        /** When an update last succeeded for which this queue has waited; at first, when it was created. */
        long progressNanos;

        Queue(String key, long nowNanos) {
            this.key = key;
            progressNanos = nowNanos;
        }

        Turn first() {
            return turns.iterator().next();
        }
    }

    Turns(Client client) {
        this.client = client;
        readNanos = client.time().nanos();
    }

    /** Joins the queues of these keys. The caller must end the turn, even if it never begins. */
    Turn join(Set<String> keys) {
        Turn turn;
        lock.lock();
        try {
            long now = client.time().nanos();
            turn = new Turn(keys.stream()
                    .map(key -> byKey.computeIfAbsent(key, absent -> new Queue(key, now))).toList());
            turn.queues.forEach(queue -> queue.turns.add(turn));
            turn.beginIfFirst();
        } finally {
            lock.unlock();
        }
        return turn;
    }

    /** One place in the queues of some keys. */
    final class Turn {
        /** Only the thread of the update waits for this, so it can be completed with the lock held. */
        final CompletableFuture<Void> begun = new CompletableFuture<>();

        private final List<Queue> queues;
        private @Nullable Future<?> limit;
        private volatile boolean isOver;
        private volatile boolean isCalling;
        /** When the turn began, or its last call ended. */
        private volatile long activeNanos;
        private volatile long beganNanos;

        private Turn(List<Queue> queues) {
            this.queues = queues;
        }

        /** Makes a call to the cluster, whose time does not count against the turn. */
        <T> T call(Supplier<T> call) {
            isCalling = true;
            try {
                return call.get();
            } finally {
                activeNanos = client.time().nanos();
                isCalling = false;
            }
        }

        private void endIfIdle() {
            lock.lock();
            try {
                long idleNanos = isCalling ? 0 : client.time().nanos() - activeNanos;
                if (idleNanos >= TURN_NANOS_MAX) {
                    end(false);
                } else if (!isOver) {
                    limit = client.loop().schedule(this::endIfIdle, TURN_NANOS_MAX - idleNanos);
                }
            } finally {
                lock.unlock();
            }
        }

        /** Call this between two attempts. An update that always loses to others must not keep its turn. */
        void endIfOld() {
            if (client.time().nanos() - beganNanos >= TURN_NANOS_MAX) {
                end(false);
            }
        }

        boolean isOver() {
            return isOver;
        }

        /**
         * Returns when an update last succeeded that was ahead of this one, or ahead of one that it waits
         * for.
         */
        long progressNanos() {
            lock.lock();
            try {
                var seen = new HashSet<>(queues);
                long latest = queues.get(0).progressNanos;
                for (var open = new ArrayDeque<>(queues); !open.isEmpty();) {
                    Queue queue = open.remove();
                    latest = queue.progressNanos - latest > 0 ? queue.progressNanos : latest;
                    if (!isOver) {
                        queue.first().queues.stream().filter(seen::add).forEach(open::add);
                    }
                }
                return latest;
            } finally {
                lock.unlock();
            }
        }

        /**
         * Leaves the queues. A success also counts if the turn has ended before, because it took too long.
         */
        void end(boolean succeeded) {
            lock.lock();
            try {
                if (succeeded) {
                    long now = client.time().nanos();
                    queues.forEach(queue -> queue.progressNanos = now);
                }
                if (!isOver) {
                    isOver = true;
                    leave();
                }
            } finally {
                lock.unlock();
            }
        }

        private void leave() {
            if (limit != null) {
                limit.cancel(false);
            }
            queues.forEach(queue -> queue.turns.remove(this));
            for (Queue queue : queues) {
                if (queue.turns.isEmpty()) {
                    byKey.remove(queue.key);
                } else {
                    queue.first().beginIfFirst();
                }
            }
        }

        private void beginIfFirst() {
            if (limit == null && queues.stream().allMatch(queue -> queue.first() == this)) {
                long progress = progressNanos();
                queues.forEach(queue -> queue.progressNanos = progress);
                beganNanos = client.time().nanos();
                activeNanos = beganNanos;
                limit = client.loop().schedule(this::endIfIdle, TURN_NANOS_MAX);
                begun.complete(null);
            }
        }
    }
}
