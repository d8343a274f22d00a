package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.SidecarProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures new agents that have almost nothing to do. */
final class IdleAgent {
    private static final int CALLS = 50;
    /** The JVM returns the free memory of its start to the system every 5 s. */
    private static final Duration REST = Duration.ofSeconds(11);
    /** With TLS, a gate refuses to forward to 127.0.0.1. */
    private static final String POD_ADDRESS = "192.0.2.1";

    private IdleAgent() {}

    /**
     * Adds the time of the start, the processor time while it is idle for this time, and the memory. The
     * application makes a few rounds of a write, a read and a lock, whose median is added too, and then only
     * holds a lock.
     */
    static void measure(SynodCluster cluster, Duration time, Figures figures) throws Exception {
        try (SidecarProcess agent = cluster.launchAgent()) {
            figures.add(Scenario.AGENT, Quantity.START, cluster.name(), agent.awaitReady() / 1e9);
            figures.add(Scenario.AGENT, Quantity.START_TIME, cluster.name(),
                    Kernel.processorTime(agent.handle()).toNanos() / 1e9);
            try (Client client = cluster.connect(agent)) {
                List<Double> millis = new ArrayList<>();
                for (int i = 0; i < CALLS; i++) {
                    long began = System.nanoTime();
                    client.write("agent", LoadRun.VALUE).join();
                    client.read("agent").join();
                    client.lock("agent").release();
                    millis.add((System.nanoTime() - began) / 1e6);
                }
                figures.add(Scenario.AGENT, Quantity.P50, cluster.name(), Ratio.median(millis));
                client.hold("agent");
                Thread.sleep(REST);
                Millicores idle = new Millicores(List.of(agent.handle()));
                Thread.sleep(time);
                figures.add(Scenario.AGENT, Quantity.AGENT_MILLICORES, cluster.name(), idle.average());
                figures.add(Scenario.AGENT, Quantity.PRIVATE_MEMORY, cluster.name(), agent.ownMib());
            }
        }
    }

    /** Adds how long an agent with a gate takes to start. Its application does not listen yet. */
    static void measureStartWithGate(SynodCluster cluster, Figures figures) throws Exception {
        Kernel.addAddress(POD_ADDRESS);
        try (SidecarProcess agent = cluster.launchAgent("--election=agent", "--pod-uid=agent",
                "--pod-address=" + POD_ADDRESS, "--leader-port=8080", "--leader-route=true")) {
            figures.add(Scenario.AGENT_GATE, Quantity.START, cluster.name(), agent.awaitReady() / 1e9);
        }
    }
}
