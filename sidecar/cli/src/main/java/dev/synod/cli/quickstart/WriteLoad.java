package dev.synod.cli.quickstart;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.KeyRange;
import dev.synod.client.KeyValue;
import dev.synod.client.SessionExpiredException;
import dev.synod.client.Value;
import dev.synod.client.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Several writers at each sidecar, which write new keys at a steady rate, and remember which writes were
 * acknowledged and when. If a sidecar is not available, its writers wait for it like an application.
 */
final class WriteLoad implements AutoCloseable {
    private static final int WRITERS_EACH = 4;
    private static final long WRITES_EACH_SECOND = 1_200;

    private final String prefix;
    private final long pauseNanos;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final ConcurrentLinkedQueue<Long> acknowledgedAt = new ConcurrentLinkedQueue<>();
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger unknown = new AtomicInteger();
    private final AtomicInteger orderViolations = new AtomicInteger();
    private volatile boolean stopping;

    /** Starts to write keys with this prefix. */
    WriteLoad(String prefix, List<Coordination> sidecars) {
        this.prefix = prefix;
        pauseNanos = 1_000_000_000L * WRITERS_EACH * sidecars.size() / WRITES_EACH_SECOND;
        for (int i = 0; i < sidecars.size(); i++) {
            for (int j = 0; j < WRITERS_EACH; j++) {
                String name = i + "-" + j;
                Coordination sidecar = sidecars.get(i);
                threads.execute(() -> write(name, sidecar));
            }
        }
    }

    private void write(String name, Coordination sidecar) {
        Values values = sidecar.values();
        long lastRevision = 0;
        long next = System.nanoTime();
        for (int i = 1; !stopping; i++) {
            String key = prefix + name + "/" + i;
            String value = name + ":" + i;
            try {
                long revision = values.put(key, Value.of(value));
                acknowledgedAt.add(System.nanoTime());
                acknowledged.put(key, value);
                if (revision <= lastRevision) {
                    orderViolations.incrementAndGet();
                }
                lastRevision = revision;
            } catch (SessionExpiredException e) {
                unknown.addAndGet(e.maybeApplied() ? 1 : 0);
                Sessions.renew(sidecar, () -> stopping);
            } catch (CoordinationException e) {
                unknown.addAndGet(e.maybeApplied() ? 1 : 0);
            }
            next = Math.max(next + pauseNanos, System.nanoTime() - pauseNanos);
            long left = next - System.nanoTime();
            if (left > 0) {
                sleep(left); // keeps the rate
            }
        }
    }

    private static void sleep(long nanos) {
        try {
            Thread.sleep(Duration.ofNanos(nanos));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    int acknowledged() {
        return acknowledged.size();
    }

    int unknown() {
        return unknown.get();
    }

    int orderViolations() {
        return orderViolations.get();
    }

    /** Number of writes that were acknowledged after this time. */
    int acknowledgedAfter(long nanos) {
        return (int) acknowledgedAt.stream().filter(at -> at - nanos > 0).count();
    }

    /** The longest time without an acknowledged write that ended after {@code from}. */
    Duration longestGapFrom(long from) {
        List<Long> times = new ArrayList<>(acknowledgedAt);
        times.sort(null);
        long longest = 0;
        long before = from;
        for (long at : times) {
            if (at - from > 0) {
                longest = Math.max(longest, at - before);
            }
            before = at;
        }
        return Duration.ofNanos(longest);
    }

    /** Stops the writers, and waits for them. */
    @Override
    public void close() {
        stopping = true;
        threads.close();
    }

    /** Number of acknowledged writes that are missing, from a linearizable read through a sidecar. */
    int lost(Coordination sidecar) {
        Map<String, String> found = new HashMap<>();
        for (KeyValue value : sidecar.values().list(KeyRange.prefix(prefix)).values()) {
            found.put(value.key(), value.value().text());
        }
        int lost = 0;
        for (Map.Entry<String, String> write : acknowledged.entrySet()) {
            if (!write.getValue().equals(found.get(write.getKey()))) {
                lost++;
            }
        }
        return lost;
    }
}
