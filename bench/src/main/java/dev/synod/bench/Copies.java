package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.SidecarProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Counts the copies of a change that one agent receives for many equal watches. */
final class Copies {
    private static final int WATCHES = 100;
    private static final String KEY = "copied";
    /** So large that all other bytes that the agent reads do not count. */
    private static final byte[] VALUE = new byte[100_000];
    private static final int CHANGES = 5;

    private Copies() {}

    /** Each watch has a client and a connection of its own. */
    static double measure(SynodCluster cluster) throws Exception {
        List<Client> watchers = new ArrayList<>();
        var notified = new Semaphore(0);
        try (SidecarProcess agent = cluster.startAgent(); Client writer = cluster.connect(0)) {
            try {
                while (watchers.size() < WATCHES) {
                    watchers.add(cluster.connect(agent));
                    watchers.getLast().watch(KEY, notified::release);
                }
                List<Double> copies = new ArrayList<>();
                for (int i = 0; i < CHANGES; i++) {
                    long before = Kernel.readBytes(agent.handle());
                    writer.write(KEY, VALUE).join();
                    if (!notified.tryAcquire(WATCHES, 1, TimeUnit.MINUTES)) {
                        throw new IllegalStateException("not all watches behind an agent were notified");
                    }
                    copies.add((double) (Kernel.readBytes(agent.handle()) - before) / VALUE.length);
                }
                return Ratio.median(copies);
            } finally {
                watchers.forEach(Client::close);
            }
        }
    }
}
