package dev.synod.faults;

import dev.synod.e2e.judge.Check;
import dev.synod.e2e.judge.History;
import dev.synod.e2e.judge.Judge;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.judge.Shown;
import dev.synod.launcher.Distribution;
import dev.synod.log.LogBackend;
import dev.synod.simulation.check.Violation;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.slf4j.event.Level;

/**
 * The program of {@code tests/faults/run}. It runs rounds of about a minute on the same cluster. The history
 * of a round is checked and forgotten when the round ends, so a long run needs no more memory than a short
 * one.
 */
public final class Faults {
    private static final long ROUND_SECONDS = 60;
    static final String RUNS = "no process ends, and service returns";

    private final Cluster cluster;
    private final Path folder;
    private final Results results;
    private final Injector injector;
    private final DiskTrial diskTrial;
    private final BadMemberTrial badMemberTrial;
    private final Applications applications;
    private final long beganNanos = System.nanoTime();

    private Faults(Cluster cluster, Path folder, long seed, Results results, PrintStream log)
            throws IOException {
        this.cluster = cluster;
        this.folder = folder;
        this.results = results;
        Consumer<String> timed = what -> log.println(Instant.now() + " " + what);
        injector = new Injector(cluster, seed, timed);
        diskTrial = new DiskTrial(cluster, results, timed);
        badMemberTrial = new BadMemberTrial(cluster, results, timed);
        applications = new Applications(cluster);
    }

    /**
     * The arguments are the distribution, an empty folder for all files, the seconds, the seed, and the
     * program slowdisk.
     */
    public static void main(String[] arguments) {
        LogBackend.install().configure(Level.ERROR, false); // clients warn of each lost connection
        Results results = new Results(System.out);
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
            thrown.printStackTrace();
            results.failed(RUNS, thread.getName() + ": " + thrown);
        });
        Path folder = Path.of(arguments[1]).toAbsolutePath();
        try (Cluster cluster = new Cluster(Distribution.in(arguments[0]), Path.of(arguments[4]), folder);
                PrintStream log =
                        new PrintStream(folder.resolve("faults.log").toFile(), StandardCharsets.UTF_8)) {
            cluster.start();
            new Faults(cluster, folder, Long.parseLong(arguments[3]), results, log)
                    .run(Long.parseLong(arguments[2]));
            results.held(RUNS);
        } catch (IOException | InterruptedException | GeneralSecurityException | RuntimeException e) {
            results.failed(RUNS, e.toString());
        }
        System.exit(results.conclude() ? 0 : 1);
    }

    private void run(long seconds) throws IOException, InterruptedException {
        long rounds = Math.ceilDiv(seconds, ROUND_SECONDS);
        for (long round = 1; round <= rounds; round++) {
            round("round-" + round, round % 2 == 1,
                    beganNanos + Duration.ofSeconds(seconds * round / rounds).toNanos());
        }
        results.exercised(injector.injected(), cluster.network.dropped(), cluster.entriesInSnapshots());
    }

    private void round(String name, boolean triesDisks, long untilNanos)
            throws IOException, InterruptedException {
        History history = new History();
        Path file = folder.resolve(name + ".history");
        Moment since;
        Shown shown;
        try (PrintWriter lines = new PrintWriter(Files.newBufferedWriter(file))) {
            applications.start(name, line -> {
                history.add(line);
                lines.println(line);
            });
            applications.awaitService();
            since = Moment.now();
            if (triesDisks) {
                progress(name + ": slow disks");
                diskTrial.run(name);
            } else {
                progress(name + ": one disk hangs");
                badMemberTrial.run(name);
            }
            do {
                injector.injectPair();
                progress("%s: %s faults in all, %s operations acknowledged in this round".formatted(name,
                        injector.injected().values().stream().mapToInt(count -> count).sum(),
                        applications.acknowledged()));
            } while (System.nanoTime() - untilNanos < 0);
            cluster.awaitReady();
            applications.awaitService();
            shown = applications.finish(name);
        }
        boolean passed = judge(name, new Judge(history, shown, 0), since);
        progress(name + (passed ? " passed" : " failed; its history is " + file));
        if (passed) {
            Files.delete(file);
        }
        applications.clear(name);
    }

    private boolean judge(String round, Judge judge, Moment since) {
        boolean passed = true;
        for (Check check : Check.values()) {
            try {
                judge.check(check);
                results.held(check.claim());
            } catch (Violation violation) {
                results.failed(check.claim(), round + ": " + violation.getMessage());
                passed = false;
            }
        }
        results.add(judge.findings(since));
        return passed;
    }

    private void progress(String what) {
        System.out.printf("%5d s  %s%n", Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(), what);
    }
}
