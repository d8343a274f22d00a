package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GoalsTest {
    private final Figures figures = new Figures();

    /** The cells after the title of the row that begins with this text. */
    private List<String> row(String title) {
        Report report = new Report(new Machine("Processor", 2, 8, "Linux 6", "ext4", 100, 20),
                Map.of(Report.SYNOD, "1", "etcd", "1", "ZooKeeper", "1"), Options.parse(List.of("--goals")),
                figures);
        return Goals.of(report).rows().stream().filter(row -> row.getFirst().startsWith(title)).findFirst()
                .orElseThrow().stream().skip(1).toList();
    }

    @Test
    void aRatioIsToTheBetterPeer() {
        figures.add(Scenario.WRITE_256, Quantity.RATE, Report.SYNOD, 9_000);
        figures.add(Scenario.WRITE_256, Quantity.RATE, "etcd", 3_000);
        figures.add(Scenario.WRITE_256, Quantity.RATE, "ZooKeeper", 6_000);
        assertThat(row("write of 256 B, 256 in flight"))
                .containsExactly("9,000", "6,000", "1.50×", "2.00×", "missed");
    }

    @Test
    void theSlowestFaultIsComparedWithTheMedianOfThePeer() {
        for (int round = 0; round < 3; round++) {
            figures.beginRound(round);
            figures.add(Scenario.KILLED, Quantity.OUTAGE, Report.SYNOD, 300 - 100 * round);
            figures.add(Scenario.KILLED, Quantity.OUTAGE, "etcd", 1_000 + 200 * round);
        }
        assertThat(row("leader killed, time without a write: slowest of 3"))
                .containsExactly("300", "1,200", "4.00×", "3.00×", "met");
    }

    @Test
    void memoryHasAnUpperLimitAndCapacityALowerOne() {
        figures.add(Scenario.AGENT, Quantity.PRIVATE_MEMORY, Report.SYNOD, 36);
        figures.add(Scenario.CAPACITY_NODES, Quantity.OBJECTS, Report.SYNOD, 35_001);
        assertThat(row(Scenario.AGENT.title)).endsWith("36.0", "35", "missed");
        assertThat(row(Scenario.CAPACITY_NODES.title)).endsWith("35,001", "35,000", "met");
    }

    @Test
    void aFailedMeasurementAffectsOnlyItsOwnRow() {
        figures.add(Scenario.KEYS_1000, Quantity.WRITES, Report.SYNOD, 1_000);
        figures.add(Scenario.KEYS_100000, Quantity.WRITES, Report.SYNOD, 950);
        assertThat(row("writes with 100,000 keys")).endsWith("0.95×", "0.90×", "met");
        assertThat(row("writes with 1,000,000 keys")).endsWith("–", "0.80×", "not measured");
    }
}
