package dev.synod.faults;

import dev.synod.client.Coordination;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import dev.synod.log.LogBackend;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.event.Level;

/**
 * The program of {@code tests/faults/run --upgrade-from}. It upgrades new clusters of an earlier release
 * member by member, while clients behind an agent of each release hold locks and run a job.
 */
public final class Upgrades {
    private static final String KEEPS_LOCKS = "an upgrade costs no lock";
    private static final String STARTS_ONCE = "no planned time starts twice";

    private Upgrades() {}

    /** The arguments are those of {@link Faults}, with a count for the seconds, and the earlier release. */
    public static void main(String[] arguments) {
        LogBackend.install().configure(Level.ERROR, false);
        Results results = new Results(System.out);
        Distribution current = Distribution.in(arguments[0]);
        Random random = new Random(Long.parseLong(arguments[3]));
        for (int number = 1; number <= Integer.parseInt(arguments[2]); number++) {
            String name = "upgrade-" + number;
            try (Cluster cluster = new Cluster(Distribution.in(arguments[5]), Path.of(arguments[4]),
                    Files.createDirectory(Path.of(arguments[1], name).toAbsolutePath()))) {
                cluster.install(cluster.agents.getLast(), current);
                cluster.start();
                upgrade(cluster, current, random, results, name);
                results.held(Faults.RUNS);
            } catch (IOException | InterruptedException | GeneralSecurityException | RuntimeException e) {
                results.failed(Faults.RUNS, name + ": " + e);
            }
        }
        System.exit(results.conclude() ? 0 : 1);
    }

    private static void upgrade(Cluster cluster, Distribution current, Random random, Results results,
            String name) throws IOException, InterruptedException {
        List<Instant> starts = new CopyOnWriteArrayList<>();
        List<SidecarProcess> order = new ArrayList<>(cluster.members);
        Collections.shuffle(order, random); // so that members of each release follow leaders of the other
        try (var holders = new Holders(name)) {
            for (SidecarProcess agent : cluster.agents) {
                Coordination client = holders.holdAt(agent);
                var _ = client.job("report", "@every 2s").start(run -> starts.add(run.planned()));
            }
            for (SidecarProcess member : order) {
                member.end();
                cluster.install(member, current);
                member.start(new Distribution.Start.Shipped());
                cluster.awaitReady();
                int before = starts.size();
                cluster.await("three more runs of the job", () -> starts.size() >= before + 3);
            }
            holders.awaitWrites(cluster);
            holders.checkKept(results, KEEPS_LOCKS, name);
        }
        results.check(STARTS_ONCE, Set.copyOf(starts).size() == starts.size(), name + ": " + starts);
        System.out.printf("%s: %s, %s runs of the job, load %.1f%n", name, order, starts.size(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }
}
