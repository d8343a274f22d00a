package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of one run.
 *
 * @param systems the versions of the systems by name, in the order of the columns
 */
record Report(Machine machine, Map<String, String> systems, Options options, Figures figures) {
    /** The measured build of Synod. */
    static final String SYNOD = "Synod";
    /** The same cluster, called with the Go client of Synod. */
    static final String SYNOD_FROM_GO = "Synod from Go";
    /** The cluster of etcd, called with its own client for Go. */
    static final String ETCD_FROM_GO = "etcd from Go";
    /** The other build of Synod, for comparison. */
    static final String OTHER_BUILD = "other build";
    /** The same build, with access rules. */
    static final String WITH_RULES = "cluster with access rules";
    /** The same build, with {@code --optimizing-compiler}. */
    static final String OPTIMIZING = "optimizing compiler";
    /** The same build, started without its AOT cache. */
    static final String UNCACHED = "cluster without AOT cache";
    /** If other processes use more of the processors, they may have changed the results. */
    private static final double OTHERS_MOST_PERCENT = 10;
    /** The writes with a fixed rate follow those at full speed, so this is the memory after both. */
    static final Row LOADED_MEMORY =
            new Row("resident memory of a member, loaded", Scenario.WRITES_AT_200, Quantity.MEMORY);

    /** A row with one value for each system. */
    record Row(String title, Scenario scenario, Quantity quantity) {
        Row(Scenario scenario, Quantity quantity) {
            this(scenario.title, scenario, quantity);
        }

        Row(Scenario scenario) {
            this(scenario, scenario.headline);
        }

        /** A row whose title also names the quantity. */
        static Row titled(Scenario scenario, Quantity quantity) {
            return new Row(scenario.title + ": " + quantity.title, scenario, quantity);
        }

        /** The title with the unit. */
        String heading() {
            return title + (quantity.unit.isEmpty() ? "" : ", " + quantity.unit);
        }
    }

    /**
     * Rows of one kind.
     *
     * @param plotted whether the page has a plot for each row
     */
    record Section(String title, boolean plotted, List<Row> rows) {}

    /** A section as text: a heading for each column, then the cells. */
    record Table(String title, List<String> header, List<List<String>> rows) {}

    /** The rows with measured values. */
    List<Section> sections() {
        List<Row> speed = new ArrayList<>(headlines(false));
        speed.add(new Row("write of 256 B, 256 in flight, with snapshots: 99th percentile",
                Scenario.WRITE_256,
                Quantity.P99));
        speed.add(new Row("resident memory of a member, idle", Scenario.START, Quantity.MEMORY));
        speed.add(LOADED_MEMORY);
        speed.add(new Row("resident memory of a member, 10,000 idle sessions", Scenario.IDLE_10000,
                Quantity.MEMORY));
        speed.add(new Row("bytes on the wire, a second with 10,000 idle sessions", Scenario.IDLE_10000,
                Quantity.WIRE_BYTES));
        List<Section> all = new ArrayList<>();
        all.add(new Section("Speed and memory", true, speed));
        all.add(new Section("At a fixed rate, with the time from when each operation should have started",
                true,
                rows(Scenario.atFixedRate(), Quantity.RATE, Quantity.P50, Quantity.P99, Quantity.P999)));
        all.add(cold());
        all.add(new Section("With many objects", true, rows(Scenario.withObjects(), Quantity.WRITES,
                Quantity.READS, Quantity.LOCKS, Quantity.START, Quantity.MEMORY)));
        all.add(new Section("Speed with the client of ZooKeeper", false,
                headlines(true)));
        all.add(new Section("Processor time of the members for each operation", false,
                Scenario.loads().stream().filter(load -> load.headline != Quantity.MEMBERS_TIME)
                        .map(load -> new Row(load, Quantity.MEMBERS_TIME)).toList()));
        all.add(new Section("Processor time of the clients for each operation", false,
                Scenario.loads().stream().filter(load -> load.headline == Quantity.RATE)
                        .map(load -> new Row(load, Quantity.CLIENTS_TIME)).toList()));
        all.add(new Section("Garbage and snapshots of one member", false,
                rows(Stream
                        .concat(Stream.of(Scenario.WRITE_256, Scenario.WRITES_AT_200, Scenario.LOCKS_AT_200),
                                Scenario.withObjects().stream())
                        .toList(), Quantity.COSTS.toArray(Quantity[]::new))));
        all.add(new Section("Syncs to disk of all members for each operation", false,
                writes(Quantity.SYNCS)));
        all.add(new Section("Bytes to disk of all members for each operation", false,
                writes(Quantity.DISK_BYTES)));
        all.add(new Section("Bytes on the wire for each operation", false, writes(Quantity.WIRE_BYTES)));
        return all.stream().map(this::measured).filter(section -> !section.rows().isEmpty()).toList();
    }

