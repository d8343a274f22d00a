package dev.synod.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingFlagsTest {
    @ParameterizedTest
    @CsvSource({"1000ms,1000ms", "1s,1s", "1m,1m", "1.5s,1500ms", ".5s,500ms", "0.01h,36000ms",
        "1s250ms,1250ms", "50900us,50ms", "1m0s,60000ms", "true,true"})
    void aDurationIsPassedInAFormThatMembersOfEveryReleaseRead(String field, String flag) {
        assertThat(SettingFlags.of(Map.of("electionTimeout", field)))
                .containsExactly("--election-timeout=" + flag);
    }
}
