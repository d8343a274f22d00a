package dev.synod.bench;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The results of {@link LeaseBenchmark}. Less is better in each row. Thread-safe. */
final class LeaseReport {
    /** The rows of the table. */
    enum Row {
        SHUTDOWN("the leader stops gracefully, s"),
        KILL("its process is killed, s"),
        FREEZE("it is frozen, with its sidecar, s"),
        API_SERVER("the API server is away for a minute, s"),
        SERVERS("processor time of the servers for 500 idle elections, millicores"),
        IDLE_SERVERS("the same without elections, millicores"),
        CHANGES("changes of the leader in the 500 elections"),
        OVERLAPS("of these, changes with two working leaders"),
        POD_TIME("processor time of an idle pod, millicores"),
        POD_PRIVATE("private memory of a pod, MiB"),
        POD_RESIDENT("resident memory of a pod, MiB");

        private final String title;

        Row(String title) {
            this.title = title;
        }
    }

    private record Value(String system, int round, double number) {}

    private final List<String> systems;
    private final Map<Row, List<Value>> values = new EnumMap<>(Row.class);

    /** @param systems the names of the columns; the first is compared with the second */
    LeaseReport(List<String> systems) {
        this.systems = systems;
    }

    synchronized void add(Row row, String system, int round, double number) {
        values.computeIfAbsent(row, wanted -> new ArrayList<>()).add(new Value(system, round, number));
    }

    /** The median of all rounds, and that of the ratios of the rounds. */
    synchronized Report.Table table() {
        List<String> header = new ArrayList<>(List.of(""));
        header.addAll(systems);
        header.add("against " + systems.get(1));
        List<List<String>> rows = new ArrayList<>();
        for (Row row : values.keySet()) {
            List<String> cells = new ArrayList<>(List.of(row.title));
            for (String system : systems) {
                List<Double> all = byRound(row, system).values().stream().flatMap(List::stream).toList();
                cells.add(number(Ratio.median(all)));
            }
            Map<Integer, Double> ours = medians(row, systems.get(0));
            cells.add(Ratio.text(Ratio.of(ours, medians(row, systems.get(1)), false).median()));
            rows.add(cells);
        }
        return new Report.Table("Time without a working leader, and costs: medians", header, rows);
    }

    private Map<Integer, List<Double>> byRound(Row row, String system) {
        Map<Integer, List<Double>> rounds = new HashMap<>();
        values.getOrDefault(row, List.of()).stream().filter(value -> value.system().equals(system)).forEach(
                value -> rounds.computeIfAbsent(value.round(), round -> new ArrayList<>())
                        .add(value.number()));
        return rounds;
    }

    private Map<Integer, Double> medians(Row row, String system) {
        Map<Integer, Double> medians = new HashMap<>();
        byRound(row, system).forEach((round, numbers) -> medians.put(round, Ratio.median(numbers)));
        return medians;
    }

    private static String number(double value) {
        int decimals = value == 0 || value >= 100 ? 0 : value >= 10 ? 1 : value >= 0.1 ? 2 : 3;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
