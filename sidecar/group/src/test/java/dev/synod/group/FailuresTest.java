package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.group.Fleet.Pod;
import dev.synod.group.Fleet.Start;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A failure costs only the work that has failed. */
final class FailuresTest {
    private final Fleet fleet = new Fleet();

    private List<Integer> startedShards() {
        return fleet.starts.stream().map(Start::shard).toList();
    }

    @Test
    void afterOneErrorTheShardStartsAgainInPlaceAndNothingMoves() {
        Pod pod = fleet.settled(3, 10).getFirst();

        pod.end(0, new BlockEnd.Failed("no connection"));
        fleet.pass(0.5);
        assertThat(fleet.stateOf(0)).isEqualTo(ShardState.FAILING);
        assertThat(fleet.statusOf(pod).error()).isEqualTo("shard 0: no connection");
        fleet.pass(3_600);

        assertThat(fleet.starts).singleElement().matches(start -> start.pod().equals("old-0"));
        assertThat(fleet.stateOf(0)).isEqualTo(ShardState.RUNNING);
    }

    private BitSet recovered() {
        return fleet.status().of(fleet.view().replicas().getFirst()).recovered();
    }

    @Test
    void aShardIsShownAsRecoveredWhenItsWorkHasSucceededAgain() {
        Pod pod = fleet.settled(3, 10).getFirst();
        fleet.pass(60);
        pod.end(0, new BlockEnd.Failed("no connection"));

        fleet.pass(3);
        assertThat(recovered().stream()).isEmpty();
        fleet.pass(10);
        assertThat(recovered().stream()).containsExactly(0);
        fleet.pass(60);
        assertThat(recovered().stream()).isEmpty();
    }

    @Test
    void aFirstErrorAfterSeveralReturnsAlsoMovesNothing() {
        Pod pod = fleet.settled(3, 9).getFirst();
        for (int i = 0; i < 3; i++) {
            pod.end(0, new BlockEnd.Returned());
            fleet.pass(10);
        }

        pod.end(0, new BlockEnd.Failed("no connection"));
        fleet.pass(600);

        assertThat(fleet.starts).hasSize(4).allMatch(start -> start.pod().equals("old-0"));
    }

    @Test
    void anOutageThatAllShareMovesNothing() {
        List<Pod> pods = fleet.settled(3, 16);
        List<List<Integer>> had = pods.stream().map(pod -> List.copyOf(pod.blocks.keySet())).toList();

        fleet.failing.set(0, 16);
        pods.forEach(Pod::failAll);
        fleet.pass(60);
        fleet.failing.clear();
        fleet.pass(200);

        assertThat(fleet.running()).isEqualTo(16);
        assertThat(fleet.starts).allMatch(
                start -> had.get(Integer.parseInt(start.pod().substring(4))).contains(start.shard()));
    }

    /** The delay alternates, so that each length and each moment of joining occurs with both delays. */
    static Stream<Arguments> outages() {
        List<Integer> lengths = List.of(3, 10, 60);
        return IntStream.range(0, lengths.size()).boxed().flatMap(length -> {
            int seconds = lengths.get(length);
            int[] joins = {-5, 0, seconds / 2, seconds - 1, seconds, seconds + 3};
            return IntStream.range(0, joins.length)
                    .mapToObj(moment -> Arguments.of(seconds, joins[moment], (length + moment) % 2 * 2));
        });
    }

    /** @param delay how many seconds later each further replica notices the outage */
    @ParameterizedTest
    @MethodSource("outages")
    void aReplicaThatJoinsAroundAnOutageGetsOnlyItsShare(int seconds, int joins, int delay) {
        List<Pod> pods = fleet.settled(3, 48);
        Pod added = null;
        int most = 0;
        for (int tenth = -50; tenth < 10 * seconds + 40 || fleet.running() < 48; tenth++) {
            fleet.failing.set(0, 48, tenth >= 0 && tenth < 10 * seconds);
            for (int i = 0; i < 3; i++) {
                if (tenth == 10 * i * delay && tenth < 10 * seconds) {
                    pods.get(i).failAll();
                }
            }
            added = tenth == 10 * joins ? fleet.join("new", 48) : added;
            fleet.pass(0.1);
            most = Math.max(most, fleet.shares().stream().mapToInt(share -> share).max().orElseThrow());
        }
        fleet.awaitRunning(48);
        fleet.pass(29);

        assertThat(most).isLessThanOrEqualTo(24);
        assertThat(fleet.shares()).containsExactly(12, 12, 12, 12);
    }

