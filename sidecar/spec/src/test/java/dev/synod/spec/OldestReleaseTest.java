package dev.synod.spec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OldestReleaseTest {
    @ParameterizedTest
    @CsvSource({"0.1.0, true", "0.10.7-SNAPSHOT, true", "0.11.0-SNAPSHOT, false", "0.12.0, false",
        "0.11.0, false", "1.0.0, false", "'', false", "unknown, false", "0.99999999999.0, false"})
    void onlyAVersionThatIsKnownToBeOlderIsRefused(String version, boolean isRefused) {
        assertThat(OldestRelease.refuses(version)).isEqualTo(isRefused);
    }

    @Test
    void theMessageNamesTheOldestReleaseAndTheWayForOldData() {
        assertThat(OldestRelease.refusal("the image a")).startsWith("the image a is too old")
                .contains("0.11.0 or later", "no intermediate release", "spec.hibernate", "spec.image");
    }
}
