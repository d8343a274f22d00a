package dev.synod.bench;

import dev.synod.bench.Report.Row;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Compares the results of a run with the goals for the performance of Synod. */
final class Goals {
    /** The scenarios that the goals need. */
    static final Set<Scenario> SCENARIOS = Set.of(Scenario.WRITE_RATE, Scenario.LOCKS_RATE,
            Scenario.WRITE_256, Scenario.LOCKS_64, Scenario.WATCH_1000, Scenario.BARE_WATCH_1000,
            Scenario.KEYS_1000, Scenario.KEYS_100000, Scenario.KEYS_1000000, Scenario.CAPACITY_KEYS,
            Scenario.CAPACITY_NODES, Scenario.AGENT, Scenario.KILLED, Scenario.STOPPED);
    /** The scenarios whose goals do not depend on the peers. */
    static final Set<Scenario> WITHOUT_PEERS = Set.of(Scenario.KEYS_1000, Scenario.KEYS_1000000);

    private final Report report;

    private Goals(Report report) {
        this.report = report;
    }

    /** One row for each goal, also if it was not measured. */
    static Report.Table of(Report report) {
        return new Report.Table("Goals",
                List.of("", Report.SYNOD, "compared with", "figure", "goal", "result"),
                new Goals(report).rows());
    }

    private List<List<String>> rows() {
        return List.of(
                againstPeer(Row.titled(Scenario.WRITE_RATE, Quantity.P99), 1.5),
                againstPeer(Row.titled(Scenario.WRITE_RATE, Quantity.P50), 1),
                againstPeer(Row.titled(Scenario.LOCKS_RATE, Quantity.P50), 1),
                againstPeer(Row.titled(Scenario.WRITE_RATE, Quantity.MEMBERS_TIME), 1.25),
                againstPeer(Row.titled(Scenario.LOCKS_RATE, Quantity.MEMBERS_TIME), 1),
                againstPeer(new Row(Scenario.WRITE_256), 2),
                againstPeer(new Row(Scenario.LOCKS_64), 1.5),
                againstPeer(new Row(Scenario.WATCH_1000), 1.1),
                againstPeer(new Row(Scenario.BARE_WATCH_1000), 1.1),
                againstFewKeys(Scenario.KEYS_100000, 0.9),
                againstFewKeys(Scenario.KEYS_1000000, 0.8),
                againstPeer(Row.titled(Scenario.KEYS_100000, Quantity.START), 0.6),
                absolute(new Row(Scenario.CAPACITY_KEYS), 200_000),
                absolute(new Row(Scenario.CAPACITY_NODES), 35_000),
                absolute(new Row(Scenario.AGENT), 35),
                absolute(Report.LOADED_MEMORY, 125),
                slowest(Scenario.KILLED, 3),
                slowest(Scenario.STOPPED, 2));
    }

    private double ours(Row row) {
        return report.figures().median(row.scenario(), row.quantity(), Report.SYNOD);
    }

    private double betterPeer(Row row) {
        return report.betterPeer(row)
                .map(peer -> report.figures().median(row.scenario(), row.quantity(), peer))
                .orElse(Double.NaN);
    }

    private List<String> againstPeer(Row row, double goal) {
        return ratio(row, ours(row), betterPeer(row), goal);
    }

    private List<String> againstFewKeys(Scenario many, double goal) {
        Row row = new Row("writes with " + many.title + ", against 1,000 keys", many, Quantity.WRITES);
        return ratio(row, ours(row), ours(Row.titled(Scenario.KEYS_1000, Quantity.WRITES)), goal);
    }

    private List<String> slowest(Scenario fault, double goal) {
        Collection<Double> all = report.figures().of(fault, Quantity.OUTAGE, Report.SYNOD).values();
        Row row = new Row(
                "%s: slowest of %d, against the median of the peer".formatted(fault.title, all.size()),
                fault, Quantity.OUTAGE);
        return ratio(row, all.stream().reduce(Double::max).orElse(Double.NaN), betterPeer(row), goal);
    }

    private static List<String> ratio(Row row, double ours, double other, double goal) {
        double ratio = row.quantity().moreIsBetter ? ours / other : other / ours;
        return List.of(row.heading(), Report.number(ours, row.quantity()),
                Report.number(other, row.quantity()),
                times(ratio), times(goal), result(ratio, ratio >= goal));
    }

    private List<String> absolute(Row row, int goal) {
        double ours = ours(row);
        String figure = Report.number(ours, row.quantity());
        return List.of(row.heading(), figure, "–", figure, String.format(Locale.ROOT, "%,d", goal),
                result(ours, row.quantity().moreIsBetter ? ours >= goal : ours <= goal));
    }

    private static String times(double ratio) {
        return Double.isNaN(ratio) ? "–" : String.format(Locale.ROOT, "%.2f×", ratio);
    }

    private static String result(double figure, boolean isMet) {
        return Double.isNaN(figure) ? "not measured" : isMet ? "met" : "missed";
    }
}
