package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bench.LeaseReport.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaseReportTest {
    private final LeaseReport report = new LeaseReport(List.of("Synod", "Lease"));

    @Test
    void aRowHasTheMedianOfAllRoundsAndOfTheirRatios() {
        List.of(0.4, 0.5, 0.9).forEach(seconds -> report.add(Row.KILL, "Synod", 0, seconds));
        List.of(0.2, 0.25, 0.3).forEach(seconds -> report.add(Row.KILL, "Synod", 1, seconds));
        report.add(Row.KILL, "Lease", 0, 15);
        report.add(Row.KILL, "Lease", 1, 17);
        assertThat(report.table().rows()).containsExactly(
                List.of("its process is killed, s", "0.35", "16.0", "49.00×"));
    }

    @Test
    void withoutAGapThereIsNoRatio() {
        report.add(Row.API_SERVER, "Synod", 0, 0);
        report.add(Row.API_SERVER, "Lease", 0, 50);
        assertThat(report.table().rows().getFirst()).endsWith("0", "50.0", "–");
    }
}
