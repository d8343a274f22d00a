package dev.synod.operator.plan;

import static dev.synod.operator.plan.Scene.assertBlocked;
import static dev.synod.operator.plan.Scene.assertWaits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.Replicas;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How a cluster is created, or continues with existing volumes. */
final class BootstrapTest {
    private static final UUID NEW = new UUID(9, 9);
    private static final UUID V0 = Scene.id(Slot.voter(0));
    private static final UUID V1 = Scene.id(Slot.voter(1));
    private static final UUID V2 = Scene.id(Slot.voter(2));

    private static Scene beginning(ObservedMember... members) {
        Scene scene = Scene.nothing(3);
        scene.latch = new Latch(Scene.CLUSTER, List.of(V0, V1, V2), false);
        scene.voters = new Replicas(3, Scene.SIZE);
        for (int i = 0; i < members.length; i++) {
            scene.runs(Slot.voter(i), members[i]);
        }
        return scene;
    }

    /** The initial state is recorded. */
    private static Scene started(ObservedMember... members) {
        Scene scene = beginning(members);
        scene.latch = Objects.requireNonNull(scene.latch).starting(new Latch.Start(4, 1_000));
        return scene;
    }

    private static ObservedMember withState(UUID id) {
        return Scene.member(Phase.RUNNING, id, Scene.CLUSTER, false, false, 1);
    }

    private static ObservedMember formatted(UUID id) {
        return Scene.member(Phase.RUNNING, id, Scene.CLUSTER, false, false, 0);
    }

    @Test
    void theIdentityIsRecordedBeforeAnyPodRuns() {
        assertThat(Scene.nothing(3).action()).isEqualTo(new Action.WriteLatch(3));
        Scene scene = Scene.nothing(3);
        scene.latch = new Latch(Scene.CLUSTER, List.of(V0, V1, V2), false);
        assertThat(scene.action()).isEqualTo(new Action.CreateSet(PodSet.VOTERS, 3));
    }

    @Test
    void aClusterWithVolumesButWithoutALatchIsNotCreatedAgain() {
        Scene scene = Scene.nothing(3);
        scene.claims.put(Slot.voter(0), new Claim("c", Scene.SIZE, false, false));
        assertBlocked(scene, Reason.VolumesFound, "spec.storage.existing: Adopt");
    }

    /** With the retention Delete, the volumes exist until the pods of the deleted cluster have ended. */
    @Test
    void aClusterThatIsCreatedAgainWaitsForTheDeletionOfItsVolumes() {
        for (Scene scene : List.of(Scene.nothing(3), Scene.nothing(3).wantsAdoption())) {
            scene.claims.put(Slot.voter(0), new Claim("c", Scene.SIZE, false, true));
            assertWaits(scene, Reason.Bootstrapping);
            scene.claims.clear();
            assertThat(scene.action()).isEqualTo(new Action.WriteLatch(3));
        }
    }

    @Test
    void volumesOfObserversOfAnEarlierClusterAreNotTreatedAsLeftOvers() {
        Scene scene = Scene.nothing(3).wantsAdoption();
        scene.claims.put(Slot.observer(0), new Claim("c", Scene.SIZE, false, false));
        assertBlocked(scene, Reason.VolumesFound, "delete the volume claims");
    }

    @Test
    void volumesAreAdoptedWhenAQuorumConfirmsTheirIdentities() {
        Scene scene = Scene.of(3, 0).wantsAdoption();
        scene.latch = null;
        assertThat(scene.action()).isEqualTo(new Action.AdoptLatch(Scene.CLUSTER));
        assertWaits(scene.withoutQuorum(), Reason.Bootstrapping);
        scene.voters = null;
        assertThat(scene.action()).isEqualTo(new Action.CreateSet(PodSet.VOTERS, 3));
    }

    @Test
    void aLostRecordIsRestoredFromTheConfirmedConfiguration() {
        Scene scene = Scene.of(3, 0);
        scene.latch = null;
        assertThat(scene.action()).isEqualTo(new Action.AdoptLatch(Scene.CLUSTER));
        assertBlocked(scene.withoutQuorum(), Reason.LatchLost, "Wait for the members");
        assertThat(scene.decision().message()).doesNotContain("delete");
    }

    @Test
    void aLostRecordOfStoppedMembersIsReportedWithWhatToDo() {
        Scene scene = Scene.of(3, 0).withoutQuorum();
        scene.latch = null;
        scene.pods.clear();
        scene.members.clear();
        scene.voters = new Replicas(0, Scene.SIZE);
        assertBlocked(scene, Reason.LatchLost, "scale the StatefulSet to 3");
        scene.job = new Observed.RecoveryJob("job", new UUID(8, 8), Observed.JobState.RUNNING, false);
        assertBlocked(scene, Reason.LatchLost, "complete the recovery by hand");
    }

    @Test
    void aRecordLostDuringARecoveryIsAlsoReportedForAnAdoptedCluster() {
        Scene scene = Scene.of(3, 0).wantsAdoption().withoutQuorum();
        scene.latch = null;
        scene.pods.clear();
        scene.members.clear();
        scene.voters = new Replicas(0, Scene.SIZE);
        assertBlocked(scene, Reason.LatchLost, "If a recovery was in progress");
        scene.job = new Observed.RecoveryJob("job", new UUID(8, 8), Observed.JobState.RUNNING, false);
        assertBlocked(scene, Reason.LatchLost, "complete the recovery by hand");
        scene.voters = new Replicas(3, Scene.SIZE);
        assertBlocked(scene, Reason.LatchLost, "complete the recovery by hand");
    }

