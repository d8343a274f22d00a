package dev.synod.operator.plan;

import static dev.synod.operator.plan.Scene.assertBlocked;
import static dev.synod.operator.plan.Scene.assertWaits;
import static dev.synod.operator.plan.Scene.delete;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Latch.Away;
import dev.synod.operator.plan.Latch.Notes;
import dev.synod.operator.plan.Latch.Recovery;
import dev.synod.operator.plan.Observed.Attempt;
import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.JobState;
import dev.synod.operator.plan.Observed.RecoveryJob;
import dev.synod.operator.plan.Observed.Replicas;
import dev.synod.operator.plan.Observed.SidecarState;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each row has an observed state, and the only step that follows from it. */
final class PlannerTest {
    private static final UUID NEW = new UUID(9, 9);
    private static final UUID V0 = Scene.id(Slot.voter(0));
    private static final UUID V1 = Scene.id(Slot.voter(1));
    private static final UUID V2 = Scene.id(Slot.voter(2));

    private static Action deleteClaim(Slot slot) {
        return new Action.DeleteClaim(slot, "claim of " + slot);
    }

    private static ObservedMember faulty(Slot slot) {
        return Scene.member(Phase.FAULTY, Scene.id(slot), Scene.CLUSTER, true, false, 5);
    }

    // ---- Nothing to do, nothing allowed

    @ParameterizedTest
    @CsvSource({"1,0", "3,0", "5,2", "7,12"})
    void aHealthyClusterIsNotChanged(int voters, int observers) {
        assertThat(Scene.of(voters, observers).decision()).isInstanceOf(Decision.Settled.class)
                .extracting(Decision::reason).isEqualTo(Reason.AsDesired);
    }

    @Test
    void aPauseStopsEverything() {
        Scene scene =
                Scene.of(3, 0).wants(5, 3).wantsHash("new").wantsPause().says(Slot.voter(1), Scene.empty());
        assertThat(scene.decision()).isInstanceOf(Decision.Settled.class).extracting(Decision::reason)
                .isEqualTo(Reason.Paused);
    }

    @Test
    void withoutAQuorumAFaultyMemberIsNotRestartedOnItsVolume() {
        Scene scene = Scene.of(3, 1).wants(5, 3).wantsHash("new").wantsReplaced(V2).withoutQuorum()
                .silent(Slot.voter(1)).says(Slot.voter(2), faulty(Slot.voter(2)));
        assertWaits(scene, Reason.QuorumLost);
    }

    @Test
    void silentMembersAreNotTreatedAsLost() {
        Scene scene = Scene.of(3, 0).withoutQuorum().silent(Slot.voter(0)).silent(Slot.voter(1))
                .silent(Slot.voter(2));
        assertWaits(scene, Reason.MembersUnreachable);
    }

    private static Scene lost() {
        return Scene.of(3, 0).withoutQuorum().silent(Slot.voter(0)).silent(Slot.voter(1)).wantsRecovery(V2);
    }

    private static Action remember(@Nullable UUID refused, @Nullable UUID done, @Nullable Away away) {
        return new Action.Remember(new Notes(refused, done, away));
    }

    @Test
    void aRecoveryNeedsARequestAndAQuorumThatIsLostForAWhile() {
        assertThat(lost().action()).isEqualTo(remember(null, null, new Away(Scene.NOON, Scene.NOON)));
        assertWaits(lost().away(5), Reason.RecoveryRequested);
        assertThat(lost().away(60).action()).isEqualTo(new Action.NoteRecovery(Slot.voter(2), V2));
    }

