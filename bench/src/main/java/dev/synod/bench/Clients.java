package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Cluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Connections to one cluster, which are opened when they are first needed, and then kept. Not thread-safe.
 */
final class Clients implements AutoCloseable {
    private static final int KEYS_PER_CALL = 32;
    private static final int CALLS_AT_ONCE = 8;

    private final Cluster cluster;
    private final Scenario.Protocol protocol;
    private final List<List<Client>> byMember = new ArrayList<>();
    private @Nullable Audience audience;

    /** Opens no connections yet. */
    Clients(Cluster cluster, Scenario.Protocol protocol) {
        this.cluster = cluster;
        this.protocol = protocol;
        for (int i = 0; i < cluster.members(); i++) {
            byMember.add(new ArrayList<>());
        }
    }

    /** Returns the member of each of this number of clients. A single client is connected to a follower. */
    static List<Integer> membersOf(Cluster cluster, int count) {
        int first = IntStream.range(0, cluster.members()).filter(member -> !cluster.leads(member)).findFirst()
                .orElse(0);
        return IntStream.range(0, count).mapToObj(i -> (first + i) % cluster.members()).toList();
    }

    /** Returns this number of clients, spread over the members. */
    List<Client> take(int count) throws Exception {
        List<Integer> members = membersOf(cluster, count);
        List<Client> taken = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int member = members.get(i);
            List<Client> there = byMember.get(member);
            if (there.size() <= i / cluster.members()) {
                there.add(switch (protocol) {
                    case OWN -> cluster.connect(member);
                    case GRPC -> cluster.connectGrpc(member);
                    case ZOOKEEPER -> cluster.connectZooKeeper(member);
                });
            }
            taken.add(there.get(i / cluster.members()));
        }
        return taken;
    }

    /** Returns this number of clients that watch a value, always the same ones. */
    Audience audience(int count) throws Exception {
        if (audience == null) {
            audience = new Audience(take(count));
        }
        return audience;
    }

    /** Writes the values for the loads, from {@code value-0} on. */
    void createValues(int count, byte[] value) throws Exception {
        List<Client> writers = take(cluster.members());
        Parallel.run(Math.ceilDiv(count, KEYS_PER_CALL), CALLS_AT_ONCE, call -> {
            List<String> keys =
                    IntStream.range(call * KEYS_PER_CALL, Math.min(count, (call + 1) * KEYS_PER_CALL))
                            .mapToObj(i -> "value-" + i).toList();
            writers.get(call % writers.size()).createAll(keys, value).join();
        });
    }

    /** Closes all in parallel, because each waits until its session has ended. */
    @Override
    public void close() {
        try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
            byMember.forEach(there -> there.forEach(client -> closing.execute(client::close)));
        }
    }
}
