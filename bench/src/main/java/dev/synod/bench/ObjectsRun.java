package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Cluster;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Measures a cluster that stores many objects: its speed, its restart, and its memory after that. Use each
 * instance once.
 */
final class ObjectsRun {
    private static final Map<Quantity, Load> LOADS = new EnumMap<>(Map.of(
            Quantity.WRITES, new Load(Load.Work.WRITE, 3, 256, Load.VALUES),
            Quantity.READS, new Load(Load.Work.READ, 3, 256, Load.VALUES),
            Quantity.LOCKS, new Load(Load.Work.LOCK, 64, 64, 64)));
    private static final int HOLDERS = 64;
    private static final int LOCKS_AT_ONCE = 256;
    /** Synod allows 32. */
    private static final int PER_CONNECTION = 25;
    private static final int CONNECTIONS_AT_ONCE = 32;

    private final Cluster cluster;
    private final StoredObjects objects;

    ObjectsRun(Cluster cluster, StoredObjects objects) {
        this.cluster = cluster;
        this.objects = objects;
    }

    /**
     * Creates the objects, and adds the measured values.
     *
     * @param writeTime the time of the writes, which should include snapshots
     * @param time the time of the other loads
     */
    void measure(Duration writeTime, Duration time, Scenario scenario, Figures figures) throws Exception {
        try (Clients clients = new Clients(cluster, Scenario.Protocol.OWN)) {
            int keys = objects.kind() == StoredObjects.Kind.KEYS ? objects.count() : Load.VALUES;
            clients.createValues(keys, LoadRun.VALUE);
            switch (objects.kind()) {
                case KEYS -> {}
                case LOCKS -> hold(clients.take(HOLDERS));
                case SESSIONS -> Parallel.run(objects.count() / PER_CONNECTION, CONNECTIONS_AT_ONCE,
                        i -> cluster.leaveSessions(i % cluster.members(), PER_CONNECTION));
            }
            for (Map.Entry<Quantity, Load> each : LOADS.entrySet()) {
                Load load = each.getValue();
                boolean writes = load.work() == Load.Work.WRITE;
                Figures seen = new Figures();
                new LoadRun(load.work() == Load.Work.LOCK ? load : load.withNames(keys), clients)
                        .measure(cluster, writes ? writeTime : time, scenario, seen);
                figures.add(scenario, each.getKey(), cluster.name(),
                        seen.median(scenario, Quantity.RATE, cluster.name()));
                for (Quantity cost : writes ? Quantity.COSTS : List.<Quantity>of()) {
                    seen.of(scenario, cost, cluster.name()).values()
                            .forEach(value -> figures.add(scenario, cost, cluster.name(), value));
                }
            }
            Restart.measure(cluster, scenario, figures);
        }
    }

    private void hold(List<Client> holders) throws Exception {
        Parallel.run(objects.count(), LOCKS_AT_ONCE, i -> holders.get(i % HOLDERS).hold("held-" + i));
    }
}
