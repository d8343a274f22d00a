package dev.synod.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Confirmed.Levels;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class UpgradeTest {
    private static final String OLD = "synod/sidecar:0.1.0";
    private static final Duration AFTER = Duration.ofMinutes(10);
    private static final Instant ROLLED = Scene.NOON.minus(AFTER);
    private static final Desired DESIRED = Scene.of(3, 0).desired();
    private static final Decision SETTLED = Scene.of(3, 0).decision();
    /** Another change, and the step that it needs. */
    private static final Desired SCALED = Scene.of(3, 0).wants(5, 0).desired();
    private static final Decision SCALES = Scene.of(3, 0).wants(5, 0).decision();
    private static final NotedLevels UPGRADED = NotedLevels.ofFirstRelease(OLD).with(Scene.PINNED, 2);
    private static final NotedLevels SIX = UPGRADED.with(Scene.PINNED, 6).raisedTo(6);

    private static Observed seen(int inUse, int supported) {
        return seen(Scene.of(3, 0), inUse, supported);
    }

    private static Observed seen(Scene scene, int inUse, int supported) {
        Observed seen = scene.observed();
        Confirmed old = Objects.requireNonNull(seen.confirmed());
        return new Observed(seen.latch(), seen.image(), seen.provisionedBytes(), seen.voters(),
                seen.observers(), seen.pods(), seen.claims(), seen.members(),
                new Confirmed(old.epoch(), old.established(), old.members(), old.leader(), old.decided(),
                        old.state(), new Levels(inUse, supported)),
                null, seen.attempts(), new TreeMap<>(), Scene.NOON);
    }

    private static Upgrade by(NotedLevels noted, OptionalInt levelMax, Instant readySince) {
        return new Upgrade(noted, Optional.empty(), Optional.empty(), levelMax, AFTER,
                Optional.of(readySince));
    }

    private static void assertRaises(Decision decision, int level) {
        assertThat(decision).isInstanceOfSatisfying(Decision.Act.class,
                act -> assertThat(act.action()).isEqualTo(new Action.RaiseLevel(level)));
    }

    @Test
    void theLevelIsRaisedOnceTheClusterWasReadyForLongEnough() {
        Upgrade tooEarly = by(UPGRADED, OptionalInt.empty(), ROLLED.plusSeconds(1));
        assertThat(Planner.next(DESIRED, tooEarly, seen(1, 2))).isEqualTo(SETTLED);
        assertThat(tooEarly.raisesAt(new Levels(1, 2))).contains(Scene.NOON.plusSeconds(1));
        Upgrade due = by(UPGRADED, OptionalInt.empty(), ROLLED);
        assertRaises(Planner.next(DESIRED, due, seen(1, 2)), 2);
        assertThat(Planner.next(DESIRED, due, seen(1, 1))).as("a member does not support it")
                .isEqualTo(SETTLED);
        assertThat(Planner.next(SCALED, due, seen(1, 2))).as("another change is under way").isEqualTo(SCALES);
    }

    @Test
    void aLevelInTheSpecKeepsTheWayBackOpenOrEndsTheUpgradeAtOnce() {
        assertThat(Planner.next(DESIRED, by(UPGRADED, OptionalInt.of(1), ROLLED.minus(AFTER)), seen(1, 2)))
                .isEqualTo(SETTLED);
        assertRaises(Planner.next(DESIRED, by(UPGRADED, OptionalInt.of(2), Scene.NOON), seen(1, 2)), 2);
        assertRaises(Planner.next(DESIRED, by(UPGRADED, OptionalInt.of(7), Scene.NOON), seen(1, 2)), 2);
    }

    @Test
    void aStartedRaiseOfTheLevelIsFinishedEvenIfTheSpecChanges() {
        assertRaises(
                Planner.next(DESIRED, by(UPGRADED.raisedTo(2), OptionalInt.of(1), Scene.NOON), seen(1, 2)),
                2);
    }

    @Test
    void aLevelInUseIsRecordedBeforeAnyPodIsChanged() {
        Decision records = Planner.next(SCALED, by(UPGRADED, OptionalInt.empty(), Scene.NOON), seen(2, 2));
        assertRaises(records, 2);
        assertThat(records.reason()).as("nothing was upgraded").isEqualTo(Reason.RecordingLevel);
        assertThat(
                Planner.next(SCALED, by(UPGRADED.raisedTo(2), OptionalInt.empty(), Scene.NOON), seen(2, 2)))
                .isEqualTo(SCALES);
    }

    @Test
    void anImageThatCannotReadTheVolumesIsRefusedWithWhatToDo() {
        NotedLevels upgraded = NotedLevels.NONE.with(OLD, 6).with(Scene.PINNED, 7).raisedTo(6);
        assertThat(upgraded.isTooOld(OLD)).isFalse();
        NotedLevels raised = upgraded.raisedTo(7);
        assertThat(raised.isTooOld(OLD)).isTrue();
        assertThat(raised.isTooOld(Scene.PINNED)).isFalse();
        assertThat(raised.isTooOld("never:seen")).isFalse();
        Upgrade back = new Upgrade(raised, Optional.empty(), Optional.of(OLD), OptionalInt.empty(), AFTER,
                Optional.empty());
        assertThat(Planner.next(DESIRED, back, seen(7, 7))).isInstanceOfSatisfying(Decision.Blocked.class,
                blocked -> {
                    assertThat(blocked.reason()).isEqualTo(Reason.ImageTooOld);
                    assertThat(blocked.message()).contains(OLD, "level 6", "level 7", Scene.PINNED);
                });
    }

    @Test
    void aHoldIsReportedOnlyWhenNothingElseIsLeftToDo() {
        Upgrade held = new Upgrade(SIX, Optional.empty(), Optional.of("next:1"), OptionalInt.empty(), AFTER,
                Optional.empty()).heldBy("a field is missing");

        assertThat(Planner.next(DESIRED, held, seen(6, 6))).isEqualTo(new Decision.Blocked(Reason.UpgradeHeld,
                "the members keep " + Scene.PINNED + ", because a field is missing"));
        assertThat(Planner.next(SCALED, held, seen(6, 6))).isInstanceOf(Decision.Act.class);
    }

    private static Scene running(Scene scene, String version, int... voters) {
        for (int voter : voters) {
            Slot slot = Slot.voter(voter);
            scene.says(slot,
                    Scene.ofRelease(version, Objects.requireNonNull(scene.observed().members().get(slot))));
        }
        return scene;
    }

    private static void assertTooOld(Decision decision, String... words) {
        assertThat(decision).isInstanceOfSatisfying(Decision.Blocked.class, blocked -> {
            assertThat(blocked.reason()).isEqualTo(Reason.ImageTooOld);
            assertThat(blocked.message()).contains("0.11.0 or later").contains(words);
        });
    }

    @Test
    void anUnknownImageIsRefusedWhenItsFirstPodShowsThatItIsTooOld() {
        Upgrade upgrade = new Upgrade(SIX, Optional.of("old:2"), Optional.empty(), OptionalInt.empty(), AFTER,
                Optional.empty());
        Observed tried = seen(running(Scene.of(3, 0), "0.10.0", 2), 6, 6);
        assertThat(Planner.next(SCALED, upgrade, tried)).isInstanceOfSatisfying(Decision.Act.class,
                act -> assertThat(act.action()).isEqualTo(new Action.RefuseImage("old:2", 1)));
        assertThat(Planner.next(SCALED, upgrade, seen(running(Scene.of(3, 0), "0.11.0-SNAPSHOT", 2), 6, 6)))
                .isEqualTo(SCALES);
        assertThat(Planner.next(Scene.of(3, 0).wants(5, 0).wantsHash("newer").desired(), upgrade, tried))
                .as("that pod runs an earlier image").isEqualTo(SCALES);
        assertThat(Planner.next(SCALED, by(SIX, OptionalInt.empty(), ROLLED), tried))
                .as("it is rolled back already").isEqualTo(SCALES);

        Upgrade refused = new Upgrade(SIX.with("old:2", 1), Optional.empty(), Optional.of("old:2"),
                OptionalInt.empty(), AFTER, Optional.empty());
        assertTooOld(Planner.next(DESIRED, refused, seen(6, 6)), "old:2", Scene.PINNED);
    }

    @Test
    void membersThatAreAllTooOldAreOnlyStopped() {
        Scene scene = running(Scene.of(3, 0), "0.10.0", 0, 1, 2);
        assertTooOld(scene.decision(), "0.10.0", "spec.hibernate");
        assertTooOld(scene.wantsHash("newer").decision(), "0.10.0");
        scene.hibernate = true;
        assertThat(scene.action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 0));
    }

    @Test
    void aSingleMemberThatIsTooOldGetsAnotherImage() {
        Scene scene = running(Scene.of(1, 0), "0.10.0", 0);
        assertTooOld(scene.decision(), "0.10.0");
        assertThat(scene.wantsHash("newer").action()).isEqualTo(Scene.delete(Slot.voter(0)));
    }

    @Test
    void anUnknownImageThatExitsAtLevelSixIsRefusedAndItsPodIsRecreated() {
        Upgrade rolling = new Upgrade(SIX, Optional.of("old:7"), Optional.empty(), OptionalInt.empty(), AFTER,
                Optional.empty());
        Scene tried = Scene.of(3, 0).pod(Slot.voter(2), "h", Observed.SidecarState.TOO_OLD, false);
        assertThat(Planner.next(DESIRED, rolling, seen(tried, 6, 6))).isInstanceOfSatisfying(
                Decision.Act.class,
                act -> assertThat(act.action()).isEqualTo(new Action.RefuseImage("old:7", 5)));

        Upgrade refused = new Upgrade(SIX.with("old:7", 5), Optional.empty(), Optional.of("old:7"),
                OptionalInt.empty(), AFTER, Optional.empty());
        Scene left = Scene.of(3, 0).pod(Slot.voter(2), "refused", Observed.SidecarState.TOO_OLD, false);
        assertThat(Planner.next(DESIRED, refused, seen(left, 6, 6))).isInstanceOfSatisfying(
                Decision.Act.class, act -> assertThat(act.action()).isInstanceOf(Action.DeletePod.class));
    }

    @Test
    void theRecordedLevelOfAnImageIsCorrectedOnceAllMembersReportAnother() {
        // The record while a member does not respond.
        Upgrade tooLow = by(NotedLevels.ofFirstRelease(Scene.PINNED), OptionalInt.of(1), Scene.NOON);
        assertThat(Planner.next(DESIRED, tooLow, seen(1, 2))).isInstanceOfSatisfying(Decision.Act.class,
                act -> assertThat(act.action()).isEqualTo(new Action.PinImage()));
        assertThat(Planner.next(DESIRED, by(UPGRADED, OptionalInt.of(1), Scene.NOON), seen(1, 1)))
                .as("a member is silent").isEqualTo(SETTLED);
    }

    /** A storage class may refuse larger volumes permanently. */
    @Test
    void aRefusedGrowthOfVolumesDelaysNeitherTheLevelNorTheRecordOfTheImage() {
        Observed seen = seen(1, 2);
        Decision.Act growth = new Decision.Act(new Action.ResizeClaim(Slot.voter(0), 2L << 30),
                Reason.ExpandingVolumes, "voter 0: 1 to 2 bytes");
        assertRaises(
                Planner.withoutGrowth(DESIRED, by(UPGRADED, OptionalInt.empty(), ROLLED), seen, growth, "no"),
                2);
        assertThat(Planner.withoutGrowth(DESIRED, by(UPGRADED, OptionalInt.empty(), Scene.NOON), seen, growth,
                "no"))
                .isInstanceOfSatisfying(Decision.Blocked.class, blocked -> {
                    assertThat(blocked.reason()).isEqualTo(Reason.ExpandingVolumes);
                    assertThat(blocked.message()).contains("is refused: no", "allowVolumeExpansion");
                });
        Upgrade back = new Upgrade(UPGRADED.raisedTo(2), Optional.empty(), Optional.of(OLD),
                OptionalInt.empty(), AFTER, Optional.empty());
        assertThat(Planner.withoutGrowth(DESIRED, back, seen(2, 2), growth, "no"))
                .isInstanceOfSatisfying(Decision.Blocked.class, blocked -> {
                    assertThat(blocked.reason()).isEqualTo(Reason.ImageTooOld);
                    assertThat(blocked.message()).contains(OLD, "is refused: no");
                });
    }

    @Test
    void aBoundedNumberOfImagesIsRemembered() {
        NotedLevels levels = NotedLevels.ofFirstRelease(OLD);
        for (int i = 0; i < 100; i++) {
            levels = levels.with("image:" + i, 2);
        }
        assertThat(levels.byImage()).hasSize(16).containsKeys(OLD, "image:99");
    }
}
