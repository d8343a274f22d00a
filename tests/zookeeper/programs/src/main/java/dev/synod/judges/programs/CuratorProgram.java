package dev.synod.judges.programs;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs an application with Curator beside each member, with default settings, and kills leaders. The
 * applications of the other members must not notice it, and all must go on with the same session.
 */
final class CuratorProgram {
    private final Members members = Members.ofEnvironment();
    private final Report report = new Report();

    private CuratorProgram() {}

    /** @param arguments a folder that is not used, and how often to kill the leader */
    public static void main(String[] arguments) throws Exception {
        new CuratorProgram().run(Integer.parseInt(arguments[1]));
    }

    private void run(int kills) throws Exception {
        AtomicInteger lockHolders = new AtomicInteger();
        AtomicInteger leaders = new AtomicInteger();
        List<CuratorApplication> applications = new ArrayList<>();
        for (int port : members.ports()) {
            applications.add(new CuratorApplication(port, lockHolders, leaders));
        }
        for (CuratorApplication application : applications) {
            application.start();
        }
        awaitProgress(applications);
        for (int kill = 1; kill <= kills; kill++) {
            applications.forEach(CuratorApplication::beginRound);
            int killed = members.killLeader();
            awaitProgress(applications);
            List<CuratorApplication> others =
                    applications.stream().filter(application -> application.port() != killed).toList();
            report.note("longest time without a write after the leader on port " + killed + " was killed: "
                    + others.stream().mapToLong(CuratorApplication::pauseMillis).max().orElseThrow()
                    + " ms beside other members");
            for (CuratorApplication other : others) {
                report.check(other.states().isEmpty(), "the application on port " + other.port()
                        + " saw no change of its connection " + other.states());
            }
        }
        for (CuratorApplication application : applications) {
            application.stopWriting();
        }
        for (CuratorApplication application : applications) {
            application.check(report, members.ports());
        }
        for (CuratorApplication application : applications) {
            application.close();
        }
        report.end();
    }

    /** Every application writes, gets the lock and leads once more. */
    private static void awaitProgress(List<CuratorApplication> applications) throws Exception {
        for (CuratorApplication application : applications) {
            application.awaitProgress();
        }
    }
}
