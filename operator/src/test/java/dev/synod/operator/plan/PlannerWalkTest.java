package dev.synod.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Confirmed.Configured;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random changes to clusters: while the operator works, with one step in each pass, the desired state
 * changes, pods crash, and volumes are lost and damaged. {@link World} checks that no step is forbidden. When
 * no more changes happen, the cluster must reach the desired state.
 */
@Tag("slow")
final class PlannerWalkTest {
    private static final int SEEDS = 1_000;
    private static final int EVENTS_MAX = 12;

    private static Desired first(World world) {
        return new Desired(1 + 2 * world.random.nextInt(4), world.random.nextInt(3), Scene.SIZE, Scene.STATE,
                false, "v0",
                "o0", "a0", "v0",
                false, null, null, FirstRevision.DEFAULT);
    }

    /** Changes that leave a quorum; another test covers the others. */
    private static void event(World world, Set<String> seen) {
        List<Configured> voters = world.voters();
        int spare = (voters.size() - 1) / 2 - world.downVoters().size();
        int kind = world.random.nextInt(14);
        Desired now = world.desired;
        switch (kind) {
            case 0, 1 -> world.desired =
                    desired(now, 1 + 2 * world.random.nextInt(4), now.observers(), now.volumeBytes(),
                            now.voterHash(), now.appImages(), now.replace());
            case 2 -> world.desired = desired(now, now.voters(), world.random.nextInt(4), now.volumeBytes(),
                    now.voterHash(), now.appImages(), now.replace());
            case 3 -> world.desired = desired(now, now.voters(), now.observers(), now.volumeBytes(),
                    "v" + world.random.nextInt(1000), now.appImages(), now.replace());
            case 4 -> world.desired =
                    desired(now, now.voters(), now.observers(), now.volumeBytes() * 2, now.voterHash(),
                            now.appImages(), now.replace());
            case 5 -> world.desired =
                    desired(now, now.voters(), now.observers(), now.volumeBytes(), now.voterHash(),
                            "a" + world.random.nextInt(1000), now.replace());
            case 12 -> world.desired =
                    Scene.with(now, Scene.STATE << world.random.nextInt(5), now.voterHash());
            case 6 -> {
                if (!voters.isEmpty()) {
                    world.desired =
                            desired(now, now.voters(), now.observers(), now.volumeBytes(), now.voterHash(),
                                    now.appImages(), voters.get(world.random.nextInt(voters.size())).id());
                }
            }
            case 13 -> world.claims.forEach((slot, claim) -> {
                if (world.pods.containsKey(slot) && world.random.nextInt(3) == 0) {
                    claim.terminating = true; // a user deletes it, and Kubernetes does when its pod ends
                }
            });
            default -> {
                if (spare > 0 && world.epoch > 0) {
                    Configured victim = world.members.get(world.random.nextInt(world.members.size()));
                    Slot slot = Objects.requireNonNull(victim.slot());
                    switch (kind) {
                        case 7 -> world.crash(slot);
                        case 8 -> world.loseVolume(slot);
                        case 9 -> world.scaleByHand();
                        case 10 -> world.fill(slot);
                        default -> world.damage(slot);
                    }
                } else {
                    kind = -1;
                }
            }
        }
        seen.add("event " + kind);
    }

    private static Desired desired(Desired before, int voters, int observers, long bytes, String hash,
            String images,
            @Nullable UUID replace) {
        return new Desired(voters, observers, bytes, before.stateBytes(), false, hash, hash, images, hash,
                false, replace,
                null, FirstRevision.DEFAULT);
    }

    /** A claim that is being deleted ends with its pod. By then, the others must have a quorum. */
    private static void assertNoDataIsLost(World world, Decision decision) {
        if (decision instanceof Decision.Act act && act.action() instanceof Action.DeletePod it
                && Objects.requireNonNull(world.claims.get(it.slot())).terminating) {
            assertThat(world.hasQuorum()).as("%s loses its volume: %s", it.slot(), act.message()).isTrue();
        }
    }

