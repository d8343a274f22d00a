package dev.synod.image;

import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.Distribution.Start;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures the start time and the memory of a cluster of one member, alternately with and without the AOT
 * cache.
 */
public final class Measurement {
    private static final int WRITES_BEFORE = 2_000;
    private static final double BUDGET_SECONDS = 1;
    private static final double BUDGET_MIB = 100;

    private final Distribution distribution;
    private final int runs;
    private final int writes;

    private Measurement(Distribution distribution, int runs, int writes) {
        this.distribution = distribution;
        this.runs = runs;
        this.writes = writes;
    }

    /** One kind of start, and its measurements. */
    private record Seen(Start start, List<Double> seconds, List<Double> readyMib, List<Double> readyOwnMib,
            List<Double> loadedMib, List<Double> loadedOwnMib, List<Double> synodctlSeconds) {
        Seen(Start start) {
            this(start, new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(),
                    new ArrayList<>(), new ArrayList<>());
        }
    }

    /**
     * The arguments are the distribution, an empty working folder, the number of starts, and the number of
     * writes.
     */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length != 4) {
            System.err.println("usage: Measurement DISTRIBUTION WORK RUNS WRITES");
            System.exit(64);
        }
        Path work = Files.createDirectories(Path.of(arguments[1]).toAbsolutePath());
        new Measurement(Distribution.in(arguments[0]), Integer.parseInt(arguments[2]),
                Integer.parseInt(arguments[3])).run(work);
    }

    private void run(Path work) throws IOException, InterruptedException, GeneralSecurityException {
        Seen with = new Seen(new Start.Shipped());
        Seen without = new Seen(new Start.Uncached());
        try (SidecarProcess member =
                new SidecarProcess(distribution, work.resolve("alone"), Certificate.make(work), List.of())) {
            member.start(with.start());
            member.awaitStarted();
            SidecarProcess.formCluster(List.of(member));
            try (Application application = new Application(member.endpoint())) {
                application.write(WRITES_BEFORE);
            }
            member.end();
            for (int i = 0; i < runs; i++) {
                System.err.println("measuring: " + (i + 1) + " of " + runs);
                for (Seen seen : i % 2 == 0 ? List.of(with, without) : List.of(without, with)) {
                    observe(member, seen);
                }
            }
        }
        print(with, without);
    }

    private void observe(SidecarProcess member, Seen seen) throws IOException, InterruptedException {
        member.start(seen.start());
        seen.seconds().add(member.awaitReady() / 1e9);
        seen.readyMib().add(member.residentMib());
        seen.readyOwnMib().add(member.ownMib());
        try (Application application = new Application(member.endpoint())) {
            application.write(writes);
        }
        seen.loadedMib().add(member.residentMib());
        seen.loadedOwnMib().add(member.ownMib());
        member.end();
        seen.synodctlSeconds().add(synodctl(seen.start()) / 1e9);
    }

    private long synodctl(Start start) throws IOException, InterruptedException {
        long began = System.nanoTime();
        Process running = distribution.synodctl(start, List.of("--version"))
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        if (!running.waitFor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS) || running.exitValue() != 0) {
            throw new IllegalStateException("synodctl --version failed");
        }
        return System.nanoTime() - began;
    }

    private void print(Seen with, Seen without) {
        System.out.printf(Locale.ROOT, "%nOne member, %d alternating starts of each kind; medians%n", runs);
        System.out.printf(Locale.ROOT, "%-44s %12s %12s %8s%n", "", "AOT cache", "without", "ratio");
        row("start until ready, ms", with.seconds(), without.seconds(), 1_000);
        row("resident memory when ready, MiB", with.readyMib(), without.readyMib(), 1);
        row("  of this, not shared", with.readyOwnMib(), without.readyOwnMib(), 1);
        row("resident memory after " + writes + " writes and reads, MiB", with.loadedMib(),
                without.loadedMib(), 1);
        row("  of this, not shared", with.loadedOwnMib(), without.loadedOwnMib(), 1);
        row("synodctl --version, ms", with.synodctlSeconds(), without.synodctlSeconds(), 1_000);
        System.out.printf(Locale.ROOT,
                "%nLimits: a start takes at most %.0f s: %s; at most %.0f MiB under load: %s%n",
                BUDGET_SECONDS, verdict(median(with.seconds()), BUDGET_SECONDS),
                BUDGET_MIB, verdict(median(with.loadedMib()), BUDGET_MIB));
    }

    private static void row(String what, List<Double> with, List<Double> without, double unit) {
        System.out.printf(Locale.ROOT, "%-44s %12.1f %12.1f %8.2f%n", what, median(with) * unit,
                median(without) * unit, median(with) / median(without));
    }

    private static double median(List<Double> all) {
        List<Double> sorted = all.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1
                ? sorted.get(middle)
                : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    private static String verdict(double value, double most) {
        return value <= most ? "kept" : "EXCEEDED";
    }
}
