package dev.synod.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.judge.Findings;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResultsTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final Results results = new Results(new PrintStream(out, true, UTF_8));

    @Test
    void aCheckThatFailedInOneRoundHasFailed() {
        results.held("first");
        results.failed("second", "a reason");
        results.held("second");
        assertThat(results.conclude()).isFalse();
        assertThat(out.toString(UTF_8).lines()).contains("FAILED second: a reason")
                .endsWith("1 passed, 1 failed");
    }

    @ParameterizedTest
    @CsvSource({"1,1,1,1,1,true", "0,1,1,1,1,false", "1,0,1,1,1,false", "1,1,0,1,1,false", "1,1,1,0,1,false",
        "1,1,1,1,0,false"})
    void aRunPassesOnlyIfItHasTestedSomething(int faults, int dropped, int snapshots, int acknowledged,
            int grants, boolean passes) {
        results.add(new Findings(1, 0, 1, acknowledged, 0, grants, 0, 0, true));
        results.exercised(faults == 0 ? Map.of() : Map.of(Fault.ISOLATE_MEMBER, faults), dropped, snapshots);
        assertThat(results.conclude()).isEqualTo(passes);
    }
}
