package dev.synod.simulation;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.simulation.report.HitTable;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SetupTest {
    private final Setup setup = new Setup(null, "", null);

    @Test
    void aBatchGetsFurtherSeedsUntilTheCoverageOfEachSubjectIsChecked() {
        long[] seeds = setup.seeds(77, 3_000, HitTable.GATE_SEEDS).toArray();

        Map<SubjectKind, Long> counts =
                LongStream.of(seeds).boxed().collect(groupingBy(setup::kind, counting()));
        assertThat(seeds).doesNotHaveDuplicates().startsWith(LongStream.range(77, 3_077).toArray());
        assertThat(counts).containsOnlyKeys(SubjectKind.ALL).containsEntry(SubjectKind.GROUPS, 200L);
        assertThat(counts.values()).allMatch(count -> count >= HitTable.GATE_SEEDS);
    }

    @Test
    void aBatchOfOneSubjectNeedsNoSeedsOfTheOthers() {
        assertThat(new Setup(SubjectKind.JOBS, "", null).seeds(1, 2, 3)).containsExactly(1L, 2L, 3L);
    }
}
