package dev.synod.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When members get memory for a larger state, and when this is reduced again. */
final class StateMemoryTest {
    private static final long MIB = 1 << 20;

    private static Action.ProvideMemory provide(long mebibytes) {
        return new Action.ProvideMemory(mebibytes * MIB);
    }

    /** The members have memory for 64 MiB, and all run with the desired size of 32 MiB. */
    private static Scene lowered(long sizeMebibytes, long usedMebibytes) {
        return Scene.of(3, 0).provisioned(64 * MIB).wantsState(32 * MIB)
                .state(sizeMebibytes * MIB, usedMebibytes * MIB);
    }

    @Test
    void aLargerSizeIsRecordedBeforeAnyPodIsRestartedForIt() {
        assertThat(Scene.of(3, 0).wantsState(64 * MIB).action()).isEqualTo(provide(64));
        assertThat(Scene.of(3, 0).wantsState(64 * MIB).wantsHash("another image").action())
                .as("during a rolling update, which continues with the final template")
                .isEqualTo(provide(64));
    }

    @Test
    void membersWithoutEnoughMemoryGetMoreEvenWithoutAQuorum() {
        Scene scene = Scene.of(3, 0).wantsState(64 * MIB).withoutQuorum();
        for (int i = 0; i < 3; i++) {
            scene.pod(Slot.voter(i), "h", Observed.SidecarState.FAILING, false);
        }
        assertThat(scene.action()).isEqualTo(provide(64));
        scene.provisioned(64 * MIB).wantsHash("64Mi");
        for (int i = 0; i < 3; i++) {
            assertThat(scene.action()).isEqualTo(Scene.delete(Slot.voter(i)));
            scene.pod(Slot.voter(i), "64Mi", Observed.SidecarState.RUNNING, false);
        }
    }

    @Test
    void withoutAQuorumNoRunningMemberIsRestartedForMemory() {
        Scene.assertWaits(Scene.of(3, 0).provisioned(64 * MIB).wantsState(64 * MIB).wantsHash("64Mi")
                .withoutQuorum(), Reason.QuorumLost);
        Scene.assertWaits(lowered(32, 1).withoutQuorum(), Reason.QuorumLost);
    }

    @Test
    void aStateDoesNotGrowOnVolumesThatCannotHoldIt() {
        Scene scene = Scene.of(3, 0).wantsState(64 * MIB);
        scene.claims.put(Slot.voter(1), new Observed.Claim("small", 255 * MIB, false, false));
        Decision refused = scene.wantsSize(0).decision(); // as if the storage class had refused a larger one
        assertThat(refused).isInstanceOf(Decision.Blocked.class);
        assertThat(refused.message()).contains("stays at 16Mi", "voter 1 has 255Mi", "needs 256Mi");
        scene.claims.put(Slot.voter(1), new Observed.Claim("enough", 256 * MIB, false, false));
        assertThat(scene.action()).isEqualTo(provide(64));
    }

    @Test
    void memoryIsKeptUntilAllMembersRunWithTheSmallerSize() {
        Scene scene = lowered(32, 1).wantsHash("32Mi");
        assertThat(scene.action()).isEqualTo(Scene.delete(Slot.voter(2)));
        assertThat(lowered(32, 1).silent(Slot.voter(2)).decision()).isInstanceOf(Decision.Await.class);
    }

    @Test
    void memoryIsKeptUntilTheSmallerSizeIsAppliedAndSufficient() {
        Scene.assertWaits(lowered(64, 1), Reason.ResizingState);
        Decision full = lowered(32, 40).decision();
        assertThat(full).isInstanceOf(Decision.Settled.class);
        assertThat(full.message()).contains("memory for a state of 64Mi", "more than 32Mi is in use");
        assertThat(lowered(32, 32).action()).isEqualTo(provide(32));
    }

