package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bench.PathTrace.Cost;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PathReportTest {
    private static final String STEP = "dev/synod/member/Member.step(J)V";
    private static final String SETTLE = "dev/synod/member/Member.settle()V";
    private static final String RARE = "dev/synod/member/Usage.report()V";
    private static final String SYNC = "dev/synod/storage/Volume.sync()V";

    @Test
    void theCostOfACallLeavesOutIdleWorkAndRareMethods() {
        var idle = new PathTrace(Map.of(STEP, 500.0), Map.of(STEP, 5_000.0), Map.of("sendto", 400.0), 10);
        var busy = new PathTrace(Map.of(STEP, 1_100.0, SETTLE, 300.0, RARE, 3.0),
                Map.of(STEP, 9_000.0, RARE, 1e6), Map.of("sendto", 780.0, "fdatasync", 300.0), 2);

        assertThat(busy.without(idle).byLayer(100)).isEqualTo(Map.of(
                Layer.MEMBER, new Cost(2, 13, 80, 0, 10),
                Layer.NETTY, new Cost(0, 0, 0, 7, 0),
                Layer.STORAGE, new Cost(0, 0, 0, 3, 0)));
    }

    @Test
    void totalsAddTheLayersButNotTheirSteps() {
        var ours = new PathTrace(Map.of(STEP, 10.0, SYNC, 3.0), Map.of(STEP, 2_000.0), Map.of(), 1);
        var theirs = new PathTrace(Map.of(STEP, 12.0), Map.of(), Map.of(), 1);
        var report = new PathReport(new LinkedHashMap<>(Map.of("a write", ours.byLayer(1))),
                Map.of("a write", theirs.byLayer(1)), "0.9.0");

        assertThat(report.totals().rows())
                .containsExactly(List.of("a write", "2 (1)", "13 (12)", "2,000 (0)", "–", "10 (12)"));
        assertThat(report.byLayer("a write").rows()).extracting(List::getFirst)
                .containsExactly("member", "storage");
    }

    @Test
    void readsTheSummaryOfStrace() {
        List<String> summary = List.of("    calls syscall", "--------- ----------------",
                "      483 sendto", "        3 fdatasync", "--------- ----------------", "      486 total");

        assertThat(PathTracer.systemCalls(summary)).isEqualTo(Map.of("sendto", 483.0, "fdatasync", 3.0));
    }
}
