package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.SidecarProcess;
import java.time.Duration;

/** Measures an agent whose application has made a few calls, and then only keeps its session. */
final class IdleAgent {
    private static final int CALLS = 10;
    /** The JVM returns the free memory of its start to the system every 5 s. */
    private static final Duration REST = Duration.ofSeconds(11);

    private IdleAgent() {}

    /** Adds the private and the resident memory of a new agent. */
    static void measure(SynodCluster cluster, Figures figures) throws Exception {
        try (SidecarProcess agent = cluster.startAgent(); Client client = cluster.connect(agent)) {
            for (int i = 0; i < CALLS; i++) {
                client.write("agent", LoadRun.VALUE).join();
                client.read("agent").join();
                client.lockAndUnlock("agent");
            }
            Thread.sleep(REST);
            figures.add(Scenario.AGENT, Quantity.PRIVATE_MEMORY, cluster.name(), agent.ownMib());
            figures.add(Scenario.AGENT, Quantity.MEMORY, cluster.name(), agent.residentMib());
        }
    }
}
