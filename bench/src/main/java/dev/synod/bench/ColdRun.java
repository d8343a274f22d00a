package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import java.time.Duration;

/** Measures a new cluster with a light load, at which a JVM compiles its code only slowly. */
final class ColdRun {
    private static final Load LOAD = new Load(Load.Work.WRITE, 3, 16, 30).atRate(10);
    /** The members end the work of their start, as they do while the pods of applications start. */
    private static final Duration REST = Duration.ofSeconds(2);

    private ColdRun() {}

    /** Adds the latency and the processor time of the load, and of a third of its time without clients. */
    static void measure(Cluster cluster, Duration time, Scenario scenario, Figures figures) throws Exception {
        try (Clients clients = new Clients(cluster, Scenario.Protocol.OWN)) {
            clients.createValues(LOAD.names(), LoadRun.VALUE);
            Thread.sleep(REST);
            new LoadRun(LOAD, clients).measure(cluster, time, scenario, figures);
            double micros =
                    figures.of(scenario, Quantity.MEMBERS_TIME, cluster.name()).lastEntry().getValue();
            figures.add(scenario, Quantity.MILLICORES, cluster.name(),
                    micros * LOAD.rate() / 1e3 / cluster.members());
        }
        if (scenario == Scenario.COLD) {
            Thread.sleep(REST);
            Millicores idle = Millicores.ofMembers(cluster);
            Thread.sleep(time.dividedBy(3));
            figures.add(scenario, Quantity.IDLE_MILLICORES, cluster.name(), idle.average());
        }
    }

    /** Lets this JVM compile the client of the cluster, so that only the members are cold later. */
    static void warmUpClient(Cluster cluster, Duration time) throws Exception {
        try (Clients clients = new Clients(cluster, Scenario.Protocol.OWN)) {
            clients.createValues(LOAD.names(), LoadRun.VALUE);
            new LoadRun(LOAD.atRate(0), clients).measure(cluster, time, Scenario.COLD, new Figures());
        }
    }
}