    @ParameterizedTest
    @CsvSource({"5, 1", "5, 2", "6, 3"})
    void aShardFindsTheOnlyHealthyReplicaAmongIdleOnesWithinTwoMinutes(int replicas, int shardCount) {
        for (int healthy = 0; healthy < replicas; healthy++) {
            var group = new Fleet();
            List<Pod> pods = new ArrayList<>(group.settled(replicas, shardCount));
            Pod survivor = pods.remove(healthy);
            pods.forEach(broken -> broken.failing.set(0, shardCount));
            pods.forEach(Pod::failAll);

            for (int second = 0; second < 120 && survivor.blocks.size() < shardCount; second++) {
                group.pass(1);
            }

            assertThat(survivor.blocks).hasSize(shardCount);
        }
    }

    @ParameterizedTest
    @CsvSource({"3", "24", "256"})
    void theOnlyHealthyReplicaRunsAllShardsWithinTwoMinutes(int shardCount) {
        List<Pod> pods = fleet.settled(3, shardCount);
        for (Pod broken : pods.subList(0, 2)) {
            broken.failing.set(0, shardCount);
            broken.failAll();
        }

        fleet.pass(120);
        assertThat(fleet.shares()).containsExactly(0, 0, shardCount);

        pods.forEach(pod -> pod.failing.clear());
        fleet.pass(310);
        assertThat(fleet.shares()).allMatch(share -> Math.abs(3 * share - shardCount) < 3);
    }

    @Test
    void aHealthyReplicaThatJoinsLateRunsAllShardsWithinTwoMinutes() {
        for (Pod broken : fleet.settled(2, 24)) {
            broken.failing.set(0, 24);
            broken.failAll();
        }
        fleet.pass(600);

        Pod healthy = fleet.join("healthy", 24);
        for (int second = 0; second < 120 && healthy.blocks.size() < 24; second++) {
            fleet.pass(1);
        }

        assertThat(healthy.blocks).hasSize(24);
    }

    @Test
    void aShardThatFailsEverywhereMovesNoOtherShard() {
        List<Pod> pods = fleet.settled(5, 64);
        fleet.failing.set(0);

        pods.getFirst().end(0, new BlockEnd.Failed("poison"));
        fleet.pass(3_600);

        assertThat(startedShards()).containsOnly(0).hasSizeLessThan(200);
        assertThat(fleet.starts.stream().map(Start::pod).distinct()).hasSizeGreaterThan(2);
        assertThat(fleet.stateOf(0)).isEqualTo(ShardState.FAILING);
    }

    @Test
    void aShardThatFailsAtBothReplicasKeepsItsBackoff() {
        Pod pod = fleet.settled(2, 8).getFirst();
        fleet.failing.set(0);

        pod.end(0, new BlockEnd.Failed("poison"));
        fleet.pass(500);

        assertThat(fleet.starts).hasSizeLessThan(30);
    }

    @Test
    void aShardThatFailsAtOneReplicaRunsAtAnotherAndMovesNoOtherShard() {
        Pod pod = fleet.settled(3, 10).getFirst();
        pod.failing.set(0);

        pod.end(0, new BlockEnd.Failed("no route"));
        fleet.pass(5);
        assertThat(fleet.running()).isEqualTo(10);
        fleet.pass(3_600);

        assertThat(startedShards()).containsOnly(0).hasSizeLessThan(35);
    }

    @Test
    void aReplicaThatCannotRunOneShardStillGivesSharesToNewReplicas() {
        Pod pod = fleet.settled(1, 12).getFirst();
        pod.failing.set(0);
        pod.end(0, new BlockEnd.Failed("no route"));
        fleet.pass(30);

        fleet.join("new-0", 12);
        fleet.join("new-1", 12);
        fleet.pass(60);

        assertThat(fleet.shares()).containsExactly(4, 4, 4);
    }

