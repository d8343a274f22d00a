package dev.synod.simulation.report;

import com.google.gson.JsonObject;
import dev.synod.simulation.port.Counters;
import dev.synod.simulation.port.Counters.Group;
import dev.synod.simulation.port.FaultFamily;
import dev.synod.simulation.port.FaultKind;
import dev.synod.simulation.port.RunResult;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The measurements of a batch. Not thread-safe: each thread has its own, which are added up. */
public final class Figures {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final String ROW = "  %-13s %7s %13s %19s %19s  %s";

    private final Counters counters = new Counters();
    private long passed;
    private long failed;
    private long unrecoverable;
    private long simulatedNanos;
    private long coreNanos;

    /** Creates empty measurements, in which every kind of fault has a count of 0. */
    public Figures() {
        for (FaultKind kind : FaultKind.values()) {
            counters.add(Group.FAULT, kind.name(), 0);
        }
        for (FaultFamily family : FaultFamily.values()) {
            if (family != FaultFamily.NOISE) { // these are random events, which are counted as consequences
                counters.add(Group.FAMILY, family.name(), 0);
            }
        }
    }

    /** Adds a run. */
    public void add(RunResult result) {
        counters.addAll(result.counters());
        if (result.passed()) {
            passed++;
        } else {
            failed++;
        }
        unrecoverable += result.unrecoverable() ? 1 : 0;
        simulatedNanos += result.simulatedNanos();
    }

    /** The processor time of all runs. */
    public void setCoreNanos(long nanos) {
        coreNanos = nanos;
    }

    /** Adds the processor time of a run. */
    public void addCoreNanos(long nanos) {
        coreNanos += nanos;
    }

    /** The sums of all counts. */
    public Counters counters() {
        return counters;
    }

    /** Runs. */
    public long seeds() {
        return passed + failed;
    }

    /** The number of runs without an error. */
    public long passed() {
        return passed;
    }

    /** The number of runs with an error. */
    public long failed() {
        return failed;
    }

    /** The number of runs whose faults left no core, which the atlas allows. */
    public long unrecoverable() {
        return unrecoverable;
    }

    /** The simulated time of all runs. */
    public double simulatedSeconds() {
        return simulatedNanos / NANOS_PER_SECOND;
    }

    private double coreSeconds() {
        return coreNanos / NANOS_PER_SECOND;
    }

    private double perSimulatedSecond(String total) {
        return simulatedNanos == 0 ? 0 : counters.get(Group.TOTAL, total) / simulatedSeconds();
    }

    private double perSimulatedMinute(String total) {
        return 60 * perSimulatedSecond(total);
    }

    /**
     * Describes the averages that are too low for a large batch. A batch with too few faults shows little.
     */
    public List<String> tooGentle() {
        List<String> words = new ArrayList<>();
        demand(words, "client operations per simulated second", perSimulatedSecond(RunResult.OPERATIONS), 20);
        demand(words, "messages per simulated second", perSimulatedSecond(RunResult.MESSAGES), 80);
        demand(words, "leader changes per simulated minute", perSimulatedMinute(RunResult.LEADER_CHANGES), 1);
        demand(words, "faults per simulated minute", perSimulatedMinute(RunResult.FAULTS), 5);
        return words;
    }

    private static void demand(List<String> words, String what, double is, double least) {
        if (is < least) {
            words.add(Numbers.decimal(is, 1) + " " + what + ", fewer than " + Numbers.decimal(least, 0));
        }
    }

    private double perCoreSecond(double amount) {
        return coreNanos == 0 ? 0 : amount / coreSeconds();
    }

    private double eventsPerCoreSecond() {
        return perCoreSecond((double) counters.get(Group.TOTAL, RunResult.EVENTS));
    }

    /** The first line of a table of {@link #row}s. */
    public static String heading() {
        return ROW.formatted("subject", "seeds", "core-seconds", "events/core-s", "simulated s/core-s",
                "coverage");
    }

    /** The speed of one subject, and whether its coverage is checked. */
    public String row(String subject, boolean isJudged) {
        return ROW.formatted(subject, Numbers.grouped(seeds()), Numbers.decimal(coreSeconds(), 1),
                Numbers.grouped(Math.round(eventsPerCoreSecond())),
                Numbers.grouped(Math.round(perCoreSecond(simulatedSeconds()))),
                isJudged ? "checked" : "not checked");
    }

    /** The measurements as a few lines of text. */
    public String text() {
        StringBuilder text = new StringBuilder();
        line(text, "seeds", Numbers.grouped(seeds()) + ", of them unrecoverable by design " + unrecoverable);
        line(text, "simulated", Numbers.decimal(simulatedSeconds() / 3_600, 2) + " hours in "
                + Numbers.decimal(coreSeconds(), 1) + " core-seconds");
        line(text, "speed", Numbers.grouped(Math.round(perCoreSecond(simulatedSeconds())))
                + " simulated seconds and " + Numbers.grouped(Math.round(eventsPerCoreSecond()))
                + " events per core-second");
        line(text, "load",
                Numbers.decimal(perSimulatedSecond(RunResult.OPERATIONS), 1) + " client operations and "
                        + Numbers.decimal(perSimulatedSecond(RunResult.MESSAGES), 1)
                        + " messages per simulated second");
        line(text, "trouble",
                Numbers.decimal(perSimulatedMinute(RunResult.LEADER_CHANGES), 1) + " leader changes and "
                        + Numbers.decimal(perSimulatedMinute(RunResult.FAULTS), 1)
                        + " faults per simulated minute");
        line(text, "checked",
                Numbers.grouped(counters.get(Group.TOTAL, RunResult.DECIDED)) + " decided entries");
        return text.toString();
    }

    private static void line(StringBuilder text, String name, String value) {
        text.append("  ").append(name).append(" ".repeat(Math.max(1, 11 - name.length()))).append(value)
                .append('\n');
    }

    /** Adds the measurements to a JSON object. */
    public void write(JsonObject json) {
        json.addProperty("seeds", seeds());
        json.addProperty("passed", passed);
        json.addProperty("failed", failed);
        json.addProperty("unrecoverable", unrecoverable);
        json.addProperty("simulatedHours", rounded(simulatedSeconds() / 3_600));
        json.addProperty("coreSeconds", rounded(coreSeconds()));
        json.addProperty("simulatedSecondsPerCoreSecond", rounded(perCoreSecond(simulatedSeconds())));
        json.addProperty("eventsPerCoreSecond", rounded(eventsPerCoreSecond()));
        json.addProperty("clientOperationsPerSimulatedSecond",
                rounded(perSimulatedSecond(RunResult.OPERATIONS)));
        json.addProperty("messagesPerSimulatedSecond", rounded(perSimulatedSecond(RunResult.MESSAGES)));
        json.addProperty("leaderChangesPerSimulatedMinute",
                rounded(perSimulatedMinute(RunResult.LEADER_CHANGES)));
        json.addProperty("faultsPerSimulatedMinute", rounded(perSimulatedMinute(RunResult.FAULTS)));
        json.addProperty("decidedEntriesChecked", counters.get(Group.TOTAL, RunResult.DECIDED));
    }

    /** A number with three decimals; null for one that JSON cannot express. */
    private static @Nullable BigDecimal rounded(double value) {
        return Double.isFinite(value) ? new BigDecimal(Numbers.decimal(value, 3)) : null;
    }
}
