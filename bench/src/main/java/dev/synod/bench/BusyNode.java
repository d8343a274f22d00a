package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Client.SessionHealth;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts an agent with a low CPU request, while busy programs have requested the rest of the processors. The
 * members and the client stand for other nodes, so they get the time that they need.
 */
final class BusyNode implements AutoCloseable {
    /** How long the agent must keep its lock. */
    static final Duration HELD = Duration.ofMinutes(10);

    private static final int AGENT_MILLICORES = 20;

    private final List<Process> busy = new ArrayList<>();
    private final List<Quota> requests = new ArrayList<>();

    private BusyNode() {}

    /** Adds the times of the start and of the first lock, and fails if the session was ever in doubt. */
    static void measure(SynodCluster cluster, Figures figures) throws Exception {
        try (BusyNode node = new BusyNode()) {
            node.fill();
            long began = System.nanoTime();
            SidecarProcess agent = cluster.launchAgent();
            node.requests.add(Quota.request(agent.handle(), AGENT_MILLICORES));
            figures.add(Scenario.BUSY_NODE, Quantity.START, cluster.name(), agent.awaitReady() / 1e9);
            try (Client client = cluster.connect(agent)) {
                client.hold("busy");
                figures.add(Scenario.BUSY_NODE, Quantity.FIRST_LOCK, cluster.name(),
                        (System.nanoTime() - began) / 1e9);
                Thread.sleep(HELD);
                if (client.worstStanding() != SessionHealth.STEADY) {
                    throw new IllegalStateException("the session was " + client.worstStanding());
                }
            }
        }
    }

    /** Each program ends with this process, because its input ends then. */
    private void fill() throws IOException {
        int processors = Runtime.getRuntime().availableProcessors();
        for (int i = 0; i < processors; i++) {
            Process program = new ProcessBuilder("bash", "-c", "until read -rt 0; do :; done").start();
            busy.add(program);
            requests.add(Quota.request(program.toHandle(), 1_000 - AGENT_MILLICORES / processors));
        }
    }

    @Override
    public void close() throws IOException {
        for (Quota request : requests) {
            request.close();
        }
        busy.forEach(Process::destroyForcibly);
    }
}
