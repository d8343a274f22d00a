package dev.synod.operator.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderLabelsTest {
    @Test
    void aNamespaceWithManyWaitingPodsDoesNotGoBeforeOthers() {
        assertThat(LeaderLabels.inTurns(List.of("b1", "b2", "b3", "a1", "b4", "c1", "a2"),
                pod -> pod.substring(0, 1))).containsExactly("b1", "a1", "c1", "b2", "a2", "b3", "b4");
    }
}
