package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ReportTest {
    private static final Machine MACHINE = new Machine("<Processor>", 2, 8, "Linux 6", "ext4", 100, 20);

    private final Figures figures = new Figures();
    private final Map<String, String> systems = new LinkedHashMap<>();

    @BeforeEach
    void twoRoundsOfThreeSystems() {
        for (String name : List.of(Report.SYNOD, "etcd", "ZooKeeper")) {
            systems.put(name, "1.0");
        }
        for (int round = 0; round < 2; round++) {
            figures.beginRound(round);
            figures.add(Scenario.WRITE_1, Quantity.P50, Report.SYNOD, 1 + round);
            figures.add(Scenario.WRITE_1, Quantity.P50, "etcd", 3 + round);
            figures.add(Scenario.WRITE_1, Quantity.P50, "ZooKeeper", 2 + 2 * round);
            figures.add(Scenario.WRITE_1, Quantity.OTHERS, Report.SYNOD, 4);
        }
        figures.add(Scenario.KILLED, Quantity.OUTAGE, Report.SYNOD, 1_234);
        figures.add(Scenario.KILLED, Quantity.OUTAGE, "etcd", (double) Outage.LONGEST.toMillis());
    }

    private Report report() {
        return new Report(MACHINE, systems, Options.parse(List.of("--rounds", "2")), figures);
    }

    @Test
    void synodIsComparedWithTheBetterPeerInEachRow() {
        List<List<String>> rows = report().tables().getFirst().rows();
        assertThat(rows.getFirst()).containsExactly("write of 256 B, 1 client, ms", "1.50", "3.50", "3.00",
                "2.00×");
    }

    @Test
    void aPeerCountsWithItsFasterClientAndTheGoClientsAreComparedWithEachOther() {
        systems.put(Report.SYNOD_FROM_GO, "1.0");
        systems.put(Report.ETCD_FROM_GO, "1.0");
        figures.add(Scenario.WRITE_1, Quantity.P50, Report.SYNOD_FROM_GO, 0.25);
        figures.add(Scenario.WRITE_1, Quantity.P50, Report.ETCD_FROM_GO, 0.75);
        Report.Table table = report().tables().getFirst();
        assertThat(table.header()).endsWith("against the better peer", "from Go, against etcd from Go");
        assertThat(table.rows().getFirst()).endsWith("0.50×", "3.00×");
    }

    @Test
    void outagesHaveTheirOwnPlaceInTheDocumentation() {
        assertThat(report().summary()).isEmpty();
        assertThat(report().outages().getFirst().rows()).extracting(List::getFirst)
                .containsExactly("leader killed, time without a write, ms");
    }

    @Test
    void loadsWithTheClientOfZooKeeperHaveTheirOwnTable() {
        figures.add(Scenario.ZOOKEEPER_WRITE_1, Quantity.P50, Report.SYNOD, 2);
        figures.add(Scenario.ZOOKEEPER_WRITE_1, Quantity.P50, "ZooKeeper", 3);
        Report.Table table = report().tables().get(1);
        assertThat(table.title()).isEqualTo("Speed with the client of ZooKeeper");
        assertThat(table.rows()).containsExactly(
                List.of("setData of 256 B, 1 client, ms", "2.00", "–", "3.00", "1.50×"));
    }

    @Test
    void aFixedRateHasTheRateAndAllPercentiles() {
        figures.add(Scenario.LOCKS_AT_20, Quantity.RATE, Report.SYNOD, 3_000);
        figures.add(Scenario.LOCKS_AT_20, Quantity.P999, Report.SYNOD, 7);
        Report.Table table = report().tables().get(1);
        assertThat(table.title()).startsWith("At a fixed rate");
        assertThat(table.rows()).extracting(List::getFirst).containsExactly(
                "20 locks/s: operations, /s",
                "20 locks/s: 99.9th percentile, ms");
    }

    @Test
    void theSummaryHasOneFigureInEachCell() {
        for (int round = 0; round < 3; round++) {
            figures.beginRound(round);
            figures.add(Scenario.WRITES_AT_20, Quantity.P50, Report.SYNOD, 4 - round);
            figures.add(Scenario.WRITES_AT_20, Quantity.P50, "etcd", 6);
        }
        assertThat(report().summary().getFirst().rows().getFirst()).containsExactly(
                "20 writes/s: median, ms", "3.00", "6.00", "–", "2.00×");
    }

    @Test
    void manyObjectsHaveTheirOwnTable() {
        figures.add(Scenario.LOCKS_10000, Quantity.START, Report.SYNOD, 2);
        figures.add(Scenario.LOCKS_10000, Quantity.START, "etcd", 1);
        Report.Table table = report().tables().get(1);
        assertThat(table.title()).isEqualTo("With many objects");
        assertThat(table.rows()).containsExactly(
                List.of("10,000 locks: start to serving, s", "2.00", "1.00", "–", "0.50×"));
    }

    @Test
    void anOutageLongerThanTheLimitIsMarked() {
        List<List<String>> rows = report().tables().getFirst().rows();
        assertThat(rows.getLast()).startsWith("leader killed, time without a write, ms", "1,234",
                "over 20,000", "–");
    }

    @Test
    void anotherBuildHasItsOwnRatio() {
        systems.put(Report.OTHER_BUILD, "0.9");
        figures.beginRound(0);
        figures.add(Scenario.WRITE_1, Quantity.P50, Report.OTHER_BUILD, 0.5);
        Report.Table table = report().tables().getFirst();
        assertThat(table.header()).endsWith("against the better peer", "against the other build");
        assertThat(table.rows().getFirst()).endsWith("2.00×", "0.33×");
    }

    @Test
    void syncsAreCountedButNotCompared() {
        figures.add(Scenario.WRITE_1, Quantity.SYNCS, Report.SYNOD, 2);
        figures.add(Scenario.WRITE_1, Quantity.SYNCS, "etcd", 3);
        assertThat(report().tables().getLast().rows().getFirst()).endsWith("2.00", "3.00", "–", "–");
    }

    @Test
    void resultsOfABusyMachineAreMarked() {
        assertThat(report().disturbed()).isFalse();
        figures.beginRound(0);
        figures.add(Scenario.WRITE_1, Quantity.OTHERS, Report.SYNOD, 90);
        assertThat(report().disturbed()).isTrue();
    }

    @Test
    void theJsonHasEveryRoundAndNullForOneThatFailed() {
        JsonObject scenarios = JsonParser.parseString(Json.of(report())).getAsJsonObject()
                .getAsJsonObject("scenarios");
        assertThat(scenarios.getAsJsonObject("write-1").getAsJsonObject("p50").get("etcd"))
                .hasToString("[3.0,4.0]");
        assertThat(scenarios.getAsJsonObject("killed").getAsJsonObject("outage").get("etcd"))
                .hasToString("[null,20000.0]");
    }

    @Test
    void thePageHasNoReferencesAndEscapesTheDescriptionOfTheMachine() throws IOException {
        String page = Page.of(report());
        assertThat(page).contains("&lt;Processor&gt;", "<svg", "not measured").doesNotContain("http",
                "<script");
    }
}