    @Test
    void aBrokenReplicaReturnsItsShareAndLaterTriesOnlySingleShards() {
        fleet.settled(3, 64);
        Pod broken = fleet.join("broken", 64);
        broken.failing.set(0, 64);

        fleet.pass(32);
        assertThat(fleet.running()).isEqualTo(64);
        fleet.starts.clear();
        fleet.pass(3_600);
        assertThat(fleet.starts).filteredOn(start -> start.pod().equals("broken")).hasSizeBetween(1, 14);

        broken.failing.clear();
        fleet.pass(310);
        assertThat(fleet.shares()).containsOnly(16);
    }

    @Test
    void aShardThatEndsItsProcessGetsAGrowingPauseThatRestartedReplicasKeep() {
        List<Pod> pods = fleet.settled(4, 12);
        fleet.crashing.set(0);
        pods.getFirst().end(0, new BlockEnd.Returned());

        for (int second = 0, restarted = 0; second < 900; second++) {
            fleet.pass(1);
            if (restarted < fleet.crashes.size() && 15 + second > fleet.crashes.get(restarted) + 10) {
                fleet.join("restarted-" + restarted++, 12);
            }
        }

        assertThat(IntStream.range(1, fleet.crashes.size())
                .mapToObj(i -> (int) (fleet.crashes.get(i) - fleet.crashes.get(i - 1)) - 1))
                .containsExactly(0, 1, 4, 16, 64, 256, 300);
        assertThat(fleet.stateOf(0)).isEqualTo(ShardState.CRASHING);
        assertThat(fleet.running()).isEqualTo(11);

        fleet.crashing.clear();
        fleet.pass(340);
        assertThat(fleet.stateOf(0)).isEqualTo(ShardState.RUNNING);
    }

    @ParameterizedTest
    @CsvSource({"24, 180", "1024, 600"})
    void theOnlyReplicaFindsTheShardThatEndsItAmongAllOthers(int shardCount, int seconds) {
        Pod pod = fleet.settled(1, shardCount).getFirst();
        var settings = new GroupSettings(shardCount, 0, Bytes.EMPTY, new BitSet());
        fleet.crashing.set(2);
        pod.end(2, new BlockEnd.Returned());

        for (int second = 0, restarts = 0; second < seconds; second++) {
            fleet.pass(1);
            if (restarts < fleet.crashes.size()) {
                restarts++;
                pod = fleet.join(pod.identity, settings, pod.standing);
            }
        }

        assertThat(IntStream.range(0, shardCount).filter(it -> fleet.stateOf(it) != ShardState.RUNNING))
                .containsExactly(2);
    }

    /** Restarts a process whose blocks end it, until it has died twice. Returns the third process. */
    private Pod crashTwice(Pod first, int shardCount) {
        Pod pod = first;
        for (int deaths = 0; deaths < 2; deaths++) {
            assertThat(pod.blocks).isNotEmpty();
            pod.die();
            fleet.pass(1);
            pod = fleet.join(pod.identity, new GroupSettings(shardCount, 0, Bytes.EMPTY, new BitSet()),
                    pod.standing);
            fleet.pass(12);
        }
        return pod;
    }

    @Test
    void aReplicaInACrashLoopGetsOneShardAndSaysWhyUntilItHasSurvivedThatShard() {
        Pod looping = crashTwice(fleet.settled(3, 12).getLast(), 12);

        fleet.pass(15);
        assertThat(fleet.shares().getLast()).isEqualTo(1);
        assertThat(fleet.statusOf(looping).hindrance())
                .contains("has died several times");

        fleet.pass(20);
        assertThat(fleet.shares()).containsExactly(4, 4, 4);
        assertThat(fleet.statusOf(looping).hindrance()).isEmpty();
    }

    @Test
    void replicasThatHaveDiedTwiceKeepTheirVotesForTheNumberOfShards() {
        List<Pod> pods = fleet.settled(2, 8);
        fleet.join("other", 16);

        pods.forEach(pod -> crashTwice(pod, 8));
        fleet.pass(60);

        assertThat(fleet.shares()).containsExactly(0, 4, 4);
    }

