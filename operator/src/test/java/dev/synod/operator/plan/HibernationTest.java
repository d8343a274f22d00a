package dev.synod.operator.plan;

import static dev.synod.operator.plan.Scene.assertWaits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.Observed.Replicas;
import dev.synod.spec.SidecarMemory;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class HibernationTest {
    private static final Action STOP_VOTERS = new Action.Scale(PodSet.VOTERS, 0);

    private static Scene asked(int observers) {
        Scene scene = Scene.of(3, observers);
        scene.hibernate = true;
        return scene;
    }

    private static Scene asleep() {
        Scene scene = asked(1).withoutQuorum();
        scene.voters = new Replicas(0, Scene.SIZE);
        scene.observers = new Replicas(0, Scene.SIZE);
        scene.pods.clear();
        scene.members.clear();
        return scene;
    }

    @Test
    void theVotersStopAlsoIfOneIsDownOrOutdated() {
        assertThat(asked(0).silent(Slot.voter(2)).action()).isEqualTo(STOP_VOTERS);
        assertThat(asked(0).wantsHash("new").action()).isEqualTo(STOP_VOTERS);
    }

    @Test
    void aChangeOfTheVotersIsCompletedFirst() {
        assertThat(asked(0).wants(5, 0).action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 5));
        assertWaits(asked(0).notEstablished(), Reason.ScalingVoters);
        Slot replaced = Slot.voter(1);
        assertWaits(asked(0).configured(new UUID(9, 9), false, replaced).silent(replaced),
                Reason.ScalingVoters);
    }

    @Test
    void nothingStopsWithoutAQuorumOrWhileAVolumeWouldEndWithItsPod() {
        assertWaits(asked(0).withoutQuorum(), Reason.QuorumLost);
        assertWaits(asked(0).losesClaim(Slot.voter(1)).silent(Slot.voter(1)), Reason.VolumeLost);
    }

    @Test
    void noChangeOfTheSpecTouchesAHibernatedCluster() {
        Scene scene = asleep().wants(1, 0).wantsHash("new").wantsSize(2 * Scene.SIZE)
                .wantsReplaced(Scene.id(Slot.voter(1)));
        assertThat(scene.decision()).isInstanceOf(Decision.Settled.class).extracting(Decision::reason)
                .isEqualTo(Reason.Hibernated);
        scene.voters = null;
        assertThat(scene.decision().reason()).as("without its StatefulSet").isEqualTo(Reason.Hibernated);
    }

    @Test
    void allVolumesGetAPodAtTheEndWhateverNumberTheSpecHasNow() {
        Scene scene = asleep().wants(1, 0);
        scene.hibernate = false;
        assertThat(scene.action()).isEqualTo(new Action.Scale(PodSet.VOTERS, 3));
    }

    @Test
    void aRecoveryIsRefusedSoThatItDoesNotStartWhileTheClusterWakes() {
        UUID survivor = Scene.id(Slot.voter(0));
        assertThat(asleep().wantsRecovery(survivor).action())
                .isEqualTo(new Action.Remember(new Latch.Notes(survivor, null, null)));
    }

    @Test
    void atWhicheverMomentAClusterHibernatesAndWakesItKeepsItsMembers() {
        Set<String> seen = Lives.walk(200, (all, seed) -> walk(seed, all));
        assertThat(seen).contains("ScalingVoters", "Hibernating", "Hibernated");
    }

    private static void walk(long seed, Set<String> seen) {
        World world = new World(seed, desired(3, 1, false));
        world.settle(600);
        int voters = 1 + 2 * world.random.nextInt(4);
        int observers = world.random.nextInt(3);
        for (int change = 0; change < 5; change++) {
            world.desired = desired(voters, observers, world.random.nextBoolean());
            for (int passes = world.random.nextInt(12); passes > 0; passes--) {
                Decision decision = world.pass();
                seen.add(decision.reason().name());
                if (decision instanceof Decision.Act act && act.action().equals(STOP_VOTERS)) {
                    assertThat(world.established).isTrue();
                    assertThat(world.voters()).hasSize(voters);
                }
                if (world.random.nextInt(4) > 0) {
                    world.tick();
                }
            }
        }
        world.desired = desired(voters, observers, false);
        world.settle(600);
        List<Configured> members = world.members;
        List<String> volumes = volumes(world);

        world.desired = desired(voters, observers, true);
        world.settle(10);
        assertThat(world.pods).isEmpty();
        world.desired = desired(voters, observers, false);
        world.settle(600);
        PlannerWalkTest.assertAsDesired(world);
        assertThat(world.members).isEqualTo(members);
        assertThat(volumes(world)).isEqualTo(volumes);
    }

    private static List<String> volumes(World world) {
        return world.claims.values().stream().map(claim -> claim.uid).toList();
    }

    private static Desired desired(int voters, int observers, boolean hibernate) {
        return new Desired(voters, observers, Scene.SIZE, Scene.STATE, false, "v0", "o0", "a0", "v0", false,
                null, null, FirstRevision.DEFAULT, OptionalLong.empty(), hibernate, null,
                SidecarMemory.AGENTS_DEFAULT);
    }
}
