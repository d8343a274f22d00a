package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.group.Fleet.Pod;
import dev.synod.group.GroupOwner.Warning;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards go to the pods that can do their work. */
final class StandingTest {
    private final Fleet fleet = new Fleet();

    private Pod unready(String identity, int shardCount) {
        fleet.isReady = false;
        Pod pod = fleet.join(identity, shardCount);
        fleet.isReady = true;
        return pod;
    }

    /** Asks the probe every second, as a kubelet does, and returns its last answer. */
    private String probe(Pod pod, int seconds) {
        for (int second = 0; second < seconds && !pod.probe().isEmpty(); second++) {
            fleet.pass(1);
        }
        return pod.probe();
    }

    @Test
    void aCopyGetsNoShardEvenIfItIsAloneUntilThatIsAllowed() {
        Pod original = fleet.settled(1, 4).getFirst();
        Pod copy = fleet.join("copy", 4);
        copy.standing.observe(true, true);
        fleet.pass(120);
        original.claim.leave();
        fleet.pass(120);
        assertThat(fleet.starts).isEmpty();
        assertThat(copy.warnings).containsExactly(new Warning.Copy());

        copy.standing.observe(false, true);
        fleet.pass(2);

        assertThat(copy.blocks).hasSize(4);
    }

    @Test
    void aPodThatLosesItsLabelsHandsItsShardsOver() {
        fleet.settled(2, 4).getFirst().standing.observe(true, true);

        fleet.pass(2);

        assertThat(fleet.shares()).containsExactly(0, 4);
    }

