package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import java.util.List;
import java.util.stream.IntStream;

/** The use of processors by some processes, from the creation of this object. */
final class Millicores {
    private final List<ProcessHandle> processes;
    private final long usedBeforeNanos;
    private final long beganNanos = System.nanoTime();

    Millicores(List<ProcessHandle> processes) {
        this.processes = processes;
        usedBeforeNanos = usedNanos();
    }

    static Millicores ofMembers(Cluster cluster) {
        return new Millicores(IntStream.range(0, cluster.members()).mapToObj(cluster::process).toList());
    }

    /** The average of the processes so far. */
    double average() {
        return 1e3 * (usedNanos() - usedBeforeNanos) / (System.nanoTime() - beganNanos) / processes.size();
    }

    private long usedNanos() {
        return processes.stream().mapToLong(process -> Kernel.processorTime(process).toNanos()).sum();
    }
}