    @Test
    void theShardOfATrialDoesNotWaitForAReplicaInACrashLoop() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 600);
        Pod looping = crashTwice(fleet.settled(3, 12).getLast(), 12);
        assertThat(looping.blocks).hasSize(1);

        looping.die();
        fleet.pass(10);

        assertThat(fleet.running()).isEqualTo(12);
    }

    @Test
    void aShardThatRunsAgainAfterItsCrashesMovesWithoutAnotherBackoff() {
        List<Pod> pods = fleet.settled(4, 1);
        for (int deaths = 0; deaths < 2; deaths++) {
            owner(pods).die();
            fleet.pass(6);
        }

        owner(pods).claim.leave();
        fleet.pass(0.5);

        assertThat(fleet.shares()).containsExactly(1);
    }

    private static Pod owner(List<Pod> pods) {
        return pods.stream().filter(pod -> !pod.blocks.isEmpty()).findFirst().orElseThrow();
    }

    @Test
    void theBackoffOfACrashingShardAlsoGrowsIfOnlyOneReplicaHasRoomForIt() {
        var settings = new GroupSettings(3, 1, Bytes.EMPTY, new BitSet());
        List<Pod> pods = IntStream.range(0, 3).mapToObj(number -> fleet.join("pod-" + number, settings))
                .toList();
        fleet.pass(15);
        Pod pod = pods.getLast();
        fleet.crashing.set(pod.blocks.firstKey());
        pod.end(pod.blocks.firstKey(), new BlockEnd.Returned());

        for (int second = 0, restarts = 0; second < 1_800; second++) {
            fleet.pass(1);
            if (restarts < fleet.crashes.size()) {
                restarts++;
                pod = fleet.join(pod.identity, settings, pod.standing);
            }
        }

        assertThat(fleet.crashes).hasSizeBetween(8, 14);
    }

    @Test
    void theOnlyReplicaRunsAllShardsAlthoughItHasDiedTwice() {
        crashTwice(fleet.settled(1, 12).getFirst(), 12);

        assertThat(fleet.shares()).containsExactly(12);
    }

    @Test
    void shardsWhoseWorkFailsOnlyAfterATimeoutMoveToAHealthyReplica() {
        List<Pod> pods = fleet.settled(2, 8);
        Pod slow = pods.getFirst();
        fleet.onStart = (pod, shard) -> {
            Long token = pod.blocks.get(shard);
            fleet.later(10, () -> {
                if (pod == slow && Objects.equals(token, pod.blocks.get(shard))) {
                    pod.end(shard, new BlockEnd.Failed("timeout"));
                }
            });
        };
        slow.failAll();

        fleet.pass(600);
        fleet.starts.clear();
        fleet.pass(600);

        assertThat(fleet.starts).filteredOn(start -> start.pod().equals(slow.identity)).hasSizeLessThan(3);
    }

    @Test
    void aReplicaThatHasLeftWhileAWatchFailedIsNotCountedAsDead() {
        List<Pod> pods = fleet.settled(2, 4);
        pods.getLast().loseWatch();
        pods.getFirst().claim.leave();
        fleet.pass(3);

        pods.getLast().refusesWatches = false;
        fleet.pass(3);

        assertThat(fleet.shares()).containsExactly(4);
        assertThat(fleet.statusOf(pods.getLast()).crashes()).isZero();
    }

    @Test
    void aDeathDuringThePauseOfAShardDoesNotProlongThatPause() {
        List<Pod> pods = fleet.settled(4, 64);
        for (Pod pod : pods.subList(0, 3)) {
            pod.die();
            fleet.pass(0.5);
        }
        assertThat(IntStream.range(0, 64).map(shard -> fleet.status().of(shard).crashes()).max()).hasValue(2);

        fleet.pass(7);

        assertThat(fleet.shares()).containsExactly(64);
    }

    @Test
    void afterTwoNodesHaveFailedAllShardsRunWithinTenSeconds() {
        List<Pod> pods = fleet.settled(4, 64);

        pods.get(0).die();
        fleet.pass(3);
        pods.get(1).die();
        fleet.pass(6);

        assertThat(fleet.shares()).containsExactly(32, 32);
    }

    @Test
    void deathsThatAreFarApartDelayNoShard() {
        for (Pod pod : fleet.settled(4, 12).subList(0, 3)) {
            pod.die();
            fleet.pass(0.1);
            assertThat(fleet.running()).isEqualTo(12);
            fleet.pass(31);
        }
    }
}
