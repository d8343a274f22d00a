package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** Runs one load on one cluster for some time. Use each instance once. */
final class LoadRun {
    static final byte[] VALUE = new byte[256];
    /** The time before the measurement, in which idle members become active. */
    static final long LEAD_IN_MILLIS = 200;
    static final int DIGITS = 3;
    /** Clients renew their sessions every 2 to 4 s. */
    private static final Duration IDLE_LEAST = Duration.ofSeconds(9);
    /** The maximum number of parallel operations at a fixed rate. Later ones start late, which counts. */
    private static final int UNDER_WAY_MAX = 4_000;

    private final Load load;
    private final Clients clients;
    private final Recorder latencies = new Recorder(TimeUnit.MINUTES.toNanos(2), DIGITS);
    private final LongAdder done = new LongAdder();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean over;
    private volatile long resignedAt;

    LoadRun(Load load, Clients clients) {
        this.load = load;
        this.clients = clients;
    }

    /**
     * Adds the cost of a second in which all clients are idle. This takes long enough for each session to be
     * renewed several times.
     */
    static void measureIdle(Cluster cluster, Duration time, Scenario scenario, Figures figures)
            throws Exception {
        Usage.Operations seconds = () -> System.nanoTime() / 1e9;
        Usage before = Usage.before(cluster, ProcessHandle.current(), seconds);
        Thread.sleep(time.compareTo(IDLE_LEAST) < 0 ? IDLE_LEAST : time);
        Usage.after(cluster, ProcessHandle.current(), seconds)
                .addSince(before, scenario, cluster, cluster.name(), figures);
        figures.add(scenario, Quantity.MEMORY, cluster.name(), residentMib(cluster));
    }

    /** Runs the load, and adds the measured values. */
    void measure(Cluster cluster, Duration time, Scenario scenario, Figures figures) throws Exception {
        if (load.work() == Load.Work.IDLE) {
            clients.take(load.clients());
            measureIdle(cluster, time, scenario, figures);
            return;
        }
        List<CompletableFuture<?>> loops = begin();
        Usage before;
        Usage after;
        try {
            Thread.sleep(LEAD_IN_MILLIS);
            latencies.reset();
            before = Usage.before(cluster, ProcessHandle.current(), done::sum);
            Thread.sleep(time);
            after = Usage.after(cluster, ProcessHandle.current(), done::sum);
        } finally {
            over = true;
            CompletableFuture.allOf(loops.toArray(CompletableFuture<?>[]::new)).join();
        }
        // With the operations that were still under way, because these may be the slowest ones.
        Histogram seen = latencies.getIntervalHistogram();
        Throwable wrong = failure.get();
        if (wrong != null || seen.getTotalCount() == 0) {
            throw new IllegalStateException(wrong == null ? "no operation ended" : "an operation failed",
                    wrong);
        }
        after.addSince(before, scenario, cluster, cluster.name(), figures);
        addLatenciesAndMemory(seen, cluster, cluster.name(), scenario, figures);
    }

    /** Adds the percentiles of these nanoseconds, and the memory of the members, to a column. */
    static void addLatenciesAndMemory(Histogram seen, Cluster cluster, String column, Scenario scenario,
            Figures figures) throws Exception {
        figures.add(scenario, Quantity.MEMORY, column, residentMib(cluster));
        figures.add(scenario, Quantity.P50, column, seen.getValueAtPercentile(50) / 1e6);
        figures.add(scenario, Quantity.P99, column, seen.getValueAtPercentile(99) / 1e6);
        figures.add(scenario, Quantity.P999, column, seen.getValueAtPercentile(99.9) / 1e6);
    }

    /** The median value of the members. */
    static double residentMib(Cluster cluster) throws Exception {
        List<Double> members = new ArrayList<>();
        for (int i = 0; i < cluster.members(); i++) {
            members.add(Kernel.residentMib(cluster.process(i)));
        }
        return Ratio.median(members);
    }