    @Test
    void noShardWaitsForAPodThatHasLeftItsWorkload() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 600);
        fleet.settled(3, 12).getFirst().standing.leftWorkload(true);

        fleet.pass(3);

        assertThat(fleet.shares()).containsExactly(0, 6, 6);
    }

    @Test
    void aPodThatIsNotReadyGetsOnlyOneShardOnTrialAndItsShareWhenItIsReady() {
        List<Pod> old = fleet.settled(2, 12);
        Pod pod = unready("new", 12);
        fleet.pass(20);
        old.getFirst().die();
        fleet.pass(39);
        assertThat(fleet.shares()).containsExactly(12, 0);

        fleet.pass(3_600);
        assertThat(fleet.shares()).containsExactly(11, 1);

        pod.standing.observe(false, true);
        fleet.pass(2);
        assertThat(fleet.shares()).containsExactly(6, 6);
    }

    @Test
    void aPodThatBecomesUnreadyKeepsWhatItHas() {
        List<Pod> old = fleet.settled(2, 12);
        old.getFirst().standing.observe(false, false);
        fleet.join("new", 12);

        fleet.pass(600);

        assertThat(fleet.shares()).containsExactly(6, 3, 3);
        assertThat(old.getFirst().signalled).isEmpty();
    }

    @Test
    void ifNoPodIsReadyAllShareTheWork() {
        unready("a", 8);
        fleet.pass(5);
        unready("b", 8);

        fleet.pass(15);

        assertThat(fleet.shares()).containsExactly(4, 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void podsThatAreNotReadyDoNotChangeTheNumberOfShardsWhileAnOldPodRestarts(int replicas) {
        Pod old = fleet.settled(1, 4).getFirst();
        for (int i = 0; i < replicas; i++) {
            unready("new-" + i, 6);
        }
        fleet.pass(120);

        old.claim.leave();
        fleet.pass(20);
        Pod back = unready("old-0", 4);
        fleet.pass(5);
        back.standing.observe(false, true);
        fleet.pass(120);

        assertThat(fleet.starts).hasSize(4).allMatch(start -> start.pod().equals("old-0"));
    }

    @Test
    void aReadyPodGetsItsNumberBackAfterALongAbsence() {
        Pod old = fleet.settled(1, 4).getFirst();
        unready("new", 6);
        fleet.pass(5);
        old.die();
        fleet.pass(35);
        assertThat(fleet.shares()).containsExactly(6);

        fleet.join("old-0", 4);
        fleet.pass(2);

        assertThat(fleet.shares()).containsExactly(0, 4);
    }

    @Test
    void theRestartOfTheOnlyStablePodDoesNotGiveTheShardsToACanary() {
        Pod stable = fleet.settled(1, 4).getFirst();
        fleet.join("canary", 6);
        fleet.pass(60);

        stable.die();
        fleet.pass(25);
        assertThat(fleet.stateOf(0)).isEqualTo(ShardState.RESHARDING);
        fleet.join("stable", 4);
        fleet.pass(120);

        assertThat(fleet.starts).hasSize(4).allMatch(start -> start.pod().equals("stable"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aFinishedRolloutChangesTheNumberOfShards(int replicas) {
        for (Pod old : fleet.settled(replicas, 4)) {
            Pod next = unready("new-" + old.session, 6);
            assertThat(probe(next, 15)).isEmpty();
            next.standing.observe(false, true);
            fleet.pass(1);
            old.claim.leave();
            fleet.pass(2);
        }

        fleet.pass(replicas == 1 ? 30 : 1);

        assertThat(fleet.running()).isEqualTo(6);
    }

    @Test
    void theProbePassesWhenTheWholeShareHasWorkedAndNeverFailsAgain() {
        fleet.settled(2, 12);
        Pod next = unready("new", 12);

        assertThat(probe(next, 4)).isNotEmpty();
        assertThat(fleet.starts).hasSize(1);
        assertThat(probe(next, 5)).isEqualTo("3 of its shards have not worked for 5 s yet");
        assertThat(probe(next, 3)).isEmpty();
        assertThat(fleet.starts).hasSize(4);

        next.failing.set(0, 12);
        next.failAll();
        fleet.pass(60);
        assertThat(next.probe()).isEmpty();
    }

    @Test
    void aVersionWhoseWorkFailsNeverPassesTheProbeAndTriesSingleShardsWithABackoff() {
        fleet.settled(2, 12);
        Pod broken = unready("new", 12);
        broken.failing.set(0, 12);

        assertThat(probe(broken, 600)).startsWith("its work fails: shard ");

        List<Fleet.Start> trials = fleet.starts.stream().filter(start -> start.pod().equals("new")).toList();
        assertThat(trials).hasSize(6);
        assertThat(trials).map(Fleet.Start::shard).containsOnly(trials.getFirst().shard());
        assertThat(fleet.starts).hasSize(12);
        assertThat(fleet.running()).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aVersionThatBreaksMostShardsDoesNotPassTheProbeWithOneThatWorks(int pods) {
        fleet.settled(2, 6);
        List<Pod> added = IntStream.range(0, pods).mapToObj(i -> unready("new-" + i, 6)).toList();
        // The first trial of each pod fails, and so do all shards except for two.
        fleet.onStart = (pod, shard) -> {
            if (added.contains(pod) && pod.failing.isEmpty()) {
                pod.failing.set(0, 6);
                pod.failing.clear((shard + 3) % 6);
                pod.failing.clear((shard + 5) % 6);
                fleet.later(0.1, pod::failAll);
            }
        };

        for (int second = 0; second < 1_800; second++) {
            assertThat(added).noneMatch(pod -> pod.probe().isEmpty());
            fleet.pass(1);
        }

        assertThat(added).allMatch(pod -> pod.probe().startsWith("its work fails: shard "));
        fleet.awaitRunning(6);
    }

    /**
     * Rolls out with {@code maxUnavailable: 0}, as far as the new pods pass the probe. Returns the old pods
     * that are left.
     */
    private List<Pod> rollOut(int replicas, int shardCount, int surge, BitSet broken, SeededRandom random) {
        fleet.version = "old";
        List<Pod> old = new ArrayList<>(fleet.settled(replicas, shardCount));
        List<Pod> waiting = new ArrayList<>();
        fleet.version = "new";
        for (int created = 0, second = 0; second < 900 && !old.isEmpty(); second++) {
            if (created < replicas && waiting.size() < surge) {
                waiting.add(unready("new-" + created++, shardCount));
                waiting.getLast().failing.or(broken);
            }
            fleet.pass(1);
            for (Pod passed : waiting.stream().filter(pod -> pod.probe().isEmpty()).toList()) {
                passed.standing.observe(false, true);
                fleet.pass(5);
                old.remove(random.below(old.size())).claim.leave();
                waiting.remove(passed);
            }
        }
        fleet.pass(200);
        return old;
    }

    static Stream<Arguments> brokenShards() {
        return Stream.of(1, 2, 3, 8).flatMap(replicas -> Stream.of(1, 2, 8).filter(surge -> surge <= replicas)
                .flatMap(surge -> Stream.of(0, 5, 11).map(shard -> Arguments.of(replicas, surge, shard))));
    }

    @ParameterizedTest
    @MethodSource("brokenShards")
    void anOldPodRemainsForTheOnlyShardThatANewVersionBreaks(int replicas, int surge, int shard) {
        var broken = new BitSet();
        broken.set(shard);

        assertThat(rollOut(replicas, 12, surge, broken, new SeededRandom(shard))).isNotEmpty();
        fleet.awaitRunning(12);
    }

    @ParameterizedTest
    @CsvSource({"3, 64", "5, 64", "10, 128"})
    void aHealthyRolloutWithTheProbeMovesEachShardLessThanTwice(int replicas, int shardCount) {
        assertThat(rollOut(replicas, shardCount, 1, new BitSet(), new SeededRandom(1))).isEmpty();

        assertThat(fleet.starts).hasSizeLessThan(2 * shardCount);
        assertThat(fleet.shares()).allMatch(share -> Math.abs(replicas * share - shardCount) < replicas);
    }

    @Test
    void aBlockThatHangsInTheOldVersionDoesNotStopTheRolloutOfItsFix() {
        fleet.version = "old";
        Pod old = fleet.settled(1, 4).getFirst();
        old.deaf.set(3);
        fleet.version = "new";

        assertThat(probe(unready("new", 4), 40)).isEmpty();
        assertThat(old.blocks).containsOnlyKeys(3);
    }

    @Test
    void aVersionThatHasBrokenAShardDoesNotPassWhileTheOnlyOldPodIsReplaced() {
        fleet.version = "old";
        Pod old = fleet.settled(1, 4).getFirst();
        fleet.version = "new";
        Pod pod = unready("new", 4);
        pod.failing.set(2);
        probe(pod, 60);

        old.claim.leave();
        assertThat(probe(pod, 60)).isNotEmpty();

        fleet.version = "old";
        Pod replacement = unready("replacement", 4);
        assertThat(probe(replacement, 120)).isEmpty();
        replacement.standing.observe(false, true);
        assertThat(probe(pod, 600)).isNotEmpty();
        fleet.awaitRunning(4);
    }

    @Test
    void aPodWhoseOnlyShardIsPausedPassesTheProbeWithAnother() {
        var settings = new GroupSettings(2, 1, Bytes.EMPTY, new BitSet());
        List<Pod> pods = List.of(fleet.join("a", settings), fleet.join("b", settings));
        fleet.pass(15);
        fleet.control(GroupControl.Action.PAUSE, pods.getLast().blocks.firstKey());
        pods.getLast().claim.leave();
        fleet.pass(5);
        fleet.isReady = false;

        assertThat(probe(fleet.join("b", settings), 30)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"older", "younger"})
    void aNewPodOfOneOfTwoWorkloadsTriesOnlyItsShare(String workload) {
        fleet.version = "older";
        Pod older = fleet.settled(3, 24).getFirst();
        fleet.version = "younger";
        Pod younger = IntStream.range(0, 3).mapToObj(i -> fleet.join("other-" + i, 24)).toList().getFirst();
        fleet.pass(30);
        (workload.equals("older") ? older : younger).claim.leave();
        fleet.pass(5);
        fleet.version = workload;
        Pod pod = unready("new", 24);

        assertThat(probe(pod, 20)).isEmpty();
        assertThat(pod.blocks).hasSize(4);
    }

    @Test
    void aPodPassesTheProbeWhenTheShardThatHasFailedThereWorksInAnotherTrial() {
        fleet.settled(2, 12);
        Pod pod = unready("new", 12);
        probe(pod, 3);
        int shard = pod.blocks.firstKey();
        pod.failAll();

        assertThat(probe(pod, 5)).startsWith("its work fails: shard " + shard);
        assertThat(pod.blocks).containsOnlyKeys(shard);
        assertThat(probe(pod, 15)).isEmpty();
    }

    @Test
    void aShardThatFailsEverywhereDoesNotKeepAPodFromPassingTheProbe() {
        fleet.settled(3, 12);
        Pod pod = unready("new", 12);
        probe(pod, 3);
        fleet.failing.set(pod.blocks.firstKey());
        pod.failAll();

        assertThat(probe(pod, 20)).isEmpty();
    }

    @Test
    void theProbeTriesTheShardThatWaitsForItsIdentity() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 600);
        fleet.settled(3, 3).getLast().claim.leave();
        fleet.pass(5);
        Pod broken = unready("old-2", 3);
        broken.failing.set(0, 3);

        assertThat(probe(broken, 120)).startsWith("its work fails: shard ");
    }

    @Test
    void aCrashLoopDoesNotProlongTheWaitForItsIdentity() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 60);
        fleet.settled(3, 12).getLast().claim.leave();

        for (int restart = 0; restart < 4; restart++) {
            fleet.pass(15);
            Pod broken = unready("old-2", 12);
            fleet.pass(5);
            broken.die();
        }

        assertThat(fleet.shares()).containsExactly(6, 6);
    }

    @Test
    void podsBorrowTheOnlyShardInTurnToPassTheProbe() {
        fleet.settled(1, 1);
        List<Pod> added = List.of(unready("a", 1), unready("b", 1), unready("c", 1));

        for (int second = 0; second < 30; second++) {
            added.forEach(pod -> pod.standing.observe(false, pod.probe().isEmpty()));
            fleet.pass(1);
        }

        assertThat(added).allMatch(pod -> pod.probe().isEmpty());
        assertThat(fleet.starts).map(Fleet.Start::pod).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void aTrialBorrowsFromAnOldPodAndNotFromTheNewOneThatHasJustBecomeReady() {
        List<Pod> old = fleet.settled(2, 2);
        Pod first = unready("new-0", 2);
        fleet.pass(65);
        first.standing.observe(false, true);
        old.stream().filter(pod -> pod.blocks.isEmpty()).forEach(pod -> pod.claim.leave());

        unready("new-1", 2);
        fleet.pass(65);

        assertThat(fleet.shares()).containsExactly(0, 1, 1);
    }

    @Test
    void aPodInAGroupWithoutShardsPassesTheProbe() {
        fleet.settled(1, 0);

        assertThat(probe(unready("new", 0), 8)).isEmpty();
    }

    @Test
    void twoPodsThatEachGetTheOnlyShardOfAnotherGroupBothPassTheProbe() {
        var other = new Fleet();
        var settings = new GroupSettings(1, 0, Bytes.EMPTY, new BitSet());
        fleet.settled(1, 1);
        other.settled(1, 1);
        Pod first = unready("a", 1);
        other.isReady = false;
        Pod second = other.join("b", 1);

        for (int elapsed = 0; elapsed < 30; elapsed++) {
            if (elapsed == 3) {
                assertThat(List.of(first, second)).allMatch(pod -> pod.blocks.size() == 1);
                other.join("a", settings, first.standing);
                fleet.join("b", settings, second.standing);
            }
            first.probe();
            second.probe();
            fleet.pass(1);
            other.pass(1);
        }

        assertThat(List.of(first.probe(), second.probe())).containsOnly("");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatGivesItsShardsAwayDoesNotPassTheProbe(boolean isIsolated) {
        fleet.settled(1, 4);
        Pod pod = unready("new", 4);
        pod.ignoresSignals = true;
        assertThat(probe(pod, 3)).isNotEmpty();
        assertThat(pod.blocks).hasSize(1);

        if (isIsolated) {
            pod.standing.leftWorkload(true);
        } else {
            pod.claim.leave();
        }

        assertThat(probe(pod, 20)).contains(isIsolated ? "has left its workload" : "is leaving");
    }

    @Test
    void aPodThatNeverGetsReadyDoesNotKeepTheOnlyShardFromItsSuccessor() {
        unready("old", 1);
        fleet.pass(600);

        assertThat(probe(unready("new", 1), 10)).isEmpty();
        assertThat(fleet.shares()).containsExactly(0, 1);
    }

    @Test
    void aPodWithAStaleMarkTakesAllShardsOfABrokenPodThatIsReady() {
        Pod broken = fleet.settled(1, 4).getFirst();
        Pod healthy = unready("healthy", 4);
        broken.failing.set(0, 4);
        broken.failAll();

        fleet.pass(200);

        assertThat(healthy.blocks).hasSize(4);
    }
}
