package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.Cluster.Counter;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/** The resources that one cluster and its clients have used so far, and the number of operations. */
record Usage(
        long nanos, double operations, Duration members, Duration clients, Duration machine,
        Map<Counter, Double> counters, long diskBytes, long wireBytes) {
    /** Counts the operations so far. */
    interface Operations {
        double count() throws IOException;
    }

    /** The usage at the beginning of a measurement, whose clients are in the process {@code clients}. */
    static Usage before(Cluster cluster, ProcessHandle clients, Operations operations) throws IOException {
        // First, because members use processor time to answer this.
        Map<Counter, Double> counters = counters(cluster);
        return of(cluster, clients, operations.count()).with(counters);
    }

    /** The usage at the end of a measurement. */
    static Usage after(Cluster cluster, ProcessHandle clients, Operations operations) throws IOException {
        Usage usage = of(cluster, clients, operations.count());
        return usage.with(counters(cluster));
    }

    private Usage with(Map<Counter, Double> counted) {
        return new Usage(nanos, operations, members, clients, machine, counted, diskBytes, wireBytes);
    }

    /** The sums of all members. */
    private static Map<Counter, Double> counters(Cluster cluster) throws IOException {
        Map<Counter, Double> sums = new EnumMap<>(Counter.class);
        for (int i = 0; i < cluster.members(); i++) {
            cluster.counters(i).forEach((counter, value) -> sums.merge(counter, value, Double::sum));
        }
        return sums;
    }

    private static Usage of(Cluster cluster, ProcessHandle clients, double operations) throws IOException {
        Duration members = Duration.ZERO;
        long diskBytes = 0;
        for (int i = 0; i < cluster.members(); i++) {
            members = members.plus(Kernel.processorTime(cluster.process(i)));
            diskBytes += Kernel.diskBytes(cluster.process(i));
        }
        return new Usage(System.nanoTime(), operations, members, Kernel.processorTime(clients),
                Kernel.busy(), Map.of(), diskBytes, Kernel.wireBytes());
    }

    /** Adds the difference from an earlier measurement to the column {@code system}. */
    void addSince(Usage before, Scenario scenario, Cluster cluster, String system, Figures figures) {
        double count = operations - before.operations;
        double ours = micros(members, before.members) + micros(clients, before.clients);
        double elapsed = (nanos - before.nanos) / 1e3 * Runtime.getRuntime().availableProcessors();
        figures.add(scenario, Quantity.RATE, system, count / (nanos - before.nanos) * 1e9);
        figures.add(scenario, Quantity.MEMBERS_TIME, system, micros(members, before.members) / count);
        figures.add(scenario, Quantity.CLIENTS_TIME, system, micros(clients, before.clients) / count);
        counters.forEach((counter, sum) -> {
            double ofAll = (sum - before.counters.getOrDefault(counter, 0.0)) / count;
            double ofOne = ofAll / cluster.members();
            switch (counter) {
                case SYNCS -> figures.add(scenario, Quantity.SYNCS, system, ofAll);
                case PROMOTED_BYTES -> figures.add(scenario, Quantity.PROMOTED_BYTES, system, ofOne);
                case FULL_COLLECTIONS ->
                        figures.add(scenario, Quantity.FULL_COLLECTIONS, system, ofOne * 1e6);
                case SNAPSHOT_BYTES -> figures.add(scenario, Quantity.SNAPSHOT_BYTES, system, ofOne);
            }
        });
        figures.add(scenario, Quantity.DISK_BYTES, system, (diskBytes - before.diskBytes) / count);
        figures.add(scenario, Quantity.WIRE_BYTES, system, (wireBytes - before.wireBytes) / count);
        figures.add(scenario, Quantity.OTHERS, system,
                Math.max(0, micros(machine, before.machine) - ours) / elapsed * 100);
    }

    private static double micros(Duration now, Duration before) {
        return now.minus(before).toNanos() / 1e3;
    }
}
