package dev.synod.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Health;
import dev.synod.crd.CoordinationClusterStatus.Role;
import dev.synod.crd.CoordinationClusterStatus.State;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.observe.PodReadiness;
import dev.synod.operator.plan.Action;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.Observed.Replicas;
import dev.synod.operator.plan.Observed.SidecarState;
import dev.synod.operator.plan.ObservedMember;
import dev.synod.operator.plan.ObservedMember.Agents;
import dev.synod.operator.plan.ObservedMember.Phase;
import dev.synod.operator.plan.ObservedMember.Slowness;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.plan.Slot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class StatusBuilderTest {
    private static final UUID CLUSTER = new UUID(7, 7);
    private static final Instant NOON = Instant.parse("2026-11-23T12:00:00Z");
    private static final PassResult SETTLED =
            new PassResult.Decided(
                    new Decision.Settled(Reason.AsDesired, "the cluster is as the spec describes"));
    private static final PassResult WAITS =
            new PassResult.Decided(new Decision.Await(Reason.QuorumLost, "nothing is changed"));

    private final SortedMap<Slot, Pod> pods = new TreeMap<>();
    private final SortedMap<Slot, ObservedMember> members = new TreeMap<>();
    private final SortedMap<Slot, String> problems = new TreeMap<>();
    private boolean quorum = true;
    private Confirmed.StateSize state = new Confirmed.StateSize(16 << 20, 1_500_000);
    private Optional<Boolean> paused = Optional.of(false);

    StatusBuilderTest() {
        for (int i = 0; i < 3; i++) {
            pods.put(Slot.voter(i), new Pod("uid", "h", "", SidecarState.RUNNING, true, false, null));
            members.put(Slot.voter(i), member(new UUID(1, i), false));
        }
    }

    private static ObservedMember member(UUID id, boolean full) {
        return member(id, full, Slowness.NONE);
    }

    private static ObservedMember member(UUID id, boolean full, Slowness slowness) {
        return new ObservedMember(Phase.RUNNING, id, CLUSTER, true, true, 50,
                new ObservedMember.Log(1, 1, 1, 50),
                ObservedMember.Electorate.NONE, full, "0.1.0", "", 4, slowness, Agents.NONE);
    }

    Observed observed() {
        List<Configured> configuration = List.of(new Configured(new UUID(1, 0), true, Slot.voter(0)),
                new Configured(new UUID(1, 1), true, Slot.voter(1)),
                new Configured(new UUID(1, 2), true, Slot.voter(2)));
        return new Observed(new Latch(CLUSTER, List.of(), true), null, 64 << 20, new Replicas(3, 1),
                new Replicas(0, 1), pods, new TreeMap<>(), members,
                quorum
                        ? new Confirmed(4, true, configuration, new UUID(1, 1), 50, state,
                                Confirmed.Levels.FIRST)
                        : null,
                null,
                List.of(), problems, NOON);
    }

    private StatusBuilder builder(Optional<CoordinationClusterStatus> before, Instant now) {
        CoordinationCluster cluster = new CoordinationCluster();
        cluster.getMetadata().setName("orders");
        cluster.getMetadata().setNamespace("shop");
        cluster.getMetadata().setUid("u");
        return new StatusBuilder(DesiredObjects.of(cluster, Optional.empty(),
                new OperatorSettings("synod/sidecar:0.1.0", "synod-system", Map.of())), 3L, before, paused,
                now);
    }

    private CoordinationClusterStatus status(PassResult outcome) {
        return status(Optional.empty(), NOON, outcome);
    }

    private CoordinationClusterStatus status(Optional<CoordinationClusterStatus> before, Instant now,
            PassResult outcome) {
        return builder(before, now).build(Optional.of(observed()),
                new PodReadiness(3, List.of(), List.of(), List.of()), outcome, null);
    }

    private static Condition condition(CoordinationClusterStatus status, String type) {
        return status.conditions().stream().filter(c -> c.type().equals(type)).findAny().orElseThrow();
    }

    private static void assertCondition(CoordinationClusterStatus status, String type, Truth truth,
            String reason) {
        Condition condition = condition(status, type);
        assertThat(condition.status()).as("%s", condition).isEqualTo(truth);
        assertThat(condition.reason()).isEqualTo(reason);
        assertThat(condition.message()).isNotBlank();
        assertThat(condition.observedGeneration()).isEqualTo(3L);
    }

    @Test
    void aClusterStaysReadyWhileItBeginsToUseNewDataFormats() {
        PassResult raises = new PassResult.Decided(
                new Decision.Act(new Action.RaiseLevel(2), Reason.RaisingLevel, "level 2 is used"));
        assertCondition(status(raises), "Ready", Truth.False, "RaisingLevel");
        assertCondition(
                status(Optional.of(status(SETTLED)), NOON, raises),
                "Ready", Truth.True, "AsDesired");
    }

    @Test
    void aHealthyClusterIsReadyAndReportsItsLeader() {
        CoordinationClusterStatus status = status(SETTLED);
        assertCondition(status, "Ready", Truth.True, "AsDesired");
        assertCondition(status, "Available", Truth.True, "QuorumConfirmed");
        assertCondition(status, "Progressing", Truth.False, "AsDesired");
        assertCondition(status, "Degraded", Truth.False, "AsDesired");
        assertCondition(status, "ReconciliationPaused", Truth.False, "NotPaused");
        assertThat(status.voters()).isEqualTo("3/3");
        assertThat(status.leader()).isEqualTo("orders-1");
        assertThat(status.epoch()).isEqualTo(4);
        assertThat(status.clusterId()).isEqualTo(CLUSTER.toString());
        assertThat(status.observedGeneration()).isEqualTo(3L);
        assertThat(status.observerSelector()).isEqualTo("synod.dev/cluster=orders,synod.dev/set=observer");
        assertThat(status.members()).extracting(CoordinationClusterStatus.Member::health)
                .containsOnly(Health.Healthy);
    }

    @Test
    void aSlowMemberIsNamedAndTheClusterStaysReady() {
        members.put(Slot.voter(2),
                member(new UUID(1, 2), false, new Slowness("the disk is slow", false, true)));
        CoordinationClusterStatus status = status(SETTLED);
        assertCondition(status, "Ready", Truth.True, "AsDesired");
        assertThat(status.members()).extracting(CoordinationClusterStatus.Member::message)
                .containsExactly(null, null, "the disk is slow");
    }

    @Test
    void aDiskThatHangsDegradesTheClusterAlsoWhileItsMemberIsReady() {
        members.put(Slot.voter(2),
                member(new UUID(1, 2), false, new Slowness("the disk hangs", true, false)));
        CoordinationClusterStatus status = status(SETTLED);
        assertCondition(status, "Degraded", Truth.True, "MemberDown");
        assertThat(condition(status, "Degraded").message()).isEqualTo("orders-2 is behind (the disk hangs)");
    }

    @Test
    void theReportedSizeOfTheStateChangesOnlyIfItIsWrongByAnEighth() {
        CoordinationClusterStatus first = status(SETTLED);
        assertThat(first.state()).isEqualTo(new State("16Mi", "2Mi", "64Mi"));
        state = new Confirmed.StateSize(16 << 20, 4 << 20);
        CoordinationClusterStatus second =
                status(Optional.of(first), NOON, SETTLED);
        assertThat(second).isEqualTo(first);
        state = new Confirmed.StateSize(64 << 20, 11 << 20);
        assertThat(status(Optional.of(first), NOON, SETTLED).state())
                .isEqualTo(new State("64Mi", "11Mi", "64Mi"));
        quorum = false;
        assertThat(status(Optional.of(first), NOON, WAITS).state())
                .as("a value that no member confirms now").isEqualTo(first.state());
        assertThat(builder(Optional.of(first), NOON).build(Optional.empty(), null, WAITS, null).state())
                .isEqualTo(first.state());
    }

    @Test
    void aClusterWithOneMemberDownIsDegradedButAvailable() {
        members.remove(Slot.voter(2));
        CoordinationClusterStatus status = status(SETTLED);
        assertCondition(status, "Available", Truth.True, "QuorumConfirmed");
        assertCondition(status, "Degraded", Truth.True, "MemberDown");
        assertCondition(status, "Ready", Truth.False, "MemberDown");
        assertThat(status.voters()).isEqualTo("2/3");
        assertThat(status.members().get(2).health()).isEqualTo(Health.Unreachable);
        assertThat(status.members().get(2).id()).isEqualTo(new UUID(1, 2).toString());
    }

    @Test
    void theStatusIsCorrectWhenNoMemberResponds() {
        CoordinationClusterStatus before = status(SETTLED);
        quorum = false;
        members.clear();
        CoordinationClusterStatus unreachable =
                status(Optional.of(before), NOON.plusSeconds(60), WAITS);
        assertCondition(unreachable, "Available", Truth.Unknown, "MembersUnreachable");
        assertCondition(unreachable, "Ready", Truth.Unknown, "MembersUnreachable");
        assertThat(unreachable.leader()).isNull();
        assertThat(unreachable.members()).extracting(CoordinationClusterStatus.Member::role)
                .containsOnly(Role.Voter);
        pods.replaceAll((slot, pod) -> new Pod("uid", "h", "", SidecarState.NOT_YET, false, false, null));
        assertCondition(status(WAITS), "Available", Truth.False, "NoMemberRuns");
    }

    @Test
    void aLostQuorumIsNotAvailable() {
        quorum = false;
        members.remove(Slot.voter(0));
        members.remove(Slot.voter(1));
        CoordinationClusterStatus status = status(WAITS);
        assertCondition(status, "Available", Truth.False, "QuorumLost");
        assertCondition(status, "Degraded", Truth.True, "QuorumLost");
        assertCondition(status, "Progressing", Truth.False, "QuorumLost");
    }

    @Test
    void aFailureIsReportedEvenIfNothingWasObserved() {
        CoordinationClusterStatus before = status(SETTLED);
        CoordinationClusterStatus failed = builder(Optional.of(before), NOON).build(Optional.empty(), null,
                new PassResult.Failed("KubernetesClientException", "the claims cannot be listed"), null);
        assertCondition(failed, "Ready", Truth.False, "KubernetesClientException");
        assertCondition(failed, "Available", Truth.Unknown, "NotObserved");
        assertThat(failed.members()).isEqualTo(before.members());
        assertThat(failed.clusterId()).isEqualTo(before.clusterId());
    }

    @Test
    void allConditionsExistAfterTheFirstPass() {
        CoordinationClusterStatus first = builder(Optional.empty(), NOON).build(Optional.empty(), null,
                new PassResult.Failed("Interrupted", "the operator ends"), null);
        assertThat(first.conditions()).extracting(Condition::type).containsExactly("Ready", "Available",
                "Progressing",
                "Degraded", "ReconciliationPaused", "ApplicationReady", "DisruptionAllowed", "Reconciling",
                "Stalled", "AccessEnforced", "FaultTolerant", "Hibernated");
    }

    @Test
    void everyBlockedDecisionSaysWhatToDo() {
        CoordinationClusterStatus status =
                status(new PassResult.Decided(new Decision.Blocked(Reason.VolumesFound,
                        "delete the claims")));
        assertCondition(status, "Degraded", Truth.True, "VolumesFound");
        assertCondition(status, "Progressing", Truth.False, "VolumesFound");
        assertThat(condition(status, "Ready").message()).isEqualTo("delete the claims");
    }

    @Test
    void aPauseIsShown() {
        paused = Optional.of(true);
        CoordinationClusterStatus status = status(new PassResult.Paused(new Decision.Settled(Reason.AsDesired,
                "the cluster is as the spec describes")));
        assertCondition(status, "ReconciliationPaused", Truth.True, "Paused");
        assertCondition(status, "Progressing", Truth.False, "Paused");
        assertCondition(status, "Ready", Truth.True, "AsDesired");
    }

    @Test
    void aPauseIsShownWhateverTheResultOfThePass() {
        paused = Optional.of(true);
        assertCondition(status(new PassResult.Failed("Forbidden", "no")), "ReconciliationPaused", Truth.True,
                "Paused");
        paused = Optional.empty();
        assertCondition(status(new PassResult.Failed("InvalidRequest", "it is 'maybe'")),
                "ReconciliationPaused", Truth.Unknown, "InvalidRequest");
    }

    @Test
    void aClusterWithChangesThatWaitForTheEndOfAPauseIsNotReady() {
        paused = Optional.of(true);
        CoordinationClusterStatus status =
                status(new PassResult.Paused(new Decision.Await(Reason.RollingPods, "voter 2 is outdated")));
        assertCondition(status, "Ready", Truth.False, "Paused");
        assertThat(condition(status, "Ready").message()).contains("orders-2 is outdated");
    }

    @Test
    void aChangeThatIsNotCarriedOutYetIsNotReady() {
        assertCondition(
                status(new PassResult.Decided(new Decision.Act(new Action.DeletePod(Slot.voter(2), "u"),
                        Reason.RollingPods, "voter 2 is outdated"))),
                "Ready", Truth.False, "RollingPods");
        CoordinationClusterStatus waits = status(new PassResult.Decided(
                new Decision.Await(Reason.ScalingObservers, "newcomers start")));
        assertCondition(waits, "Ready", Truth.False, "ScalingObservers");
        assertThat(condition(waits, "Ready").message()).isEqualTo("newcomers start");
        assertCondition(waits, "Degraded", Truth.False, "AsDesired");
    }

    @Test
    void passesWithTheSameObservationsWriteTheSameStatus() {
        CoordinationClusterStatus before = status(SETTLED);
        assertThat(
                status(Optional.of(before), NOON.plusSeconds(3_600), SETTLED))
                .isEqualTo(before);
    }

    @Test
    void theTimeOfAConditionMovesOnlyWithItsStatus() {
        CoordinationClusterStatus before = status(SETTLED);
        members.remove(Slot.voter(2));
        CoordinationClusterStatus after =
                status(Optional.of(before), NOON.plusSeconds(60), SETTLED);
        assertThat(condition(after, "Degraded").lastTransitionTime()).isEqualTo("2026-11-23T12:01:00Z");
        assertThat(condition(after, "Available").lastTransitionTime()).isEqualTo("2026-11-23T12:00:00Z");
    }

    @Test
    void aNewcomerInItsPlaceDoesNotHideAVoterThatIsLost() {
        members.put(Slot.voter(2), member(new UUID(9, 9), false));
        CoordinationClusterStatus status = status(SETTLED);
        assertCondition(status, "Degraded", Truth.True, "MemberDown");
        assertThat(condition(status, "Degraded").message()).contains("orders-2 is unreachable");
        // They are a map by name, and the API server refuses two entries with one name.
        assertThat(status.members()).extracting(CoordinationClusterStatus.Member::name)
                .doesNotHaveDuplicates();
        CoordinationClusterStatus.Member there = status.members().get(2);
        assertThat(there.id()).isEqualTo(new UUID(9, 9).toString());
        assertThat(there.message()).isEqualTo(
                "voter " + new UUID(1, 2) + " of this pod: another member runs in its pod");
    }

    @Test
    void aFullVolumeIsReportedWithWhatToDo() {
        members.put(Slot.voter(2), member(new UUID(1, 2), true));
        CoordinationClusterStatus status = status(WAITS);
        assertCondition(status, "Degraded", Truth.True, "DiskFull");
        assertThat(condition(status, "Degraded").message()).contains("orders-2", "raise spec.storage.size");
    }

    @Test
    void theSameProblemOfSeveralPodsIsReportedOnce() {
        quorum = false;
        problems.putAll(
                Map.of(Slot.voter(0), "no image", Slot.voter(1), "no node", Slot.voter(2), "no image"));
        CoordinationClusterStatus status = status(WAITS);
        for (String type : List.of("Progressing", "Ready", "Degraded")) {
            assertThat(condition(status, type).message())
                    .endsWith("; orders-0, orders-2: no image; orders-1: no node");
        }
        assertThat(status.members()).extracting(CoordinationClusterStatus.Member::message)
                .containsExactly("no image", "no node", "no image");
    }

    @Test
    void aClusterIsReadyEvenIfItsApplicationsAreNot() {
        problems.put(Slot.voter(0), "app ended");
        CoordinationClusterStatus status = status(SETTLED);
        assertCondition(status, "Ready", Truth.True, "AsDesired");
        assertThat(condition(status, "Progressing").message()).doesNotContain("app ended");
        assertThat(status.members().getFirst().message()).isEqualTo("app ended");
    }
}
