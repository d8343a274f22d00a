package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.group.Fleet.Pod;
import dev.synod.group.Fleet.Start;
import dev.synod.group.GroupOwner.Ending;
import dev.synod.group.GroupOwner.Warning;
import dev.synod.group.ReplicaFacts.Obstacle;
import dev.synod.state.Command;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of groups without faults of the cluster, which the simulator adds. */
final class GroupClaimTest {
    private final Fleet fleet = new Fleet();

    private static GroupSettings settings(int shardCount, int maxShards, Iterable<Integer> previous) {
        var shards = new BitSet();
        previous.forEach(shards::set);
        return new GroupSettings(shardCount, maxShards, Bytes.EMPTY, shards);
    }

    private List<Integer> startedShards() {
        return fleet.starts.stream().map(Start::shard).toList();
    }

    @Test
    void aNewGroupWaitsForItsReplicasAndStartsEachShardOnce() {
        fleet.join("a", 64);
        fleet.pass(1);
        fleet.join("b", 64);
        fleet.pass(1);
        fleet.join("c", 64);
        fleet.pass(0.5);
        assertThat(fleet.stateOf(0)).isEqualTo(ShardState.STARTING);

        fleet.pass(30);

        assertThat(fleet.shares()).containsExactlyInAnyOrder(22, 21, 21);
        assertThat(fleet.starts).hasSize(64).allMatch(start -> start.atSeconds() < 3.5);
    }

    @Test
    void aReplicaTakesAThousandShardsInAFewTurnsOfLimitedSize() {
        Pod pod = fleet.join("a", 1_024);
        List<Runnable> turns = new ArrayList<>();
        pod.heldTurns = turns;
        int taken = 0;

        for (int tenths = 0; tenths < 100; tenths++) {
            fleet.pass(0.1);
            if (!turns.isEmpty()) {
                assertThat(turns).hasSize(1);
                int before = pod.reserved + pod.blocks.size();
                turns.removeFirst().run();
                taken++;
                assertThat(pod.reserved + pod.blocks.size() - before)
                        .isLessThanOrEqualTo(2 * Shards.CHANGES_PER_TURN);
            }
        }

        assertThat(pod.blocks).hasSize(1_024);
        assertThat(taken).isLessThan(64);
    }

    @Test
    void theLossOfALockDoesNotWaitForATurn() {
        Pod pod = fleet.settled(1, 1).getFirst();
        pod.heldTurns = new ArrayList<>();

        fleet.apply(new Command.BreakLock(Request.NONE, "default/" + new GroupLock(1, 0).name("orders"), 0,
                "a test"));

        assertThat(pod.blocks).isEmpty();
    }

    @Test
    void aLossThatIsFoundAfterAMoveOfTheSessionDoesNotWaitForATurn() {
        Pod pod = fleet.settled(1, 1).getFirst();
        pod.heldTurns = new ArrayList<>();
        pod.isAttached = false;
        fleet.apply(new Command.BreakLock(Request.NONE, GroupNames.stored(Fleet.GROUP, "shard-1-0"), 0, ""));
        assertThat(pod.blocks).containsOnlyKeys(0);

        pod.claim.reattached();
        fleet.pass(1);

        assertThat(pod.blocks).isEmpty();
    }

    @Test
    void theLocksAndKeysOfAnotherPrefixCannotHideAGroup() {
        Pod pod = fleet.settled(1, 4).getFirst();
        String prefix = "default/_synod-group/orders/";

        for (int i = 0; i < 2_100; i++) {
            for (String part : List.of("shard-0/", "count-0/")) {
                fleet.apply(new Command.AcquireLock(Request.unremembered(pod.session), prefix + part + i,
                        "other", LockMode.EXCLUSIVE, 1, false));
            }
            fleet.apply(Command.Commit.of(Request.NONE,
                    new Operation.Put(prefix + "replica-0/" + i, Bytes.EMPTY)));
        }

        assertThat(GroupReader.read(fleet.state, Fleet.GROUP).replicas()).singleElement()
                .matches(replica -> replica.hasRecord() && replica.held().cardinality() == 4);
    }

    @Test
    void anIdleGroupWritesNothing() {
        fleet.settled(5, 64);
        long index = fleet.state.appliedIndex();

        fleet.pass(3_600);

        assertThat(fleet.state.appliedIndex()).isEqualTo(index);
    }

    @Test
    void onlyTheShardsOfAReplicaThatDiesMove() {
        Pod dying = fleet.settled(5, 64).get(2);
        var shards = new TreeSet<>(dying.blocks.keySet());

        dying.die();
        fleet.pass(0.1);
        assertThat(fleet.shares()).containsOnly(16);
        fleet.pass(60);

        assertThat(startedShards()).containsExactlyInAnyOrderElementsOf(shards);
    }

