package dev.synod.operator.plan;

import static dev.synod.operator.plan.Scene.assertWaits;
import static dev.synod.operator.plan.Scene.delete;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Observed.SidecarState;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How pods are updated to the desired template. */
final class RollTest {
    private static final UUID V1 = Scene.id(Slot.voter(1));
    private static final UUID V2 = Scene.id(Slot.voter(2));

    @Test
    void observersRestartFirstAndTheLeaderLast() {
        Scene scene = Scene.of(3, 1).wantsHash("new");
        assertThat(scene.action()).isEqualTo(delete(Slot.observer(0)));
        scene.pod(Slot.observer(0), "new", true, false);
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(2)));
        scene.pod(Slot.voter(2), "new", true, false);
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
        scene.pod(Slot.voter(1), "new", true, false);
        assertThat(scene.action()).isEqualTo(new Action.TransferLeadership(V1));
        assertThat(scene.led(V1).action()).isEqualTo(delete(Slot.voter(0)));
    }

    @Test
    void theNextOneWaitsUntilTheLastOneHasCaughtUp() {
        Scene away = Scene.of(3, 0).wantsHash("new").pod(Slot.voter(2), "h", true, true);
        assertWaits(away, Reason.RollingPods);
        Scene starting = Scene.of(3, 0).wantsHash("new").pod(Slot.voter(2), "new", false, false);
        assertWaits(starting, Reason.RollingPods);
        Scene behind = Scene.of(3, 0).wantsHash("new").pod(Slot.voter(2), "new", true, false)
                .says(Slot.voter(2), Scene.member(Phase.RUNNING, V2, Scene.CLUSTER, true, true, 1_000));
        assertWaits(behind, Reason.RollingPods);
    }

    @Test
    void oneNewAddressDelaysNothing() {
        Scene scene = Scene.of(3, 0).wantsHash("new").updated(Slot.voter(2), 1);
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
    }

    @Test
    void theLastVoterWaitsUntilDnsCachesHaveTheAddressOfAnother() {
        Scene scene = Scene.of(3, 0).wantsHash("new").updated(Slot.voter(2), 34).updated(Slot.voter(1), 1);
        assertWaits(scene, Reason.RollingPods);
        assertWaits(scene.led(V1), Reason.RollingPods);
        assertThat(scene.updated(Slot.voter(2), 35).action()).isEqualTo(delete(Slot.voter(0)));
    }

    @Test
    void twoNewAddressesAlsoDelayALargerClusterBecauseAgentsTryEachStaleOne() {
        assertWaits(Scene.of(5, 1).wantsHash("new").updated(Slot.observer(0), 9).updated(Slot.voter(4), 1),
                Reason.RollingPods);
    }

    @Test
    void aPodThatIsNotHealthyDoesNotWaitForDnsCaches() {
        Scene scene = Scene.of(5, 0).wantsHash("new").updated(Slot.voter(4), 9).updated(Slot.voter(3), 1);
        assertThat(scene.silent(Slot.voter(1)).action()).isEqualTo(delete(Slot.voter(1)));
    }

    @Test
    void nodesWhoseClocksAreFarAheadDoNotStopARollout() {
        Scene scene = Scene.of(3, 0).wantsHash("new").updated(Slot.voter(1), -2);
        assertWaits(scene.updated(Slot.voter(2), -1), Reason.RollingPods);
        assertThat(scene.updated(Slot.voter(2), -3_600).action())
                .isEqualTo(new Action.TransferLeadership(V1));
    }

    @Test
    void anOutdatedPodThatIsNotHealthyGoesFirst() {
        Scene scene = Scene.of(5, 0).wantsHash("new").silent(Slot.voter(1));
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
    }

    @Test
    void anOutdatedVoterThatTheQuorumMayNeedIsNotDeleted() {
        Scene scene = Scene.of(3, 0).wantsHash("new").silent(Slot.voter(1)).silent(Slot.voter(2));
        assertWaits(scene, Reason.RollingPods);
    }

    @Test
    void nothingIsStoppedOrReplacedBecauseADiskHangs() {
        assertWaits(Scene.of(3, 0).slow(Slot.voter(0), true), Reason.MemberDown);
    }

    @Test
    void noVoterRestartsWhileTheOthersNeedItBecauseTheirDisksHang() {
        Scene all = Scene.of(3, 0).wantsHash("new");
        all.members.keySet().stream().toList().forEach(slot -> all.slow(slot, true));
        assertWaits(all, Reason.RollingPods);
        assertWaits(Scene.of(3, 0).wantsHash("new").pod(Slot.voter(2), "new", true, false)
                .slow(Slot.voter(2), true), Reason.RollingPods);
    }

    @Test
    void noHealthyPodRestartsWhileTheDiskOfAVoterIsSlow() {
        var slowDisk = new ObservedMember.Slowness("slow", false, true);
        assertWaits(Scene.of(3, 0).wantsHash("new").slow(Slot.voter(1), slowDisk), Reason.RollingPods);
    }

    /** The new template may be the remedy, such as one without a CPU limit. */
    @Test
    void slowMembersRestartAsUsual() {
        Scene scene = Scene.of(3, 0).wantsHash("new");
        scene.members.keySet().stream().toList().forEach(slot -> scene.slow(slot, false));
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(2)));
    }

    @Test
    void aStuckPodOfAnOldTemplateIsRecreatedEvenWithoutAQuorum() {
        Scene scene = Scene.of(3, 0).wantsHash("new").withoutQuorum().pod(Slot.voter(1), "bad", false, false);
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
    }

    @Test
    void aStuckPodOfTheCurrentTemplateIsNotRecreated() {
        assertWaits(Scene.of(3, 0).pod(Slot.voter(1), "h", false, false), Reason.MemberDown);
    }

    @Test
    void anObserverThatCannotStartStopsTheRoll() {
        Scene scene = Scene.of(3, 2).wantsHash("new").pod(Slot.observer(1), "new", false, false);
        assertWaits(scene, Reason.RollingPods);
    }

    @Test
    void theOnlyVoterIsRestartedWithoutAHandOver() {
        assertThat(Scene.of(1, 0).wantsHash("new").action()).isEqualTo(delete(Slot.voter(0)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aChangeOfTheApplicationsImagesLeavesTheMembersRunning(int voters) {
        Scene scene = Scene.of(voters, 0).wantsImages("b");
        assertThat(scene.action()).isEqualTo(new Action.PatchAppImages(Slot.voter(0)));
    }

    @Test
    void theNextApplicationWaitsUntilTheLastOneRuns() {
        Scene scene = Scene.of(3, 0).wantsImages("b");
        Observed.Pod old = Objects.requireNonNull(scene.pods.get(Slot.voter(0)));
        scene.pods.put(Slot.voter(0),
                new Observed.Pod(old.uid(), "h", "b", SidecarState.RUNNING, false, false, null));
        assertWaits(scene, Reason.ChangingAppImages);
    }

    @ParameterizedTest
    @EnumSource(value = SidecarState.class, names = {"ENDED", "FAILING"})
    void aPodOfTheOldTemplateIsKeptWhileTheNewTemplateFails(SidecarState sidecar) {
        Scene scene = Scene.of(3, 0).wantsHash("bad").withoutQuorum()
                .pod(Slot.voter(2), "bad", false, false).pod(Slot.voter(1), "h", sidecar, false);
        assertWaits(scene, Reason.QuorumLost);
    }

    @Test
    void anObserverThatDoesNotStartAlsoStopsTheRoll() {
        Scene withoutQuorum = Scene.of(3, 1).wantsHash("bad").withoutQuorum()
                .pod(Slot.observer(0), "bad", false, false)
                .pod(Slot.voter(1), "h", SidecarState.FAILING, false);
        assertWaits(withoutQuorum, Reason.QuorumLost);
        Scene silent = Scene.of(5, 1).wantsHash("bad").pod(Slot.observer(0), "bad", false, false)
                .silent(Slot.voter(1));
        assertWaits(silent, Reason.RollingPods);
    }

    @Test
    void silentMembersAreNotRestartedWhileAVoterFailsWithTheNewTemplate() {
        Scene scene = Scene.of(5, 0).wantsHash("bad").pod(Slot.voter(4), "bad", false, false)
                .silent(Slot.voter(1));
        assertWaits(scene, Reason.RollingPods);
    }

    @Test
    void anEndedContainerRestartsAndARepeatedlyFailingPodIsRecreated() {
        Scene ended = Scene.of(3, 0).wantsHash("new").withoutQuorum()
                .pod(Slot.voter(1), "bad", SidecarState.ENDED, false);
        assertWaits(ended, Reason.QuorumLost);
        Scene failing = Scene.of(3, 0).wantsHash("new").withoutQuorum()
                .pod(Slot.voter(1), "bad", SidecarState.FAILING, false);
        assertThat(failing.action()).isEqualTo(delete(Slot.voter(1)));
    }
}