    private static Section cold() {
        List<Row> rows = new ArrayList<>(rows(List.of(Scenario.COLD, Scenario.COLD_3MS), Quantity.P50,
                Quantity.P99, Quantity.MILLICORES, Quantity.IDLE_MILLICORES));
        rows.addAll(rows(List.of(Scenario.AGENT, Scenario.AGENT_GATE), Quantity.AGENT_MILLICORES,
                Quantity.PRIVATE_MEMORY, Quantity.START, Quantity.START_TIME, Quantity.P50));
        return new Section("New clusters and agents", true, rows);
    }

    private static List<Row> headlines(boolean ofZooKeeper) {
        return Stream.of(Scenario.values())
                .filter(scenario -> (scenario.protocol == Scenario.Protocol.ZOOKEEPER) == ofZooKeeper)
                .filter(scenario -> scenario.objects().isEmpty() && !scenario.isCold())
                .filter(scenario -> !Scenario.atFixedRate().contains(scenario))
                .map(Row::new).toList();
    }

    private static List<Row> writes(Quantity quantity) {
        return Stream.of(Scenario.LOCK_1, Scenario.WRITE_1, Scenario.WRITE_256, Scenario.WRITES_AT_20,
                Scenario.WRITES_AT_200)
                .map(scenario -> new Row(scenario, quantity)).toList();
    }

    private static List<Row> rows(List<Scenario> scenarios, Quantity... quantities) {
        return scenarios.stream().flatMap(scenario -> Stream.of(quantities)
                .map(quantity -> Row.titled(scenario, quantity)))
                .toList();
    }

    private Section measured(Section section) {
        return new Section(section.title(), section.plotted(), section.rows().stream()
                .filter(row -> figures.has(row.scenario(), row.quantity())).toList());
    }

    /** The sections with medians, and ratios to the better peer and to another build. */
    List<Table> tables() {
        return tables(sections(), Ratio::toString);
    }

    /** The figures for the documentation, one in each cell; none if none of them was measured. */
    List<Table> summary() {
        List<Row> rows = new ArrayList<>(rows(Scenario.atFixedRate(), Quantity.P50,
                Quantity.P99, Quantity.MEMBERS_TIME));
        Stream.of(Scenario.LOCK_1, Scenario.LOCKS_64, Scenario.WATCH_1000).map(Row::new).forEach(rows::add);
        for (Scenario scenario : List.of(Scenario.WRITE_256, Scenario.READ_256)) {
            rows.add(new Row(scenario));
            rows.add(new Row("the same: processor time of the members", scenario, Quantity.MEMBERS_TIME));
            rows.add(new Row("the same: processor time of the clients", scenario, Quantity.CLIENTS_TIME));
        }
        rows.add(LOADED_MEMORY);
        return forDocs(Options.areCold(options.scenarios()) ? cold() : new Section("Summary", false, rows));
    }

    /** The same for the failures of the leader. */
    List<Table> outages() {
        return forDocs(new Section("When the leading member fails", false,
                List.of(new Row(Scenario.KILLED), new Row(Scenario.STOPPED))));
    }

    private List<Table> forDocs(Section section) {
        Section known = measured(section);
        return tables(known.rows().isEmpty() ? List.of() : List.of(known),
                ratio -> Ratio.text(ratio.median()));
    }

    private List<Table> tables(List<Section> sections, Function<Ratio, String> text) {
        List<Table> tables = new ArrayList<>();
        boolean compared = systems.containsKey(SYNOD);
        for (Section section : sections) {
            List<String> header = new ArrayList<>(List.of(""));
            header.addAll(systems.keySet());
            if (compared && !peers().isEmpty()) {
                header.add("against the better peer");
            }
            if (hasGo()) {
                header.add("from Go, against etcd from Go");
            }
            if (compared) {
                comparedVariants().forEach(name -> header.add("against the " + name));
            }
            tables.add(new Table(section.title(), header,
                    section.rows().stream().map(row -> cells(row, text)).toList()));
        }
        return tables;
    }

    private boolean hasGo() {
        return systems.containsKey(SYNOD_FROM_GO) && systems.containsKey(ETCD_FROM_GO);
    }

    /** Each client of a peer counts as a peer, so that Synod is compared with the faster one. */
    private List<String> peers() {
        return systems.keySet().stream()
                .filter(name -> !name.equals(SYNOD) && !name.equals(SYNOD_FROM_GO))
                .filter(name -> !variants().contains(name)).toList();
    }