    @Test
    void aSizeThatIsNotAppliedYetIsReportedAndDelaysNoStep() {
        Decision provided = Scene.of(3, 0).provisioned(64 * MIB).wantsState(64 * MIB).decision();
        assertThat(provided).isInstanceOf(Decision.Settled.class);
        assertThat(provided.message()).contains("state of 64Mi is allowed once all members have agreed");
    }

    @Test
    void membersWithALargerStateThanRecordedGetMemoryForIt() {
        assertThat(Scene.of(3, 0).state(16 * MIB, 40 * MIB).action()).isEqualTo(provide(48));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 15, 16, 19})
    void aClusterWithoutRequestsIsNotChanged(long usedMebibytes) {
        assertThat(Scene.of(3, 1).state(16 * MIB, usedMebibytes * MIB).decision().message())
                .isEqualTo("the cluster is as the spec describes");
    }

    /**
     * The size changes at random while the state grows and shrinks. No member may ever have too little
     * memory.
     */
    @Test
    void noMemberStartsWithLessMemoryThanItsStateNeeds() {
        int raised = 0;
        int kept = 0;
        for (int seed = 0; seed < 100; seed++) {
            Life life = new Life(seed);
            for (int i = 0; i < 200; i++) {
                if (life.random.nextInt(15) == 0) {
                    life.wanted = 16 * MIB << life.random.nextInt(5);
                }
                life.pass();
                life.live();
            }
            raised += life.size > 16 * MIB ? 1 : 0;
            kept += life.used > life.wanted ? 1 : 0;
            life.used = Math.min(life.used, life.wanted);
            for (int i = 0; i < 40; i++) {
                life.pass();
                life.decideOnSize();
            }
            assertThat(life.decision.message()).as("seed %s", seed)
                    .isEqualTo("the cluster is as the spec describes");
            assertThat(life.size).isEqualTo(life.provisioned).isEqualTo(life.wanted);
            assertThat(life.pods).containsOnly(new Template(life.wanted, life.wanted));
        }
        assertThat(raised).as("lives that end with a large state").isPositive();
        assertThat(kept).as("lives that end with more than is asked for").isPositive();
    }

    /** The size with which a member starts. */
    private record Template(long size, long memoryFor) {}

    private static final class Life {
        final Random random;
        final List<Template> pods = new ArrayList<>();
        long wanted = 16 * MIB;
        long provisioned = 16 * MIB;
        long size = 16 * MIB;
        long used;
        int leader;
        Decision decision = new Decision.Settled(Reason.AsDesired, "");

        Life(long seed) {
            random = new Random(seed);
            for (int i = 0; i < 3; i++) {
                pods.add(template());
            }
        }

        private Template template() {
            return new Template(Math.min(wanted, provisioned), provisioned);
        }

        void pass() {
            Scene scene = Scene.of(3, 0).wantsState(wanted).provisioned(provisioned).state(size, used)
                    .wantsHash(template().toString()).led(Scene.id(Slot.voter(leader)));
            for (int i = 0; i < pods.size(); i++) {
                scene.pod(Slot.voter(i), pods.get(i).toString(), true, false);
            }
            decision = scene.decision();
            if (decision instanceof Decision.Act act) {
                switch (act.action()) {
                    case Action.ProvideMemory it -> provisioned = it.stateBytes();
                    case Action.DeletePod it -> pods.set(it.slot().ordinal(), template());
                    case Action.TransferLeadership it -> leader = (int) it.to().getLeastSignificantBits();
                    default -> throw new AssertionError("unexpected: " + act);
                }
            }
        }

        /** Like in real members, the smallest size applies. */
        void decideOnSize() {
            size = pods.stream().mapToLong(Template::size).min().orElseThrow();
        }

        void live() {
            decideOnSize();
            used = random.nextInt(10) == 0
                    ? used / 2
                    : Math.max(used, Math.min(size, used + random.nextLong(8 * MIB)));
            assertThat(pods).as("used: %s", used).allMatch(pod -> pod.memoryFor() >= used);
        }
    }
}
