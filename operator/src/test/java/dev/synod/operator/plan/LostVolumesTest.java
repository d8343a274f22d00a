package dev.synod.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LostVolumesTest {
    private static final Slot LOST = Slot.voter(2);
    private static final Slot OTHER = Slot.voter(1);

    private static Scene healing(int voters, int observers) {
        Scene scene = Scene.of(voters, observers);
        scene.replaceLostAfter = Duration.ofMinutes(10);
        return scene;
    }

    private static void assertAbandons(Scene scene, Slot slot) {
        assertThat(scene.action())
                .isEqualTo(new Action.AbandonVolume(slot, "claim of " + slot, "pod of " + slot));
    }

    @Test
    void aVolumeIsGivenUpOnlyAfterTheTimeOfTheSpecOrOnRequest() {
        assertAbandons(healing(3, 0).losesNode(LOST, 10), LOST);
        assertAbandons(Scene.of(3, 0).losesNode(LOST, 0).wantsReplaced(Scene.id(LOST)), LOST);
        Scene.assertWaits(healing(3, 0).losesNode(LOST, 9), Reason.MemberDown);
        Scene.assertWaits(Scene.of(3, 0).losesNode(LOST, 10_000), Reason.MemberDown);
    }

    @Test
    void aMemberThatIsOnlyUnreachableKeepsItsVolumeAlsoOnRequest() {
        Scene.assertWaits(healing(3, 0).silent(LOST).wantsReplaced(Scene.id(LOST)), Reason.MemberDown);
    }

    @Test
    void nothingIsDeletedWhileAnythingElseIsWrong() {
        assertThat(List.of(healing(5, 0).silent(OTHER), healing(5, 0).losesNode(OTHER, 10),
                healing(5, 0).full(OTHER), healing(3, 0).losesClaim(OTHER),
                healing(3, 0).pod(OTHER, "h", true, true), healing(3, 1).silent(Slot.observer(0)),
                healing(3, 0).withoutQuorum(), healing(3, 0).wantsPause()))
                .allSatisfy(scene -> assertThat(scene.losesNode(LOST, 10).decision())
                        .isNotInstanceOf(Decision.Act.class));
    }

    @Test
    void theMembersOfOneNodeAreReplacedOneByOneAndTheVoterFirst() {
        Slot first = Slot.observer(0);
        Slot second = Slot.observer(1);
        assertAbandons(healing(3, 1).losesNode(first, 20).losesNode(LOST, 10), LOST);
        Scene scene = healing(3, 2).losesNode(first, 10).losesNode(second, 10);
        assertAbandons(scene, first);
        scene.runs(first, Scene.empty());
        assertThat(scene.action()).isEqualTo(new Action.RemoveObserver(Scene.id(first)));
        scene.configuration.removeIf(member -> first.equals(member.slot()));
        assertThat(scene.action()).isEqualTo(new Action.FormatNewcomer(first));
    }
}