    private static void walk(long seed, Set<String> seen) {
        World world = new World(seed,
                new Desired(3, 0, Scene.SIZE, Scene.STATE, false, "v0", "o0", "a0", "v0", false, null,
                        null, FirstRevision.DEFAULT));
        world.desired = first(world);
        int events = world.random.nextInt(EVENTS_MAX);
        for (int i = 0; i < events; i++) {
            for (int passes = world.random.nextInt(30); passes > 0; passes--) {
                Decision decision = world.pass();
                assertNoDataIsLost(world, decision);
                seen.add(decision instanceof Decision.Act act
                        ? act.action().getClass().getSimpleName()
                        : decision.getClass().getSimpleName());
                seen.add(decision.reason().name());
                world.tick();
            }
            event(world, seen);
        }
        // The replacement of the last voter waits for a user, who cancels the request.
        if (world.desired.voters() == 1) {
            Desired now = world.desired;
            world.desired =
                    desired(now, 1, now.observers(), now.volumeBytes(), now.voterHash(), now.appImages(),
                            null);
        }
        // So does the only voter if its claim is being deleted.
        if (world.claims.values().stream().anyMatch(claim -> claim.terminating)) {
            Desired now = world.desired;
            world.desired = desired(now, Math.max(3, now.voters()), now.observers(), now.volumeBytes(),
                    now.voterHash(), now.appImages(), now.replace());
        }
        // Full volumes also wait for a user.
        Desired last = world.desired;
        if (world.claims.values().stream().anyMatch(claim -> claim.volume.full)) {
            world.desired =
                    desired(last, last.voters(), last.observers(), last.volumeBytes() * 2, last.voterHash(),
                            last.appImages(), last.replace());
        }
        world.settle(600);
        assertAsDesired(world);
    }

    static void assertAsDesired(World world) {
        Desired desired = world.desired;
        assertThat(world.voters()).hasSize(desired.voters()).allMatch(world::isUp);
        List<Slot> slots = new ArrayList<>();
        for (int i = 0; i < desired.voters(); i++) {
            slots.add(Slot.voter(i));
        }
        for (int i = 0; i < desired.observers(); i++) {
            slots.add(Slot.observer(i));
        }
        assertThat(world.members).extracting(Configured::slot).containsExactlyInAnyOrderElementsOf(slots);
        assertThat(world.pods.keySet()).containsExactlyElementsOf(slots);
        assertThat(world.claims.keySet()).containsExactlyElementsOf(slots);
        assertThat(world.claims.values()).allMatch(claim -> claim.bytes == desired.volumeBytes());
        assertThat(world.pods.entrySet())
                .allMatch(e -> e.getValue().hash.equals(desired.hash(e.getKey().set()))
                        && e.getValue().images.equals(desired.appImages()));
        assertThat(world.members).extracting(Configured::id).isNotEqualTo(desired.replace());
        assertThat(world.image).isEqualTo(desired.image());
        assertThat(world.provisioned).isEqualTo(desired.stateBytes());
    }

    @Test
    void aFewWalksReachTheDesiredStateWithoutAWrongStep() {
        assertThat(Lives.walk(SEEDS / 5, (all, seed) -> walk(seed, all))).isNotEmpty();
    }

    @Test
    @Tag("long")
    void everyWalkReachesTheDesiredStateWithoutAWrongStep() {
        Set<String> seen = Lives.walk(SEEDS, (all, seed) -> walk(seed, all));
        // A test without any changes shows nothing.
        assertThat(seen).contains("WriteLatch", "CreateSet", "Format", "SetLatch", "Activate",
                "FormatNewcomer",
                "AddObserver", "RemoveObserver", "Reconfigure", "TransferLeadership", "Scale", "DeletePod",
                "DeleteClaim", "ResizeClaim", "RecreateSet", "PatchAppImages", "PinImage", "ProvideMemory");
        EnumSet<Reason> reasons = EnumSet.allOf(Reason.class);
        reasons.removeAll(EnumSet.of(Reason.Paused, Reason.VolumesFound, Reason.LatchLost, Reason.VolumeTaken,
                Reason.RecoveryRequested, Reason.RecoveryRefused, Reason.RecoveryFailed,
                Reason.MembersUnreachable,
                Reason.QuorumLost, Reason.Hibernating, Reason.Hibernated, Reason.AwaitingBackup,
                Reason.Restoring, Reason.RestoreFailed,
                // This world has no nodes. LostVolumesTest covers their loss.
                Reason.NodeGone,
                // Nor has it agents. AgentCapacityTest covers them.
                Reason.TooManyAgents,
                // Upgrade decides about these.
                Reason.RaisingLevel, Reason.RecordingLevel, Reason.ImageTooOld));
        assertThat(seen).containsAll(reasons.stream().map(Reason::name).toList());
    }

    @Test
    void afterMishapsAClusterIsReadyOrItsStatusNamesAStepThatWorks() {
        assertThat(Lives.walk(2_000, (all, seed) -> new Mishaps(seed, all).run())).contains("AwaitingBackup",
                "Hibernated", "ImageTooOld", "Restoring", "LatchLost", "spec.scheduling", "NAME-bootstrap",
                "deleting its claim and its pod", "delete these outdated pods", "recovery.md");
    }

    @Test
    @Tag("long")
    void afterRareMishapsAClusterIsReadyOrItsStatusNamesAStepThatWorks() {
        assertThat(Lives.walk(20_000, (all, seed) -> new Mishaps(seed, all).run())).isNotEmpty();
    }
}