    @Test
    void timeWithoutObservationsDoesNotCount() {
        Scene scene = lost();
        scene.latch = Objects.requireNonNull(scene.latch).with(new Notes(null, null,
                new Away(Scene.NOON.minusSeconds(600), Scene.NOON.minusSeconds(300))));
        assertThat(scene.action()).isEqualTo(remember(null, null, new Away(Scene.NOON, Scene.NOON)));
        scene.latch = scene.latch.with(new Notes(null, null,
                new Away(Scene.NOON.minusSeconds(40), Scene.NOON.minusSeconds(15))));
        assertThat(scene.action())
                .isEqualTo(remember(null, null, new Away(Scene.NOON.minusSeconds(40), Scene.NOON)));
    }

    @Test
    void aReturningQuorumResetsTheWaitingTime() {
        Scene back = Scene.of(3, 0).wantsRecovery(NEW).away(50);
        assertThat(back.action()).isEqualTo(remember(null, null, null));
    }

    @Test
    void aRecoveryIsRefusedWhileAMajorityResponds() {
        Scene scene = Scene.of(3, 0).withoutQuorum().silent(Slot.voter(0)).wantsRecovery(V2).away(60);
        assertThat(scene.action()).isEqualTo(remember(V2, null, null));
        assertThat(scene.decision().message()).contains("2 of 3 voters respond", "Remove the annotation");
    }

    @Test
    void aRefusedRecoveryStaysRefusedUntilItIsWithdrawn() {
        Scene scene = Scene.of(3, 0).wantsRecovery(V2);
        assertThat(scene.action()).isEqualTo(remember(V2, null, null));
        scene.latch = Objects.requireNonNull(scene.latch).with(new Notes(V2, null, null));
        assertBlocked(scene, Reason.RecoveryRefused, "Remove the annotation");
        assertBlocked(scene.withoutQuorum().silent(Slot.voter(0)).silent(Slot.voter(1)),
                Reason.RecoveryRefused,
                "Remove the annotation");
        assertThat(scene.wantsRecovery(null).action()).isEqualTo(remember(null, null, null));
    }

    @Test
    void aCompletedRecoveryIsNotRepeated() {
        Scene scene = Scene.of(3, 0).wantsRecovery(NEW);
        assertThat(scene.decision()).isInstanceOf(Decision.Settled.class);
        scene.latch = Objects.requireNonNull(scene.latch).with(new Notes(null, NEW, null));
        assertThat(scene.decision()).isInstanceOf(Decision.Settled.class);
        assertWaits(scene.withoutQuorum(), Reason.QuorumLost);
    }

    @Test
    void aRecoveryFromASilentMemberIsRefusedWithTheRespondingMembers() {
        Scene scene = lost().wantsRecovery(NEW);
        assertBlocked(scene, Reason.RecoveryRefused, "the volume of member " + NEW + " is requested");
        assertThat(scene.decision().message()).contains("voter 2 is " + V2);
    }

    @Test
    void theRecoveryUsesTheLogWithTheGreatestBallotWhateverWasApplied() {
        Scene scene = Scene.of(5, 0).withoutQuorum().silent(Slot.voter(0)).silent(Slot.voter(1))
                .silent(Slot.voter(2)).away(60);
        UUID v3 = Scene.id(Slot.voter(3));
        scene.log(Slot.voter(3), new ObservedMember.Log(4, 7, 2, 100), 90).log(Slot.voter(4),
                new ObservedMember.Log(4, 8, 1, 99), 0);
        assertThat(scene.wantsRecovery(v3).action()).isEqualTo(remember(v3, null, null));
        assertThat(scene.decision().message()).contains("ballot 4.8.1 and entries up to 99",
                "ballot 4.7.2 and entries up to 100");
        assertThat(scene.wantsRecovery(Scene.id(Slot.voter(4))).action())
                .isEqualTo(new Action.NoteRecovery(Slot.voter(4), Scene.id(Slot.voter(4))));
    }

    @Test
    void aVolumeWhoseClaimIsBeingDeletedIsNotTheSourceOfARecovery() {
        Scene scene = lost().away(60).losesClaim(Slot.voter(2));
        assertThat(scene.action()).isEqualTo(remember(V2, null, null));
        assertThat(scene.decision().message()).contains("the claim of voter 2 is being deleted");
    }

