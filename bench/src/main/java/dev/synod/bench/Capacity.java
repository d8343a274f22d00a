package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Cluster;
import dev.synod.client.CoordinationException;
import dev.synod.coordination.v1.ErrorReason;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;

/** Counts the objects that fit into an empty cluster of Synod. */
final class Capacity {
    /** All names have ten digits. */
    private static final int FIRST_NAME = 1_000_000_000;
    private static final int MOST = 2_000_000;
    private static final int AT_ONCE = 256;

    private Capacity() {}

    /** Creates objects with names of ten bytes until the state is full, and returns their number. */
    static int measure(Cluster cluster, Scenario.Protocol protocol, int valueBytes) throws Exception {
        AtomicInteger stored = new AtomicInteger();
        byte[] value = new byte[valueBytes];
        try (Clients clients = new Clients(cluster, protocol)) {
            List<Client> writers = clients.take(cluster.members());
            Parallel.run(MOST, AT_ONCE, i -> {
                writers.get(i % writers.size()).create(String.valueOf(FIRST_NAME + i), value).join();
                stored.incrementAndGet();
            });
        } catch (Exception e) {
            if (!saysFull(e)) {
                throw e;
            }
        }
        return stored.get();
    }

    private static boolean saysFull(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> false;
            case CoordinationException refusal -> refusal.reason() == ErrorReason.ERROR_REASON_STATE_QUOTA;
            case KeeperException refusal -> refusal.code() == KeeperException.Code.SYSTEMERROR;
            default -> saysFull(failure.getCause());
        };
    }
}