    @ParameterizedTest
    @CsvSource({"5, 64", "10, 128"})
    void aRolloutMovesEachShardOnce(int replicas, int shardCount) {
        for (Pod old : fleet.settled(replicas, shardCount)) {
            fleet.join("new-" + old.session, shardCount);
            fleet.pass(3);
            old.claim.leave();
            fleet.pass(1);
            assertThat(old.ending).isEqualTo(new Ending.Dropped());
        }
        fleet.pass(60);

        assertThat(fleet.starts.size()).isBetween(shardCount, shardCount + shardCount / 10);
        assertThat(fleet.shares()).containsOnly(12, 13);
    }

    @Test
    void replicasThatAreAddedOneAfterTheOtherMoveNoShardTwice() {
        fleet.settled(3, 60);
        for (int i = 0; i < 3; i++) {
            fleet.join("new-" + i, 60);
            fleet.pass(2);
        }
        assertThat(fleet.starts).isEmpty();

        fleet.pass(20);

        assertThat(fleet.shares()).containsOnly(10);
        assertThat(fleet.starts).hasSize(30);
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 256})
    void aReplicaThatLeavesSignalsItsBlocksOneAfterTheOtherInAboutASecond(int shardCount) {
        Pod leaving = fleet.settled(1, shardCount).getFirst();

        leaving.claim.leave();
        fleet.pass(0.5);
        assertThat(leaving.signalled).hasSizeBetween(shardCount / 3, shardCount * 2 / 3);

        fleet.pass(0.6);
        assertThat(leaving.signalled).hasSize(shardCount);
    }

    @Test
    void aReplicaThatCrashesInALoopGetsNothing() {
        fleet.settled(3, 64);

        for (int i = 0; i < 20; i++) {
            Pod crashing = fleet.join("crashing", 64);
            fleet.pass(9);
            crashing.die();
        }

        assertThat(fleet.starts).isEmpty();
    }

    @Test
    void aBlockThatIgnoresItsSignalKeepsItsShardUntilItEnds() {
        List<Pod> old = fleet.settled(2, 6);
        Pod deaf = old.getFirst();
        deaf.ignoresSignals = true;

        fleet.join("new", 6);
        fleet.pass(600);

        assertThat(fleet.shares()).containsExactly(3, 2, 1);
        assertThat(deaf.signalled).hasSize(1);
        int shard = deaf.signalled.getFirst();
        assertThat(fleet.stateOf(shard)).isEqualTo(ShardState.STUCK);
        assertThat(deaf.warnings).containsExactly(new Warning.Stuck(shard));
        deaf.end(shard, new BlockEnd.Returned());
        fleet.pass(0.02);
        assertThat(fleet.shares()).containsOnly(2);
    }

    @Test
    void workThatReturnsStartsAgainAfterAGrowingPause() {
        Pod pod = fleet.settled(1, 1).getFirst();
        List<Integer> pauses = new ArrayList<>();

        for (int i = 0; i < 8; i++) {
            pod.end(0, new BlockEnd.Returned());
            int tenths = 0;
            for (; pod.blocks.isEmpty() && tenths < 1_000; tenths++) {
                fleet.pass(0.1);
            }
            pauses.add(tenths / 10);
        }

        assertThat(pauses).containsExactly(1, 2, 4, 8, 16, 32, 60, 60);
    }

    @Test
    void aBlockIsNotStuckWithinItsTimeToFinish() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, 100 * Timing.SECOND_NANOS, 0);
        Pod slow = fleet.settled(1, 1).getFirst();
        slow.ignoresSignals = true;

        slow.claim.leave();
        fleet.pass(99);
        assertThat(slow.warnings).isEmpty();

        fleet.pass(3);
        assertThat(slow.warnings).containsExactly(new Warning.Stuck(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 120})
    void aNewReplicaTakesShardsFromOthersAfterItsOwnTime(int seconds) {
        fleet.settled(1, 4);
        fleet.times = new ReplicaTimes(seconds * Timing.SECOND_NANOS, Timing.STUCK_NANOS, 0);

        fleet.join("new", 4);
        fleet.pass(seconds + 1);

        assertThat(fleet.starts).hasSize(2).allMatch(start -> start.atSeconds() >= 15 + seconds);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRestartOfAStatefulSetMovesEachShardOnceIfShardsWaitForTheirIdentity(boolean isKilled) {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 60);
        List<Pod> old = fleet.settled(3, 12);

        for (int i = 0; i < 3; i++) {
            int shard = old.get(i).blocks.firstKey();
            Runnable end = isKilled ? old.get(i)::die : old.get(i).claim::leave;
            end.run();
            fleet.pass(20);
            assertThat(fleet.stateOf(shard)).isEqualTo(ShardState.STARTING);
            fleet.isReady = false;
            Pod back = fleet.join("old-" + i, 12);
            fleet.pass(15);
            back.standing.observe(false, true);
            fleet.pass(2);
            assertThat(back.blocks).hasSize(4).containsKey(shard);
        }
        fleet.pass(120);

        assertThat(startedShards()).hasSize(12).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(ints = {40, 100})
    void aSlowLeaveDoesNotProlongTheWaitForAnIdentity(int finishSeconds) {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, 120 * Timing.SECOND_NANOS, 60);
        Pod slow = fleet.settled(3, 12).getFirst();
        slow.finishSeconds = finishSeconds;

        slow.claim.leave();
        fleet.pass(58);
        assertThat(fleet.starts).isEmpty();
        fleet.pass(Math.max(60, finishSeconds) - 58 + 3);

        assertThat(fleet.shares()).containsExactly(6, 6);
    }

    @Test
    void shardsStopWaitingForAnIdentityThatDoesNotReturn() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 60);
        fleet.settled(3, 12).getFirst().claim.leave();
        fleet.pass(30);
        fleet.join("stranger", 12);

        fleet.pass(32);

        assertThat(fleet.shares()).containsExactly(4, 4, 4);
    }

    @Test
    void aReplicaWhoseClientAsksForNoShardGivesThemBackAndSaysWhy() {
        fleet.join("a", 8);
        Pod hung = fleet.join("b", 8);
        hung.asksForShards = false;

        fleet.pass(12);
        assertThat(fleet.shares()).containsExactly(8, 0);
        assertThat(hung.warnings).containsExactly(new Warning.Hindered(Obstacle.NOT_ASKING));
        fleet.starts.clear();
        fleet.pass(600);
        assertThat(fleet.starts).isEmpty();

        hung.asksForShards = true;
        hung.claim.asked();
        fleet.pass(1);
        assertThat(fleet.shares()).containsExactly(4, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaWithoutAWatchIsShownWithThatReasonAndGetsNoShard(boolean hasJoined) {
        List<Pod> old = fleet.settled(2, 8);
        Pod blind = fleet.join("blind", 8);
        fleet.pass(hasJoined ? 1 : 0);

        blind.loseWatch();
        fleet.pass(15);
        old.getFirst().die();
        fleet.pass(0.2);

        assertThat(fleet.shares()).containsExactly(8, 0);
        assertThat(GroupReader.read(fleet.state, Fleet.GROUP).replicas().getFirst().record().facts()
                .obstacle()).isEqualTo(Obstacle.NO_WATCH);
        blind.refusesWatches = false;
        fleet.pass(30);
        assertThat(fleet.shares()).containsExactly(4, 4);
    }

    @Test
    void aReplicaTakesOnlyTheShardsForWhichItHasMemory() {
        fleet.join("a", 8);
        Pod small = fleet.join("b", 8);
        small.shardsInMemoryMax = 1;

        fleet.pass(20);
        assertThat(fleet.shares()).containsExactly(7, 1);
        assertThat(small.warnings).contains(new Warning.Hindered(Obstacle.NO_MEMORY));

        small.shardsInMemoryMax = 8;
        fleet.pass(2);
        assertThat(fleet.shares()).containsExactly(4, 4);

        small.die();
        assertThat(small.reserved).isZero();
    }

    @Test
    void aReplicaWithoutShardsDoesNotEndTheWaitForTheFirstWorkers() {
        fleet.join("router", 0);
        fleet.pass(60);

        fleet.join("a", 8);
        fleet.pass(1);
        fleet.join("b", 8);
        fleet.pass(30);

        assertThat(fleet.shares()).containsExactly(0, 4, 4);
        assertThat(fleet.starts).hasSize(8);
    }

    @Test
    void aReplicaWithOneShardAtMostTakesAFreeOneInsteadOfWaitingForOneThatMoves() {
        Pod leaving = fleet.join("w-0", settings(1_024, 1, List.of()));
        leaving.ignoresSignals = true;
        fleet.pass(15);
        leaving.claim.leave();

        Pod next = fleet.join("w-1", settings(1_024, 1, List.of()));
        fleet.pass(1);

        assertThat(next.blocks).containsOnlyKeys(1);
    }

    @Test
    void replicasThatReturnAfterAnOutageGetTheShardsThatTheyHad() {
        List<Pod> old = fleet.settled(3, 9);
        List<TreeSet<Integer>> had = old.stream().map(pod -> new TreeSet<>(pod.blocks.keySet())).toList();
        List<Pod> returned = new ArrayList<>();

        for (int i = 0; i < 3; i++) {
            old.get(i).claim.stop(); // its session lasts until the replica has reached the cluster again
            old.get(i).blocks.clear();
        }
        for (int i = 0; i < 3; i++) {
            returned.add(fleet.join("z-" + (9 - i), settings(9, 0, had.get(i))));
            old.get(i).die();
            fleet.pass(1);
        }
        fleet.pass(30);

        assertThat(returned).map(pod -> new TreeSet<>(pod.blocks.keySet())).isEqualTo(had);
        assertThat(fleet.starts).hasSize(9);
    }

    @Test
    void eachReplicaWithOneShardAtMostGetsALowNumber() {
        List<Pod> pods =
                IntStream.range(0, 3).mapToObj(i -> fleet.join("w-" + i, settings(1_024, 1, List.of())))
                        .toList();
        fleet.pass(15);
        pods.get(1).die();

        Pod next = fleet.join("w-3", settings(1_024, 1, List.of()));
        fleet.pass(15);

        assertThat(startedShards()).containsExactlyInAnyOrder(0, 1, 2, 1);
        assertThat(next.blocks).containsOnlyKeys(1);
        assertThat(fleet.stateOf(3)).isEqualTo(ShardState.NO_CAPACITY);
    }

    @Test
    void theNumberOfMostReplicasIsInForceOnceTheOldWorkHasEnded() {
        List<Pod> old = fleet.settled(2, 4);
        old.getFirst().ignoresSignals = true;
        Pod first = fleet.join("new-0", 6);
        fleet.join("new-1", 6);
        fleet.pass(30);
        assertThat(fleet.shares()).as("in a tie").containsExactly(2, 2, 0, 0);
        assertThat(first.warnings).containsExactly(new Warning.OtherCount(4));

        fleet.join("new-2", 6);
        fleet.pass(30);
        assertThat(fleet.shares()).containsExactly(2, 0, 0, 0, 0);
        assertThat(fleet.stateOf(5)).isEqualTo(ShardState.RESHARDING);

        List.copyOf(old.getFirst().blocks.keySet())
                .forEach(shard -> old.getFirst().end(shard, new BlockEnd.Returned()));
        fleet.pass(1);
        assertThat(fleet.shares()).containsExactly(0, 0, 2, 2, 2);
    }

    @Test
    void othersTakeTheFreeShardsOfAReplicaThatSeesNoChanges() {
        List<Pod> pods = fleet.settled(3, 12);
        pods.get(1).isBlind = true;

        pods.getFirst().die();
        fleet.pass(11);

        assertThat(fleet.shares()).containsExactly(4, 8);
    }

    @Test
    void aShardWhoseLockIsBrokenStartsAgainWithANewToken() {
        Pod pod = fleet.settled(1, 2).getFirst();
        long token = pod.blocks.getOrDefault(1, 0L);

        fleet.apply(new Command.BreakLock(Request.NONE, GroupNames.stored(Fleet.GROUP, "shard-2-1"), 0, ""));
        assertThat(pod.blocks).containsOnlyKeys(0);
        fleet.pass(1);

        assertThat(pod.blocks.get(1)).isGreaterThan(token);
    }

    @Test
    void aRecordThatSomebodyDeletesReturnsAndNoShardMoves() {
        fleet.settled(3, 9);

        fleet.apply(Command.Commit.of(Request.NONE,
                new Operation.Delete(KeyRange.prefix(GroupNames.stored(Fleet.GROUP, GroupNames.REPLICA)))));
        fleet.pass(30);

        assertThat(GroupReader.read(fleet.state, Fleet.GROUP).replicas()).hasSize(3)
                .allMatch(Replica::hasRecord);
        assertThat(fleet.starts).isEmpty();
    }

    @Test
    void aFailoverNeedsNoWriteOfARecord() {
        List<Pod> pods = fleet.settled(2, 8);
        fleet.refusal = new CallError("RESOURCE_EXHAUSTED", "STATE_QUOTA", "", false, null);

        pods.getFirst().die();
        fleet.pass(1);

        assertThat(fleet.shares()).containsExactly(8);
    }

    @Test
    void theLastReplicaLeavesNothingBehind() {
        Pod pod = fleet.settled(1, 8).getFirst();

        pod.claim.leave();
        fleet.pass(0.5);

        assertThat(pod.ending).isEqualTo(new Ending.Dropped());
        assertThat(fleet.state.locks(KeyRange.ALL, 1)).isEmpty();
        assertThat(fleet.state.firstValues(KeyRange.ALL, 1, 0)).isEmpty();
    }

    @Test
    void aReplicaAboveTheLimitIsRefused() {
        List<Pod> pods =
                IntStream.range(0, GroupSettings.REPLICAS_MAX + 2).mapToObj(i -> fleet.join("p" + i, 0))
                        .toList();

        fleet.pass(1);

        assertThat(pods).filteredOn(pod -> new Ending.Full().equals(pod.ending)).hasSize(2);
        assertThat(GroupReader.read(fleet.state, Fleet.GROUP).replicas()).hasSize(GroupSettings.REPLICAS_MAX);
    }
}