    @Test
    void aRecoveryByHandRestoresALostRecord() {
        Scene scene = Scene.of(3, 0).says(Slot.voter(0), Scene.empty()).says(Slot.voter(1), Scene.empty());
        scene.latch = null;
        scene.configuration.removeIf(member -> !member.id().equals(V2));
        assertThat(scene.action()).isEqualTo(new Action.AdoptLatch(Scene.CLUSTER));
    }

    @Test
    void firstVolumesAreFormattedThenLatchedThenActivated() {
        assertThat(started(Scene.empty(), Scene.empty(), Scene.empty()).action())
                .isEqualTo(new Action.Format(Slot.voter(0), V0));
        assertThat(started(withState(V0), Scene.empty(), withState(V2)).action())
                .isEqualTo(new Action.Format(Slot.voter(1), V1));
        assertWaits(started(withState(V0), withState(V1)), Reason.Bootstrapping);
        Scene scene = started(withState(V0), withState(V1), withState(V2));
        assertThat(scene.action()).isEqualTo(new Action.SetLatch());
        scene.latch = new Latch(Scene.CLUSTER, List.of(V0, V1, V2), true);
        scene.observers = new Replicas(0, Scene.SIZE);
        assertThat(scene.action()).isEqualTo(new Action.Activate(Slot.voter(0)));
    }

    @Test
    void noVolumeIsFormattedBeforeTheStateThatAllSupportIsRecorded() {
        assertWaits(beginning(Scene.empty(), Scene.empty()), Reason.Bootstrapping);
        Scene scene = beginning(Scene.empty(5), Scene.empty(4), Scene.empty(5));
        assertThat(scene.action())
                .isEqualTo(new Action.NoteStart(new Latch.Start(4, Scene.NOON.toEpochMilli() * 1_000)));
        scene.firstRevision = new FirstRevision(OptionalLong.of(77));
        assertThat(scene.action()).isEqualTo(new Action.NoteStart(new Latch.Start(4, 77)));
    }

    @Test
    void noClusterIsCreatedWithAnImageThatIsTooOld() {
        Scene scene = beginning(Scene.empty(), Scene.ofRelease("0.9.0", Scene.empty()), Scene.empty());
        assertBlocked(scene, Reason.ImageTooOld, "0.11.0 or later");
        assertThat(scene.wantsHash("newer").action()).isEqualTo(Scene.delete(Slot.voter(1)));
    }

    @Test
    void theLatchIsSetOnlyIfAllVotersHaveTheSameState() {
        assertBlocked(started(withState(V0), Scene.empty(3), Scene.empty(3)), Reason.ImageTooOld, "voter 1");
        assertBlocked(started(withState(V0), formatted(V1), withState(V2)), Reason.VolumeTaken, "voter 1");
        assertBlocked(beginning(formatted(V0), formatted(V1), formatted(V2)), Reason.VolumeTaken, "voter 0");
        assertBlocked(beginning(Scene.empty(), Scene.empty(), withState(V2)), Reason.VolumeTaken, "voter 2");
        assertThat(started(withState(V0), withState(V1), withState(V2)).action())
                .isEqualTo(new Action.SetLatch());
    }

    @Test
    void votersWithOnlyTheirInitialStateHaveNotLostTheirQuorum() {
        Scene scene = started(Stream.of(V0, V1, V2)
                .map(id -> Scene.member(Phase.RUNNING, id, Scene.CLUSTER, true, false, 1))
                .toArray(ObservedMember[]::new));
        scene.latch = Objects.requireNonNull(scene.latch).set();
        scene.observers = new Replicas(0, Scene.SIZE);
        assertWaits(scene, Reason.Bootstrapping);
    }

    /** For example because no node has enough resources for the third pod. */
    @Test
    void aRequestForFewerVotersDuringTheCreationIsAnsweredWithWhatToDo() {
        Scene scene = started(withState(V0), withState(V1));
        assertThat(scene.decision().message()).isEqualTo("the pod of voter 2 does not respond yet");
        assertThat(scene.wants(1, 0).decision().message())
                .startsWith("the pod of voter 2 does not respond yet")
                .contains("created with 3 voters", "To create it with 1, delete it and its volume claims");
    }

    @Test
    void volumesOfAnotherClusterAreNotUsedForANewOne() {
        assertBlocked(beginning(formatted(NEW)), Reason.VolumeTaken, "delete its claim");
        ObservedMember votes = Scene.member(Phase.RUNNING, V0, Scene.CLUSTER, true, true, 9);
        assertBlocked(beginning(votes), Reason.LatchLost, "initialised");
    }

    @Test
    void onceTheClusterIsCreatedAnEmptyVolumeBelongsToANewMember() {
        Scene scene = Scene.of(3, 0).says(Slot.voter(1), Scene.empty());
        assertThat(scene.action()).isEqualTo(new Action.FormatNewcomer(Slot.voter(1)));
    }

    @Test
    void noVolumeIsAdoptedBeforeTheClusterOfEachIsKnown() {
        Scene scene = Scene.of(3, 0).wantsAdoption().silent(Slot.voter(2));
        scene.latch = null;
        assertWaits(scene, Reason.Bootstrapping);
        assertThat(scene.decision().message()).contains("voter 2");
        scene.says(Slot.voter(2), Scene.empty());
        assertThat(scene.action()).isEqualTo(new Action.AdoptLatch(Scene.CLUSTER));
    }

    @Test
    void volumesOfTwoClustersAreNeverAdopted() {
        UUID other = new UUID(8, 8);
        Scene scene = Scene.of(3, 0).wantsAdoption().says(Slot.voter(0),
                Scene.member(Phase.RUNNING, new UUID(8, 9), other, true, true, 5));
        scene.latch = null;
        assertBlocked(scene, Reason.VolumeTaken, other.toString());
        assertThat(scene.decision().message()).contains(Scene.CLUSTER.toString(), "voter 0", "voter 2");
    }
}
