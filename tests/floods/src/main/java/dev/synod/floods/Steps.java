package dev.synod.floods;

import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads from the metrics of some processes how long the steps of their event loops are. */
final class Steps {
    private static final Pattern BUCKET =
            Pattern.compile("synod_loop_step_cpu_seconds_bucket\\{le=\"(.+)\"} (\\d+)");
    private static final Pattern MAX = Pattern.compile("\nsynod_loop_step_cpu_seconds_max (.+)");
    private static final double GOAL_SECONDS = 0.05;

    private final List<SidecarProcess> processes;
    private Counts before;

    /** @param atMost the number of steps of at most each length, in seconds */
    private record Counts(TreeMap<Double, Long> atMost, double maxSeconds) {
        long above(double seconds) {
            return atMost.lastEntry().getValue() - atMost.getOrDefault(seconds, 0L);
        }
    }

    Steps(List<SidecarProcess> processes) throws IOException, InterruptedException {
        this.processes = processes;
        this.before = read();
    }

    /** Describes the steps since the last call. The maximum of a process is that of its last minutes. */
    String sinceLast() throws IOException, InterruptedException {
        Counts now = read();
        double longest = now.atMost.keySet().stream().filter(limit -> now.above(limit) == before.above(limit))
                .findFirst().orElseThrow();
        long above = now.above(GOAL_SECONDS) - before.above(GOAL_SECONDS);
        before = now;
        return String.format(Locale.ROOT, "at most %.0f ms, %d above 50 ms",
                1e3 * Math.min(longest, now.maxSeconds), above);
    }

    private Counts read() throws IOException, InterruptedException {
        Calls.hold(1); // a process repeats its last answer for a second
        var atMost = new TreeMap<Double, Long>();
        double max = 0;
        for (SidecarProcess process : processes) {
            URI page = URI.create("http://%s/metrics".formatted(process.address(SidecarProcess.Port.PROBES)));
            try (InputStream in = page.toURL().openStream()) {
                String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                BUCKET.matcher(text).results().forEach(bucket -> atMost.merge(
                        Double.valueOf(bucket.group(1).replace("Inf", "Infinity")),
                        Long.valueOf(bucket.group(2)), Long::sum));
                max = Math.max(max, MAX.matcher(text).results()
                        .mapToDouble(found -> Double.parseDouble(found.group(1))).max().orElseThrow());
            }
        }
        return new Counts(atMost, max);
    }
}