    /** The measured variants of Synod. */
    private List<String> variants() {
        return Stream.of(OTHER_BUILD, WITH_RULES, OPTIMIZING, UNCACHED).filter(systems::containsKey).toList();
    }

    /** The optimizing compiler is a choice that users have, so its column needs no ratio. */
    private List<String> comparedVariants() {
        return variants().stream().filter(name -> !name.equals(OPTIMIZING)).toList();
    }

    private List<String> cells(Row row, Function<Ratio, String> text) {
        List<String> cells = new ArrayList<>();
        cells.add(row.heading());
        systems.keySet().forEach(name -> cells.add(number(
                figures.median(row.scenario(), row.quantity(), name), row.quantity())));
        if (systems.containsKey(SYNOD)) {
            if (!peers().isEmpty()) {
                cells.add(betterPeer(row).map(peer -> ratio(row, SYNOD, peer)).map(text).orElse("–"));
            }
            if (hasGo()) {
                cells.add(text.apply(ratio(row, SYNOD_FROM_GO, ETCD_FROM_GO)));
            }
            comparedVariants().forEach(name -> cells.add(text.apply(ratio(row, SYNOD, name))));
        }
        return cells;
    }

    /** The peer with the better median; empty if none was measured. */
    private Optional<String> betterPeer(Row row) {
        Comparator<String> byMedian =
                Comparator.comparingDouble(name -> figures.median(row.scenario(), row.quantity(), name));
        return peers().stream()
                .filter(name -> !figures.of(row.scenario(), row.quantity(), name).isEmpty())
                .min(row.quantity().moreIsBetter ? byMedian.reversed() : byMedian);
    }

    private Ratio ratio(Row row, String ours, String other) {
        if (row.quantity() == Quantity.SYNCS) {
            return Ratio.NONE; // syncs are counted to show that all writes are durable; fewer are not better
        }
        return Ratio.of(figures.of(row.scenario(), row.quantity(), ours),
                figures.of(row.scenario(), row.quantity(), other), row.quantity().moreIsBetter);
    }

    /** Writes three significant digits, or the whole integer part. */
    static String number(double value, Quantity quantity) {
        if (Double.isNaN(value)) {
            return "–";
        }
        if (quantity == Quantity.OUTAGE && value >= Outage.LONGEST.toMillis()) {
            return String.format(Locale.ROOT, "over %,d", Outage.LONGEST.toMillis());
        }
        int decimals = value < 10 ? 2 : value < 100 ? 1 : 0;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }

    /** The median share of the processors that other processes used during the loads, in percent. */
    double othersPercent() {
        return Ratio.median(Stream.of(Scenario.values())
                .flatMap(load -> systems.keySet().stream()
                        .flatMap(name -> figures.of(load, Quantity.OTHERS, name).values().stream()))
                .toList());
    }

    /** Whether other processes may have changed the results. */
    boolean disturbed() {
        return othersPercent() > OTHERS_MOST_PERCENT;
    }

    /** The sentence that names the systems. */
    static String measured(List<Cluster> clusters) {
        return measured(clusters.stream().map(cluster -> Map.entry(cluster.name(), cluster.version())));
    }

    private static String measured(Stream<Map.Entry<String, String>> versions) {
        return versions.map(system -> system.getKey() + " " + system.getValue())
                .collect(Collectors.joining(", ", "Measured: ", "."));
    }

    /** Describes the run and the machine. */
    List<String> conditions() {
        List<String> sentences = new ArrayList<>();
        sentences.add(measured(systems.entrySet().stream()
                .filter(system -> !List.of(SYNOD_FROM_GO, ETCD_FROM_GO).contains(system.getKey()))));
        sentences.add("%d %s of each and all clients on one machine: %s."
                .formatted(options.members(), options.members() == 1 ? "member" : "members", machine));
        sentences.add("Members use " + (options.tls() ? "" : "no ") + "TLS between each other.");
        sentences.add(Options.areCold(options.scenarios())
                ? "Rounds: %d, each with new clusters and %d s of load."
                        .formatted(options.rounds(), options.longSeconds())
                : "Rounds: %d, with loads of %d s, and of %d s at a fixed rate."
                        .formatted(options.rounds(), options.seconds(), options.longSeconds()));
        sentences.add("Figures are the medians of the rounds.");
        if (!Double.isNaN(othersPercent())) {
            sentences.add("Other processes, idle members among them, took %.0f %% of the processors%s."
                    .formatted(othersPercent(), disturbed() ? ": too much for figures to rely on" : ""));
        }
        return sentences;
    }
}
