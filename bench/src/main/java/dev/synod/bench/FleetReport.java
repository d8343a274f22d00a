package dev.synod.bench;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The results of {@link FleetBenchmark}, and their goals. */
final class FleetReport {
    /** The size for the rows that need no crowd. */
    static final int NO_CROWD = 0;

    private static final String NONE = "–";

    /** The rows of the tables. */
    enum Row {
        MEMBERS_TIME("idle: processor time of all members", "%,.0fm", "half of the better peer"),
        CLIENTS_TIME("idle: processor time of the simulated clients", "%,.0fm", NONE),
        MEMORY("idle: resident memory of the largest member, MiB", "%,.0f", NONE),
        NOTIFY("one change reaches all clients, s", "%.2f", "0.5"),
        KEEPERS("the leader is killed: clients that keep their lock", "%,.0f", "all"),
        MARGIN("the shortest time for which a lock was still guaranteed, s", "%.1f", NONE),
        MEMORY_AFTER("resident memory of the largest member after that, MiB", "%,.0f", NONE),
        COPIES("copies of one change that an agent gets for 100 equal watches", "%.0f", "1"),
        LATENESS("lateness of a job: 90th percentile, s", "%.3f", "0.05"),
        TRIGGER("a trigger reaches its replica: 90th percentile, s", "%.3f", "0.1"),
        PAUSE("a pause or its end takes effect: 90th percentile, s", "%.3f", "0.1"),
        STOP("a stop reaches its replica: 90th percentile, s", "%.3f", "0.1"),
        THOUSAND("1,000 jobs are due in one second: the last one starts, s", "%.2f", "0.5");

        private final String title;
        private final String format;
        private final String goal;

        Row(String title, String format, String goal) {
            this.title = title;
            this.format = format;
            this.goal = goal;
        }
    }

    /** The values by number of clients, row and system. */
    private final Map<Integer, Map<Row, Map<String, Double>>> values = new TreeMap<>();

    void set(int clients, Row row, String system, double value) {
        values.computeIfAbsent(clients, _ -> new EnumMap<>(Row.class))
                .computeIfAbsent(row, _ -> new LinkedHashMap<>()).put(system, value);
    }

    /** One table for each number of clients. */
    List<Report.Table> tables() {
        return values.entrySet().stream().map(size -> table(size.getKey(), size.getValue())).toList();
    }

    private static Report.Table table(int clients, Map<Row, Map<String, Double>> measured) {
        Set<String> systems = new LinkedHashSet<>();
        measured.values().forEach(row -> systems.addAll(row.keySet()));
        List<List<String>> rows = new ArrayList<>();
        measured.forEach((row, bySystem) -> rows.add(line(row.title, systems.stream()
                .map(system -> bySystem.containsKey(system)
                        ? String.format(Locale.ROOT, row.format, bySystem.get(system))
                        : NONE)
                .toList(), row.goal)));
        return new Report.Table(
                clients == NO_CROWD ? "Watches and jobs" : String.format(Locale.ROOT, "%,d clients", clients),
                line("", List.copyOf(systems), "goal"), rows);
    }

    private static List<String> line(String first, List<String> cells, String last) {
        List<String> line = new ArrayList<>(List.of(first));
        line.addAll(cells);
        line.add(last);
        return line;
    }
}
