package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CloudReportTest {
    private final CloudReport report = new CloudReport(List.of(Report.SYNOD, "etcd", "ZooKeeper"), 3, 2);

    @BeforeEach
    void aHundredValuesOfEachKind() {
        for (CloudLoad.Time time : CloudLoad.Time.values()) {
            for (double millis = 100; millis > 0; millis--) {
                report.add(Report.SYNOD, 20, time, millis);
                report.add("etcd", 20, time, 2 * millis);
                report.add("ZooKeeper", 20, time, millis + 70);
            }
        }
    }

    @Test
    void eachRowHasItsLimitAndItsOwnBetterPeer() {
        assertThat(report.tables().getFirst().rows())
                .contains(List.of("a write: mean", "7.00", "50.5", "101", "121", "2.00×"))
                .contains(List.of("a write: median", "7.00", "50.0", "100", "120", "2.00×"))
                .contains(List.of("a linearizable read: 99th percentile", "2.00", "99.0", "198", "169",
                        "1.71×"));
    }

    @Test
    void theUseOfTheProcessorsIsTheMeanOfTheTurnsAtThatRate() {
        report.addBusy("etcd", 20, 0.4);
        report.addBusy("etcd", 20, 0.6);
        report.addBusy("etcd", 200, 1);
        assertThat(report.tables().getFirst().rows())
                .contains(List.of("use of all processors, %", "–", "–", "50", "–", "–"));
    }

    @Test
    void theBarsOfTheChartHaveOneScale() {
        assertThat(report.chart()).containsSubsequence("a write", "Synod", "width=\"150\"", "etcd",
                "width=\"300\"", "ZooKeeper", "width=\"360\"");
    }
}
