package dev.synod.bench;

import java.util.ArrayList;
import java.util.EnumMap;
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

    private record Value(String system, double number) {}

    private final List<String> systems;
    private final Map<Row, List<Value>> values = new EnumMap<>(Row.class);

    /** @param systems the names of the columns; the first is compared with the second */
    LeaseReport(List<String> systems) {
        this.systems = systems;
    }

    synchronized void add(Row row, String system, double number) {
        values.computeIfAbsent(row, wanted -> new ArrayList<>()).add(new Value(system, number));
    }

    /** The medians of all rounds, and their ratio. */
    synchronized Report.Table table() {
        List<String> header = new ArrayList<>(List.of(""));
        header.addAll(systems);
        header.add("against " + systems.get(1));
        List<List<String>> rows = new ArrayList<>();
        for (Row row : values.keySet()) {
            List<String> cells = new ArrayList<>(List.of(row.title));
            systems.forEach(system -> cells.add(number(median(row, system))));
            cells.add(Ratio.text(median(row, systems.get(1)) / median(row, systems.get(0))));
            rows.add(cells);
        }
        return new Report.Table("Time without a working leader, and costs: medians", header, rows);
    }

    private double median(Row row, String system) {
        return Ratio.median(values.getOrDefault(row, List.of()).stream()
                .filter(value -> value.system().equals(system)).map(Value::number).toList());
    }

    private static String number(double value) {
        int decimals = value == 0 || value >= 100 ? 0 : value >= 10 ? 1 : value >= 0.1 ? 2 : 3;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