    /** The old volumes are deleted at the end of a recovery, and claims are found by their label. */
    @Test
    void aRecoveryIsRefusedWhileTheOperatorDoesNotFindAllClaims() {
        Scene scene = lost().away(60);
        scene.claims.remove(Slot.voter(1));
        assertThat(scene.action()).isEqualTo(remember(V2, null, null));
        assertThat(scene.decision().message()).contains("have no label", "voter 1");
    }

    private static Scene stopped(boolean writing) {
        Scene scene = lost();
        Recovery recovery = new Recovery(Slot.voter(2), V2, new UUID(8, 8), new UUID(8, 1), writing);
        scene.latch = Objects.requireNonNull(scene.latch).noting(recovery);
        scene.voters = new Replicas(0, Scene.SIZE);
        scene.observers = new Replicas(0, Scene.SIZE);
        scene.pods.clear();
        scene.members.clear();
        return scene;
    }

    @Test
    void aRecoveryIsCancelledWhileThePodStillKeepsAVolumeWhoseClaimIsBeingDeleted() {
        Scene scene = lost().losesClaim(Slot.voter(2));
        scene.latch = stopped(false).latch;
        assertThat(scene.action()).isEqualTo(new Action.ForgetRecovery());
        assertThat(scene.decision().message()).contains("the claim of voter 2 is being deleted");
        scene.voters = new Replicas(0, Scene.SIZE);
        assertThat(scene.action()).isEqualTo(new Action.ForgetRecovery());
        assertBlocked(scene.pod(Slot.voter(2), "h", SidecarState.RUNNING, true), Reason.RecoveryFailed,
                "to Retain now");
    }

