package dev.synod.bench;

import dev.synod.bench.CloudLoad.Time;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The results of {@link CloudBenchmark}. Thread-safe. */
final class CloudReport {
    /** Operations in a second. */
    static final List<Integer> RATES = List.of(20, 200);
    /** The column of Synod without its Java client. */
    static final String WITH_HOLD = "Synod with Hold";

    private static final List<String> PEERS = List.of("etcd", "ZooKeeper");
    private static final double MEDIAN = 0.5;
    private static final double TAIL = 0.99;

    private record Series(String column, int rate, Time time) {}

    private record Turns(String column, int rate) {}

    private final List<String> columns;
    private final double syncMillis;
    private final double roundTripMillis;
    private final Map<Series, List<Double>> values = new HashMap<>();
    private final Map<Turns, DoubleSummaryStatistics> busy = new HashMap<>();

    CloudReport(List<String> columns, double syncMillis, double roundTripMillis) {
        this.columns = columns;
        this.syncMillis = syncMillis;
        this.roundTripMillis = roundTripMillis;
    }

    synchronized void add(String column, int rate, Time time, double millis) {
        values.computeIfAbsent(new Series(column, rate, time), _ -> new ArrayList<>()).add(millis);
    }

    /** Adds the part of all processors, from 0 to 1, that was busy during one turn. */
    void addBusy(String column, int rate, double part) {
        busy.computeIfAbsent(new Turns(column, rate), _ -> new DoubleSummaryStatistics()).accept(part);
    }

    /** The mean, the median or the 99th percentile; NaN without values. */
    private synchronized double millis(String column, int rate, Time time, Quantity quantity) {
        List<Double> sorted =
                values.getOrDefault(new Series(column, rate, time), List.of()).stream().sorted().toList();
        if (quantity == Quantity.MEAN || sorted.isEmpty()) {
            return sorted.stream().mapToDouble(Double::doubleValue).average().orElse(Double.NaN);
        }
        return sorted.get((int) Math.ceil((quantity == Quantity.P50 ? MEDIAN : TAIL) * sorted.size()) - 1);
    }

    /** One table for each rate. */
    List<Report.Table> tables() {
        List<String> header = new ArrayList<>(List.of("", "limit"));
        header.addAll(columns);
        header.add("against the better peer");
        return RATES.stream().map(
                rate -> new Report.Table("%s operations in a second, ms".formatted(rate), header, rows(rate)))
                .toList();
    }

    private List<List<String>> rows(int rate) {
        Stream<List<String>> times = Stream.of(Quantity.MEAN, Quantity.P50, Quantity.P99)
                .flatMap(of -> Stream.of(Time.values()).map(time -> row(rate, time, of)));
        return Stream.concat(times, Stream.of(busyRow(rate))).toList();
    }

    /** Near 100 %, the times show how long processes wait for a processor. */
    private List<String> busyRow(int rate) {
        List<String> cells = new ArrayList<>(List.of("use of all processors, %", "–"));
        for (String column : columns) {
            DoubleSummaryStatistics turns = busy.get(new Turns(column, rate));
            cells.add(turns == null ? "–" : Long.toString(Math.round(100 * turns.getAverage())));
        }
        cells.add("–");
        return cells;
    }

    private List<String> row(int rate, Time time, Quantity quantity) {
        List<String> cells = new ArrayList<>(List.of(time.title + ": " + quantity.title,
                Report.number(time.syncs * syncMillis + time.roundTrips * roundTripMillis, quantity)));
        columns.forEach(column -> cells.add(Report.number(millis(column, rate, time, quantity), quantity)));
        double peer = PEERS.stream().filter(columns::contains)
                .mapToDouble(column -> millis(column, rate, time, quantity)).min().orElse(Double.NaN);
        cells.add(Ratio.text(peer / millis(Report.SYNOD, rate, time, quantity)));
        return cells;
    }

    /** The medians of single operations at the lower rate, as SVG. */
    String chart() {
        int rate = RATES.getFirst();
        List<Chart.Bar> bars = new ArrayList<>();
        for (Time time : EnumSet.complementOf(EnumSet.of(Time.CHANGE))) {
            columns.stream().filter(column -> column.equals(Report.SYNOD) || PEERS.contains(column)).forEach(
                    column -> bars.add(
                            new Chart.Bar(time.title, column, millis(column, rate, time, Quantity.P50))));
        }
        return Chart.of(
                "Simulated cloud, at %s operations in a second: median in ms, less is better".formatted(rate),
                bars);
    }
}
