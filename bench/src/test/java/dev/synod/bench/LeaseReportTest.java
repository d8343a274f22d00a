package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bench.LeaseReport.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaseReportTest {
    private final LeaseReport report = new LeaseReport(List.of("Synod", "Lease"));

    @Test
    void aRowHasTheMediansOfAllRoundsAndTheirRatio() {
        List.of(0.4, 0.5, 0.9).forEach(seconds -> report.add(Row.KILL, "Synod", seconds));
        List.of(0.2, 0.25, 0.3).forEach(seconds -> report.add(Row.KILL, "Synod", seconds));
        report.add(Row.KILL, "Lease", 15);
        report.add(Row.KILL, "Lease", 17);
        assertThat(report.table().rows()).containsExactly(
                List.of("its process is killed, s", "0.35", "16.0", "45.71×"));
    }

    @Test
    void withoutAGapThereIsNoRatio() {
        report.add(Row.API_SERVER, "Synod", 0);
        report.add(Row.API_SERVER, "Lease", 50);
        assertThat(report.table().rows().getFirst()).endsWith("0", "50.0", "–");
    }
}