    private List<CompletableFuture<?>> begin() throws Exception {
        List<Client> taken = clients.take(load.clients());
        if (load.hasFixedRate()) {
            return List.of(startAtRate(taken));
        }
        List<CompletableFuture<?>> loops = new ArrayList<>();
        for (int i = 0; i < load.underWay(); i++) {
            Client client = taken.get(i % taken.size());
            String lock = "lock-" + i % load.names();
            CompletableFuture<?> ended = new CompletableFuture<>();
            switch (load.work()) {
                case READ, WRITE -> next(client, ended);
                // Curator's locks belong to threads, like most locks in applications.
                case LOCK -> repeat(() -> {
                    long began = System.nanoTime();
                    client.lock(lock).release();
                    count(began);
                }, ended);
                case LEAD -> repeat(() -> leadOnce(client), ended);
                case IDLE -> throw new IllegalStateException("an idle client has no operation under way");
                case WATCH -> {
                    Audience audience = clients.audience(load.clients());
                    repeat(() -> {
                        long began = System.nanoTime();
                        audience.tell();
                        count(began);
                    }, ended);
                }
            }
            loops.add(ended);
        }
        return List.copyOf(loops);
    }

    /**
     * Starts operations at the fixed rate, however many are still under way. The time of each one counts from
     * when it should have started, so that a pause affects all operations that it delays.
     */
    private CompletableFuture<?> startAtRate(List<Client> taken) {
        CompletableFuture<?> ended = new CompletableFuture<>();
        Semaphore free = new Semaphore(UNDER_WAY_MAX);
        Thread.ofPlatform().name("pace").start(() -> {
            long began = System.nanoTime();
            for (int i = 0; !over && failure.get() == null; i++) {
                long due = began + TimeUnit.SECONDS.toNanos(i) / load.rate();
                while (System.nanoTime() < due) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                free.acquireUninterruptibly();
                start(taken.get(i % taken.size()), i % load.names()).whenComplete((result, wrong) -> {
                    if (wrong == null) {
                        count(due);
                    } else {
                        failure.compareAndSet(null, wrong);
                    }
                    free.release();
                });
            }
            free.acquireUninterruptibly(UNDER_WAY_MAX); // until all have ended
            ended.complete(null);
        });
        return ended;
    }

    private CompletableFuture<?> start(Client client, int name) {
        return switch (load.work()) {
            case READ -> client.read("value-" + name);
            case WRITE -> client.write("value-" + name, VALUE);
            case LOCK -> {
                CompletableFuture<Boolean> released = new CompletableFuture<>();
                Thread.ofVirtual().start(() -> {
                    try {
                        client.lock("lock-" + name).release();
                        released.complete(true);
                    } catch (Exception e) {
                        released.completeExceptionally(e);
                    }
                });
                yield released;
            }
            default -> throw new IllegalStateException(load.work() + " has no fixed rate");
        };
    }

    /** The repeated operation of a thread. */
    private interface Operation {
        void run() throws Exception;
    }

    private void repeat(Operation operation, CompletableFuture<?> ended) {
        Thread.ofPlatform().name("client").start(() -> {
            while (!over) {
                try {
                    operation.run();
                } catch (Exception e) {
                    failure.compareAndSet(null, e);
                    break;
                }
            }
            ended.complete(null);
        });
    }

    /** One candidate leads, and two wait. */
    private void leadOnce(Client client) throws Exception {
        Client.Held leadership = client.lead("election");
        if (resignedAt != 0) {
            count(resignedAt);
        }
        resignedAt = System.nanoTime();
        leadership.release();
    }

    /** Each answer starts the next operation, on the same thread. */
    private void next(Client client, CompletableFuture<?> ended) {
        if (over) {
            ended.complete(null);
            return;
        }
        int name = ThreadLocalRandom.current().nextInt(load.names());
        long began = System.nanoTime();
        start(client, name).whenComplete((result, wrong) -> {
            if (wrong == null) {
                count(began);
                next(client, ended);
            } else {
                failure.compareAndSet(null, wrong);
                ended.complete(null);
            }
        });
    }

    private void count(long began) {
        latencies.recordValue(System.nanoTime() - began);
        done.increment();
    }
}