    @Test
    void aRecoveryIsCancelledWhenAVoterWithNewerDataRespondsAgain() {
        Scene scene = Scene.of(5, 0).withoutQuorum().silent(Slot.voter(0)).silent(Slot.voter(1))
                .silent(Slot.voter(3)).wantsRecovery(V2);
        scene.latch = Objects.requireNonNull(scene.latch)
                .noting(new Recovery(Slot.voter(2), V2, new UUID(8, 8), new UUID(8, 1)));
        assertThat(scene.action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 0));
        scene.log(Slot.voter(4), new ObservedMember.Log(400, 7, 2, 100_000), 90);
        assertThat(scene.action()).isEqualTo(new Action.ForgetRecovery());
        assertThat(scene.decision().message()).contains("name that member");
    }

    @Test
    void theOldVolumesAreKeptIfTheRecoveredOneIsLost() {
        Scene scene = stopped(true);
        scene.latch = Objects.requireNonNull(scene.latch).switched(new UUID(8, 8));
        assertThat(scene.action()).isEqualTo(deleteClaim(Slot.voter(0)));
        assertBlocked(scene.losesClaim(Slot.voter(2)), Reason.RecoveryFailed, "volumes of the old cluster");
        scene.claims.remove(Slot.voter(2));
        assertBlocked(scene, Reason.RecoveryFailed, "volumes of the old cluster");
    }

    @Test
    void aRecoveryIsRecordedBeforeItWritesAVolume() {
        assertThat(stopped(false).action()).isEqualTo(new Action.NoteWriting());
        assertThat(stopped(true).action()).isInstanceOf(Action.RunRecovery.class);
    }

    @Test
    void aRecoveryCannotBeCancelledOnceItMayWrite() {
        assertThat(stopped(false).wantsRecovery(null).action()).isEqualTo(new Action.ForgetRecovery());
        assertThat(stopped(true).wantsRecovery(null).action()).isInstanceOf(Action.RunRecovery.class);
        Scene failed = stopped(true).wantsRecovery(null);
        failed.job = new RecoveryJob("job", new UUID(8, 8), JobState.FAILED, false);
        assertBlocked(failed, Reason.RecoveryFailed, "delete the Job");
    }

    @Test
    void aPodOfADeletedJobIsWaitedForBeforeAnotherOneWrites() {
        Scene scene = stopped(true);
        scene.attempts = List.of(new Attempt("orders-recovery-x", ""));
        assertWaits(scene, Reason.RecoveryRequested);
        assertThat(scene.decision().message()).contains("orders-recovery-x");
    }

    @Test
    void aJobThatDoesNotEndIsReportedWithTheReasonAndWhatToDo() {
        Scene scene = stopped(true);
        scene.job = new RecoveryJob("job", new UUID(8, 8), JobState.RUNNING, false);
        scene.attempts = List.of(new Attempt("orders-recovery-x", "recover waits: ImagePullBackOff"));
        assertThat(scene.decision().message())
                .contains("orders-recovery-x (recover waits: ImagePullBackOff)", "delete it");
    }

    @Test
    void emptyAndForeignVolumesAreReportedAsSuch() {
        Scene scene = Scene.of(3, 0).withoutQuorum();
        for (int i = 0; i < 3; i++) {
            scene.says(Slot.voter(i), Scene.empty());
        }
        assertWaits(scene, Reason.QuorumLost);
        assertThat(scene.decision().message()).contains("3 of 3 volumes are empty");
        scene.says(Slot.voter(1), Scene.member(Phase.RUNNING, NEW, new UUID(6, 6), true, true, 9));
        assertBlocked(scene, Reason.VolumeTaken, "voter 1 of cluster " + new UUID(6, 6));
    }

    // ---- Pods that somebody took away by hand

    @Test
    void aStatefulSetScaledByHandGetsItsPodsBackWithoutLosingAVolume() {
        Scene scene = Scene.of(3, 0).wants(5, 0).silent(Slot.voter(2));
        scene.pods.remove(Slot.voter(2));
        scene.voters = new Replicas(2, Scene.SIZE);
        assertThat(scene.action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 3));
        assertThat(scene.wants(1, 0).action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 3));
    }

    @Test
    void aSetScaledBelowItsQuorumGetsAPodForEachVolume() {
        Scene scene = Scene.of(3, 0).withoutQuorum().silent(Slot.voter(1)).silent(Slot.voter(2));
        scene.voters = new Replicas(1, Scene.SIZE);
        assertThat(scene.action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 3));
    }

    @Test
    void anObservationWithoutAConfirmationDoesNotRecreateRemovedPods() {
        Scene scene = Scene.of(3, 0).withoutQuorum();
        scene.claims.put(Slot.voter(3), new Claim("claim of voter 3", Scene.SIZE, false, false));
        assertWaits(scene, Reason.QuorumLost);
    }

    @Test
    void aDeletedSetIsRecreatedWithAPodForItsLastVoter() {
        Scene scene = Scene.of(3, 0);
        scene.configuration.removeIf(it -> !it.id().equals(V2));
        scene.voters = null;
        assertThat(scene.led(V2).action()).isEqualTo(new Action.CreateSet(PodSet.VOTERS, 3));
    }

    @Test
    void aStuckPodKeepsItsVolumeWhoseClaimIsBeingDeletedUntilThereIsAQuorum() {
        Scene scene = Scene.of(3, 0).wantsHash("new").pod(Slot.voter(2), "old", SidecarState.FAILING, false);
        assertThat(scene.losesClaim(Slot.voter(2)).action()).isEqualTo(delete(Slot.voter(2)));
        scene.withoutQuorum().pod(Slot.voter(1), "old", SidecarState.FAILING, false);
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
        assertBlocked(scene.losesClaim(Slot.voter(1)), Reason.VolumeLost, "voter 1, voter 2");
        scene.latch = new Latch(Scene.CLUSTER, List.of(V0, V1, V2), false);
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
    }

    // ---- Full volumes

    @Test
    void aVoterWithAFullVolumeIsNotHealthy() {
        assertWaits(
                Scene.of(3, 0).wantsHash("new").full(Slot.voter(1)).pod(Slot.voter(1), "new", true, false),
                Reason.RollingPods);
        assertBlocked(Scene.of(3, 0).full(Slot.voter(1)), Reason.DiskFull, "raise spec.storage.size");
    }

    @Test
    void aFullVolumeGrowsBeforeAnythingElse() {
        Scene scene = Scene.of(3, 0).full(Slot.voter(1)).wantsReplaced(V2).wantsSize(Scene.SIZE * 2);
        assertThat(scene.action()).isEqualTo(new Action.ResizeClaim(Slot.voter(0), Scene.SIZE * 2));
    }

    @Test
    void aFullVoterIsRestartedIfItsVolumeGrowsOnlyAtAStart() {
        Scene scene = Scene.of(3, 0).full(Slot.voter(1)).full(Slot.voter(2));
        scene.claims.put(Slot.voter(1), new Claim("claim of voter 1", Scene.SIZE, true, false));
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
    }

    @Test
    void theOnlyVoterIsNotRestartedWhileItsClaimIsBeingDeleted() {
        Scene scene = Scene.of(1, 0).full(Slot.voter(0));
        scene.claims.put(Slot.voter(0), new Claim("claim of voter 0", Scene.SIZE, true, true));
        assertBlocked(scene, Reason.VolumeLost, "the only copy of the data");
    }

    @Test
    void aSilentMemberIsNotRestartedOnlyToGrowItsVolume() {
        Scene scene = Scene.of(3, 0).silent(Slot.voter(2));
        scene.claims.put(Slot.voter(2), new Claim("claim of voter 2", Scene.SIZE, true, false));
        assertWaits(scene, Reason.RollingPods);
    }

    @Test
    void aVoterThatIsDownIsReportedAndWaitedFor() {
        assertWaits(Scene.of(3, 0).silent(Slot.voter(2)), Reason.MemberDown);
    }

    // ---- Volumes lost and damaged

    @Test
    void aLostVolumeIsReplacedInItsPlaceUnderANewIdentity() {
        Scene formatted = Scene.of(3, 0).says(Slot.voter(1), Scene.newcomer(NEW, 0));
        assertThat(formatted.action()).isEqualTo(new Action.AddObserver(Slot.voter(1), NEW));
        Scene learning = formatted.configured(NEW, false, Slot.voter(1));
        assertWaits(learning, Reason.VolumeLost);
        Scene learnt = learning.says(Slot.voter(1), Scene.newcomer(NEW, 10_000));
        assertThat(learnt.action()).isEqualTo(new Action.Reconfigure(4, List.of(V0, NEW, V2)));
        assertWaits(learnt.notEstablished(), Reason.VolumeLost);
    }

    @Test
    void theClaimOfADamagedMemberIsDeletedBeforeItsPod() {
        Scene scene = Scene.of(3, 0).says(Slot.voter(2), faulty(Slot.voter(2)));
        assertThat(scene.action()).isEqualTo(deleteClaim(Slot.voter(2)));
        scene.claims.put(Slot.voter(2), new Claim("claim of voter 2", Scene.SIZE, false, true));
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(2)));
    }

    @Test
    void ofSeveralMembersThatLoseTheirClaimsTheOneWithAFullVolumeIsReplacedFirst() {
        Scene scene = Scene.of(3, 0).losesClaim(Slot.voter(1)).losesClaim(Slot.voter(2));
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
        assertThat(scene.full(Slot.voter(2)).action()).isEqualTo(delete(Slot.voter(2)));
    }

    @Test
    void aNewMemberThatLosesItsClaimDoesNotBecomeAVoter() {
        Scene scene = Scene.of(3, 0).says(Slot.voter(1), Scene.newcomer(NEW, 10_000))
                .configured(NEW, false, Slot.voter(1)).losesClaim(Slot.voter(1));
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(1)));
    }

    @Test
    void aHealthyMemberIsReplacedOnlyOnRequestAndWhileAllOthersAreHealthy() {
        assertThat(Scene.of(3, 0).wantsReplaced(V1).action()).isEqualTo(deleteClaim(Slot.voter(1)));
        assertWaits(Scene.of(3, 0).wantsReplaced(V1).silent(Slot.voter(2)), Reason.ReplaceRequested);
        assertThat(Scene.of(3, 0).wantsReplaced(V0).action()).isEqualTo(new Action.TransferLeadership(V1));
        assertBlocked(Scene.of(1, 0).wantsReplaced(V0), Reason.ReplaceRequested, "spec.voters.replicas to 3");
        assertThat(Scene.of(1, 0).wantsReplaced(V0).wants(3, 0).action())
                .isEqualTo(new Action.Scale(PodSet.VOTERS, 3));
    }

    @Test
    void aSilentMemberKeepsItsVolume() {
        assertWaits(Scene.of(3, 0).silent(Slot.voter(1)).wantsReplaced(V1), Reason.MemberDown);
    }

    // ---- Voters

    @Test
    void threeVotersBecomeFivePodsFirst() {
        assertThat(Scene.of(3, 0).wants(5, 0).action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 5));
        assertThat(Scene.of(3, 0).wants(7, 0).action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 5));
    }

    @Test
    void newPlacesAreClearedOfOldVolumesFirst() {
        Scene scene = Scene.of(3, 0).wants(5, 0);
        scene.claims.put(Slot.voter(4), new Claim("claim of voter 4", Scene.SIZE, false, false));
        assertThat(scene.action()).isEqualTo(deleteClaim(Slot.voter(4)));
    }

    @Test
    void bothNewcomersLearnBeforeOneChangeMakesThemVoters() {
        Scene scene = Scene.of(3, 0).wants(5, 0);
        scene.voters = new Replicas(5, Scene.SIZE);
        assertWaits(scene, Reason.ScalingVoters);
        scene.runs(Slot.voter(3), Scene.empty()).runs(Slot.voter(4), Scene.empty());
        assertThat(scene.action()).isEqualTo(new Action.FormatNewcomer(Slot.voter(3)));
        UUID other = new UUID(9, 10);
        scene.says(Slot.voter(3), Scene.newcomer(NEW, 0)).says(Slot.voter(4), Scene.newcomer(other, 10_000));
        assertThat(scene.action()).isEqualTo(new Action.AddObserver(Slot.voter(3), NEW));
        scene.configured(NEW, false, Slot.voter(3)).configured(other, false, Slot.voter(4));
        assertWaits(scene, Reason.ScalingVoters);
        scene.says(Slot.voter(3), Scene.newcomer(NEW, 10_000));
        assertThat(scene.action()).isEqualTo(new Action.Reconfigure(4, List.of(V0, V1, V2, NEW, other)));
        assertWaits(scene.notEstablished(), Reason.ScalingVoters);
    }

    @Test
    void votersLeaveTheConfigurationBeforeTheirPodsGo() {
        assertThat(Scene.of(5, 0).wants(3, 0).action())
                .isEqualTo(new Action.Reconfigure(4, List.of(V0, V1, V2)));
        Scene left = Scene.of(3, 0);
        left.voters = new Replicas(5, Scene.SIZE);
        assertThat(left.action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 3));
        assertWaits(left.notEstablished(), Reason.ScalingVoters);
    }

    @Test
    void theLeaderHandsOverBeforeItLeaves() {
        Scene scene = Scene.of(5, 0).wants(3, 0).led(Scene.id(Slot.voter(4)));
        assertThat(scene.action()).isEqualTo(new Action.TransferLeadership(V0));
    }

    @Test
    void noHealthyVoterIsRemovedWhileARemainingOneIsDown() {
        assertWaits(Scene.of(5, 0).wants(3, 0).silent(Slot.voter(1)), Reason.ScalingVoters);
        assertThat(Scene.of(5, 0).wants(3, 0).silent(Slot.voter(4)).action())
                .isInstanceOf(Action.Reconfigure.class);
    }

    @Test
    void aDownVoterNeverLowersTheNumberOfPods() {
        Scene scene = Scene.of(3, 0).silent(Slot.voter(2));
        scene.pods.remove(Slot.voter(2));
        assertWaits(scene, Reason.MemberDown);
    }

    @Test
    void aCancelledAdditionOfVotersIsUndone() {
        Scene scene = Scene.of(3, 0).runs(Slot.voter(3), Scene.newcomer(NEW, 10_000))
                .configured(NEW, false, Slot.voter(3));
        scene.voters = new Replicas(5, Scene.SIZE);
        assertThat(scene.action()).isEqualTo(new Action.RemoveObserver(NEW));
    }

    // ---- Observers

    @Test
    void observersComeAndGoOneByOneMembershipFirst() {
        assertThat(Scene.of(3, 0).wants(3, 2).action()).isEqualTo(new Action.Scale(PodSet.OBSERVERS, 2));
        // The member with ordinal 11 is removed before that with 9, because they are compared as numbers.
        assertThat(Scene.of(3, 12).wants(3, 9).action())
                .isEqualTo(new Action.RemoveObserver(Scene.id(Slot.observer(11))));
    }

    @Test
    void anObserverWithoutItsVolumeIsRemovedAndRecreated() {
        Scene scene = Scene.of(3, 1).says(Slot.observer(0), Scene.empty());
        assertThat(scene.action()).isEqualTo(new Action.RemoveObserver(Scene.id(Slot.observer(0))));
    }

    // ---- Volumes

    @Test
    void claimsGrowOneByOneThenTheirStatefulSetIsRecreated() {
        Scene scene = Scene.of(3, 0).wantsSize(Scene.SIZE * 2);
        assertThat(scene.action()).isEqualTo(new Action.ResizeClaim(Slot.voter(0), Scene.SIZE * 2));
        scene.claims.replaceAll((slot, claim) -> new Claim(claim.uid(), Scene.SIZE * 2, false, false));
        assertThat(scene.action()).isEqualTo(new Action.RecreateSet(PodSet.VOTERS));
    }

    @Test
    void withoutGrowthTheOtherStepsAreFound() {
        Scene scene = Scene.of(3, 0).wantsSize(Scene.SIZE * 2).wantsHash("new");
        assertThat(Planner.next(scene.desired().withoutGrowth(), Scene.NO_UPGRADE, scene.observed()))
                .isInstanceOfSatisfying(Decision.Act.class,
                        act -> assertThat(act.action()).isEqualTo(delete(Slot.voter(2))));
        Scene settled = Scene.of(3, 0).wantsSize(Scene.SIZE * 2);
        assertThat(Planner.next(settled.desired().withoutGrowth(), Scene.NO_UPGRADE, settled.observed()))
                .isInstanceOf(Decision.Settled.class);
    }

    @Test
    void aPodIsRestartedIfItsFileSystemGrowsOnlyAtAStart() {
        Scene scene = Scene.of(3, 0);
        scene.claims.put(Slot.voter(2), new Claim("claim of voter 2", Scene.SIZE, true, false));
        assertThat(scene.action()).isEqualTo(delete(Slot.voter(2)));
    }

    @Test
    void volumesGrowWithoutAQuorum() {
        Scene scene = Scene.of(3, 0).withoutQuorum().full(Slot.voter(0));
        assertThat(scene.decision().message()).contains("raise spec.storage.size");
        assertThat(scene.wantsSize(2 * Scene.SIZE).action())
                .isEqualTo(new Action.ResizeClaim(Slot.voter(0), 2 * Scene.SIZE));
    }
}
