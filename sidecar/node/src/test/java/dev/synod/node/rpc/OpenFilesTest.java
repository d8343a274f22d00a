package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OpenFilesTest {
    @Test
    void theLimitOfOpenFilesLeavesSpaceForTheVolume() {
        assertThat(OpenFiles.connections(1_024, 4, 1_048_576)).isEqualTo(1_024);
        assertThat(OpenFiles.connections(1_024, 4, 200)).isEqualTo(26);
        assertThat(OpenFiles.connections(1_024, 4, 64)).isEqualTo(1);
    }

    @Test
    void agentsGetHalfOfTheFiles() {
        assertThat(OpenFiles.neededFor(6_000)).isEqualTo(12_096);
        assertThat(OpenFiles.connections(6_000, 2, 12_096)).isEqualTo(6_000);
        assertThat(OpenFiles.connections(6_000, 2, 12_095)).isEqualTo(5_999);
    }
}
