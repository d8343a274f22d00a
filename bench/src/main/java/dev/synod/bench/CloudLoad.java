package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * The load of {@code bench/run --cloud}. Of four operations, one writes, one reads, one takes a free lock,
 * and one waits for that lock in another zone. Each holder works for a moment, and then releases the lock.
 * A second load consists of changes under a lock.
 */
final class CloudLoad {
    private static final int VALUES = 100;

    private static final Duration WORK = Duration.ofMillis(20);
    /** The first holder waits this long, so that the second client is in the queue of every system. */
    private static final Duration QUEUEING = Duration.ofMillis(50);
    /** A write, a read, and a lock with its waiter. */
    private static final int KINDS = 3;
    private static final double OPERATIONS_PER_ARRIVAL = 4.0 / KINDS;
    private static final int CALLS_PER_CHANGE = 4;
    private static final int WARM_UP_THREADS = 24;

    /** A measured time, and what it needs at least in the zone of a follower, where most clients are. */
    enum Time {
        WRITE("a write", 1, 2),
        LOCK("a free lock", 1, 2),
        RELEASE("a release", 1, 2),
        HANDOVER("from a release to the next holder", 1, 2),
        READ("a linearizable read", 0, 1),
        CHANGE("lock, read, write and release", 3, 6);

        final String title;
        final int syncs;
        final int roundTrips;

        Time(String title, int syncs, int roundTrips) {
            this.title = title;
            this.syncs = syncs;
            this.roundTrips = roundTrips;
        }
    }

    private interface Arrival {
        void run(int number) throws Exception;
    }

    private final List<Client> clients;
    private final BiConsumer<Time, Double> millis;
    private final Deque<String> freeLocks = new ConcurrentLinkedDeque<>();
    private final AtomicInteger locks = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /**
     * Use each instance once.
     *
     * @param clients of each zone in turn
     * @param millis receives each measured time, on any thread
     */
    CloudLoad(List<Client> clients, BiConsumer<Time, Double> millis) {
        this.clients = clients;
        this.millis = millis;
    }

    /** Creates the values, and the nodes of the locks, which Curator would have to create again and again. */
    static void prepare(Client client) {
        client.create("locks", LoadRun.VALUE).join();
        for (int i = 0; i < VALUES; i++) {
            client.createAll(List.of("value-" + i, "locks/lock-" + i, Client.PROTECTED + "lock-" + i),
                    LoadRun.VALUE).join();
        }
    }

    /** Runs at full speed, because a JVM would need many minutes to compile its code at an ordinary rate. */
    void warmUp(Duration time) throws Exception {
        long end = System.nanoTime() + time.toNanos();
        try (threads) {
            Parallel.run(WARM_UP_THREADS, WARM_UP_THREADS, first -> {
                for (int i = first; System.nanoTime() < end; i++) {
                    arrive(i);
                    if (i % CALLS_PER_CHANGE == 0) {
                        change(i);
                    }
                }
            });
        }
    }

    /** Starts operations at random times, however many are under way. The same seed gives the same times. */
    void run(int rate, Duration time, long seed) throws Exception {
        run(rate / OPERATIONS_PER_ARRIVAL, time, seed, this::arrive);
    }

    /** The same for changes under a lock, each of which counts as four operations. */
    void runChanges(int rate, Duration time, long seed) throws Exception {
        run((double) rate / CALLS_PER_CHANGE, time, seed, this::change);
    }

    private void run(double arrivalsPerSecond, Duration time, long seed, Arrival arrival) throws Exception {
        var random = new SplittableRandom(seed);
        List<Future<?>> started = new ArrayList<>();
        long began = System.nanoTime();
        try (threads) {
            for (long due = began; due - began < time.toNanos();
                    due += (long) (random.nextExponential() * 1e9 / arrivalsPerSecond)) {
                Thread.sleep(Duration.ofNanos(due - System.nanoTime()));
                int number = started.size();
                started.add(threads.submit(() -> {
                    arrival.run(number);
                    return true;
                }));
            }
            for (Future<?> operation : started) {
                operation.get();
            }
        }
    }

    private void arrive(int number) throws Exception {
        int turn = number / KINDS;
        int member = (turn + number % KINDS) % clients.size();
        String key = "value-" + turn % VALUES;
        long began = System.nanoTime();
        switch (number % KINDS) {
            case 0 -> {
                clients.get(member).write(key, LoadRun.VALUE).join();
                count(Time.WRITE, began);
            }
            case 1 -> {
                clients.get(member).read(key).join();
                count(Time.READ, began);
            }
            default -> passLock(clients.get(member), clients.get((member + 1) % clients.size()));
        }
    }

    private void change(int number) throws Exception {
        String name = freeLock();
        long began = System.nanoTime();
        clients.get(number % clients.size()).changeUnderLock(name, LoadRun.VALUE);
        count(Time.CHANGE, began);
        freeLocks.push(name);
    }

    private String freeLock() {
        return Objects.requireNonNullElseGet(freeLocks.poll(), () -> "lock-" + locks.incrementAndGet());
    }

    private void passLock(Client first, Client second) throws Exception {
        String name = freeLock();
        long began = System.nanoTime();
        Client.Held held = first.lock(name);
        count(Time.LOCK, began);
        var releasedNanos = new AtomicLong();
        Future<?> waiter = threads.submit(() -> {
            Client.Held next = second.lock(name);
            if (releasedNanos.get() == 0) {
                throw new IllegalStateException("two clients hold " + name);
            }
            count(Time.HANDOVER, releasedNanos.get());
            Thread.sleep(WORK);
            long worked = System.nanoTime();
            next.release();
            count(Time.RELEASE, worked);
            return true;
        });
        Thread.sleep(QUEUEING);
        releasedNanos.set(System.nanoTime());
        held.release();
        waiter.get();
        freeLocks.push(name);
    }

    private void count(Time time, long beganNanos) {
        millis.accept(time, (System.nanoTime() - beganNanos) / 1e6);
    }
}
