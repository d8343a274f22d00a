package dev.synod.operator.plan;

import static dev.synod.operator.plan.Scene.assertBlocked;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** No change of the spec takes the place of a connected agent. */
final class AgentCapacityTest {
    @Test
    void votersAreRemovedOnlyIfTheAgentsFitIntoTheOthers() {
        assertBlocked(Scene.of(3, 0).agents(1_000, 2_048).wants(1, 0), Reason.TooManyAgents, "2048 agents");
        assertBlocked(Scene.of(5, 0).agents(1_000, 2_048).wants(3, 0), Reason.TooManyAgents, "4096 agents");

        assertThat(Scene.of(3, 0).agents(600, 2_048).wants(1, 0).action())
                .isInstanceOf(Action.Reconfigure.class);
    }

    @Test
    void aLowerLimitRestartsNoPodUntilTheAgentsFit() {
        Scene scene = Scene.of(3, 0).agents(1_000, 2_048).wantsAgents(1_040).wantsHash("lower");
        assertBlocked(scene, Reason.TooManyAgents, "spec.agents.max");

        assertThat(scene.agents(600, 2_048).action()).isInstanceOf(Action.DeletePod.class);
    }

    @Test
    void aSingleVoterGetsItsHigherLimitBeforeTheOthersAreRemoved() {
        Scene scene = Scene.of(3, 0).agents(1_000, 2_080).wants(1, 0).wantsAgents(4_160).wantsHash("higher");

        assertThat(scene.action()).isInstanceOf(Action.DeletePod.class);
        assertThat(scene.agents(1_000, 4_160).action()).isInstanceOf(Action.Reconfigure.class);
    }

    @Test
    void aClusterAboveItsLimitStillTakesOtherChanges() {
        assertThat(Scene.of(3, 0).agents(2_000, 2_048).wantsHash("new").action())
                .isInstanceOf(Action.DeletePod.class);
    }

    @Test
    void theStatusSaysWhenFewPlacesAreLeft() {
        assertThat(Scene.of(3, 0).agents(1_000, 2_048).decision().message()).doesNotContain("agents");

        assertThat(Scene.of(3, 0).agents(1_100, 2_048).decision()).isInstanceOf(Decision.Settled.class)
                .extracting(Decision::message).asString().contains("4096 places", "raise spec.agents.max");
    }
}
