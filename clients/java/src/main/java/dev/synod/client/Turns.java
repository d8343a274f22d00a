package dev.synod.client;

import java.util.HashMap;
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
     * A turn ends after this time without a call, so a function that hangs blocks nobody. Each turn that ends
     * for this reason doubles the time for its queues, so that slow functions stop undoing each other. A slow
     * cluster ends no turn, because further attempts would only slow it down more.
     */
    private static final long TURN_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long TURN_NANOS_MAX = TimeUnit.SECONDS.toNanos(16);

    /** A sidecar has 4,096 open reads. A crowd of updates must leave room for others, and not time out. */
    static final int READS_MAX = 256;

    /** The places for the reads of all updates. */
    final Semaphore reads = new Semaphore(READS_MAX, true);
    /** When such a read was last answered. */
    volatile long readNanos;
    /** When the cluster has last served an update to its end. */
    volatile long progressNanos;
    /** The threads that are inside an update. */
    final Set<Thread> updating = ConcurrentHashMap.newKeySet();

    private final Client client;
    private final ReentrantLock lock = new ReentrantLock();
    /** Has only the keys that have a turn. */
    private final Map<String, Queue> byKey = new HashMap<>();

    private static final class Queue {
        final String key;
        final Set<Turn> turns = new LinkedHashSet<>();
        long turnNanos = TURN_NANOS_MIN;

        Queue(String key) {
            this.key = key;
        }

        Turn first() {
            return turns.iterator().next();
        }
    }

    Turns(Client client) {
        this.client = client;
        readNanos = client.time().nanos();
        progressNanos = readNanos;
    }

    /** Joins the queues of these keys. The caller must end the turn, even if it never begins. */
    Turn join(Set<String> keys) {
        Turn turn;
        lock.lock();
        try {
            turn = new Turn(keys.stream().map(key -> byKey.computeIfAbsent(key, Queue::new)).toList());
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
        private long turnNanos;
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
                if (isOver) {
                    return;
                }
                if (idleNanos >= turnNanos) {
                    queues.forEach(queue -> queue.turnNanos = Math.min(2 * turnNanos, TURN_NANOS_MAX));
                    end();
                } else {
                    limit = client.loop().schedule(this::endIfIdle, turnNanos - idleNanos);
                }
            } finally {
                lock.unlock();
            }
        }

        /** Call this between two attempts. An update that always loses to others must not keep its turn. */
        void endIfOld() {
            if (client.time().nanos() - beganNanos >= TURN_NANOS_MIN) {
                end();
            }
        }

        boolean isOver() {
            return isOver;
        }

        /** Leaves the queues. */
        void end() {
            lock.lock();
            try {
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
                turnNanos = queues.stream().mapToLong(queue -> queue.turnNanos).max().orElseThrow();
                beganNanos = client.time().nanos();
                activeNanos = beganNanos;
                limit = client.loop().schedule(this::endIfIdle, turnNanos);
                begun.complete(null);
            }
        }
    }
}
