package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.SidecarProcess;
import java.time.Duration;
import java.util.List;

/** Measures a new agent whose application has made a few calls, and then only holds a lock. */
final class IdleAgent {
    private static final int CALLS = 10;
    /** The JVM returns the free memory of its start to the system every 5 s. */
    private static final Duration REST = Duration.ofSeconds(11);

    private IdleAgent() {}

    /** Adds the time of the start, the processor time while it is idle for this time, and the memory. */
    static void measure(SynodCluster cluster, Duration time, Figures figures) throws Exception {
        try (SidecarProcess agent = cluster.launchAgent()) {
            figures.add(Scenario.AGENT, Quantity.START, cluster.name(), agent.awaitReady() / 1e9);
            try (Client client = cluster.connect(agent)) {
                for (int i = 0; i < CALLS; i++) {
                    client.write("agent", LoadRun.VALUE).join();
                    client.read("agent").join();
                    client.lockAndUnlock("agent");
                }
                client.hold("agent");
                Thread.sleep(REST);
                Millicores idle = new Millicores(List.of(agent.handle()));
                Thread.sleep(time);
                figures.add(Scenario.AGENT, Quantity.AGENT_MILLICORES, cluster.name(), idle.average());
                figures.add(Scenario.AGENT, Quantity.PRIVATE_MEMORY, cluster.name(), agent.ownMib());
            }
        }
    }
}
