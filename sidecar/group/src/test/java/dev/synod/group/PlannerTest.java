package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.group.Fleet.Pod;
import dev.synod.group.Fleet.Start;
import dev.synod.group.GroupControl.Action;
import dev.synod.group.GroupControl.Result;
import dev.synod.group.GroupOwner.Warning;
import dev.synod.state.Command;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored plan outlasts replicas, and a person can steer it. */
final class PlannerTest {
    private static final String KEY = GroupNames.stored(Fleet.GROUP, GroupNames.PLAN);

    private final Fleet fleet = new Fleet();

    private boolean hasPlan() {
        return fleet.view().assignment().hasPlan();
    }

    private void store(Operation change) {
        fleet.apply(Command.Commit.of(Request.NONE, change));
    }

    /** Lets shard 0 end its processes, which restart at once, until its backoff is five minutes. */
    private void poison(List<Pod> pods) {
        List<Pod> all = new ArrayList<>(pods);
        fleet.crashing.set(0);
        all.getFirst().end(0, new BlockEnd.Returned());
        while (fleet.status().of(0).crashes() < 7) {
            fleet.pass(1);
            all.replaceAll(pod -> fleet.isAlive(pod) ? pod : fleet.join(pod.identity, 12));
        }
        fleet.pass(45);
        fleet.crashing.clear();
        fleet.starts.clear();
    }

    @Test
    void aPausedShardStopsAndNoOtherMovesUntilItIsResumed() {
        Pod owner = fleet.settled(3, 9).getFirst();

        fleet.control(Action.PAUSE, 0);
        fleet.pass(3_600);
        assertThat(fleet.stateOf(0)).isEqualTo(ShardState.PAUSED);
        assertThat(fleet.shares()).containsExactly(2, 3, 3);

        fleet.control(Action.RESUME, 0);
        fleet.pass(0.1);
        assertThat(fleet.starts).map(Start::pod).containsExactly(owner.identity);
    }

    @Test
    void aPauseOutlastsAllReplicasAndAnotherNumberOfShards() {
        Pod pod = fleet.settled(1, 4).getFirst();
        fleet.control(Action.PAUSE, null);
        pod.claim.leave();
        fleet.pass(86_400);

        Pod next = fleet.join("next", 8);
        next.probe();
        fleet.pass(60);
        assertThat(fleet.starts).isEmpty();
        assertThat(next.probe()).as("the fix can roll out").isEmpty();

        fleet.control(Action.RESUME, null);
        fleet.pass(1);
        assertThat(fleet.shares()).containsExactly(8);
    }

    @ParameterizedTest
    @CsvSource({"4, 8", "8, 4", "6, 9", "4, 5"})
    void anotherNumberOfShardsPausesExactlyThoseThatGetKeysOfAPausedOne(int before, int after) {
        Pod pod = fleet.settled(1, before).getFirst();
        fleet.control(Action.PAUSE, 1);
        pod.claim.leave();
        fleet.pass(60);

        fleet.join("next", after);
        fleet.pass(60);

        long paused = IntStream.range(0, before * after).filter(hash -> hash % before == 1)
                .map(hash -> hash % after).distinct().count();
        assertThat(fleet.shares()).containsExactly(after - (int) paused);
        for (int hash = 1; hash < before * after; hash += before) {
            fleet.control(Action.RESUME, hash % after);
        }
        fleet.pass(1);
        assertThat(fleet.shares()).containsExactly(after);
    }

    @Test
    void anActionSaysWhyItIsImpossibleOrChangesNothing() {
        assertThat(fleet.control(Action.PAUSE, null)).isEqualTo(new Result.NoPlan());
        fleet.settled(1, 4);

        assertThat(fleet.control(Action.PAUSE, 4)).isEqualTo(new Result.NoShard(4));
        assertThat(fleet.control(Action.RETRY, null)).isEqualTo(new Result.Change(null, new BitSet()));
    }

    @Test
    void aRetryEndsTheBackoffOfAShard() {
        poison(fleet.settled(3, 12));

        fleet.control(Action.RETRY, 0);
        fleet.pass(0.1);

        assertThat(fleet.starts).map(Start::shard).containsExactly(0);
    }

    @Test
    void aRetryEndsTheWaitForAReplicaThatHasLeft() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 3_600);
        fleet.settled(2, 4).getFirst().claim.leave();
        fleet.pass(60);
        assertThat(fleet.running()).isEqualTo(2);

        fleet.control(Action.RETRY, null);
        fleet.pass(1);

        assertThat(fleet.running()).isEqualTo(4);
    }

    @Test
    void aRetryGivesAReplicaInDoubtItsTrial() {
        Pod broken = fleet.settled(3, 12).getFirst();
        broken.failing.set(0, 12);
        broken.failAll();
        fleet.pass(400);
        broken.failing.clear();

        fleet.control(Action.RETRY, null);
        fleet.pass(7);

        assertThat(fleet.shares()).containsOnly(4);
    }

    @Test
    void aNewVersionTriesACrashingShardAtOnce() {
        fleet.version = "broken";
        poison(fleet.settled(3, 12));

        fleet.version = "fixed";
        fleet.join("new", 12);
        fleet.pass(1);

        assertThat(fleet.starts).map(Start::shard).containsExactly(0);
        assertThat(fleet.starts).map(Start::pod).containsExactly("new");
    }

    @Test
    void theBackoffOfAShardContinuesWhenOtherReplicasTakeOver() {
        poison(fleet.settled(3, 12));
        long dueMillis = fleet.status().of(0).dueMillis();

        List<Pod> old = fleet.pods();
        fleet.join("new", 12);
        old.forEach(pod -> pod.claim.leave());
        fleet.pass((dueMillis - fleet.nowMillis()) / 1e3 - 2);
        assertThat(fleet.running()).isEqualTo(11);

        fleet.pass(3);
        assertThat(fleet.running()).isEqualTo(12);
    }

    @Test
    void theDeathOfAnOwnerThatHasRunForLongIsNoCrash() {
        Pod owner = fleet.settled(2, 2).getFirst();
        fleet.pass(30);

        owner.die();
        fleet.pass(1);

        assertThat(fleet.status().of(0).crashes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 45})
    void aShardThatFailsLongAfterEachStartIsAlwaysShownAsFailing(int seconds) {
        fleet.onStart = (pod, shard) -> fleet.later(shard == 0 ? seconds : 1e6,
                () -> pod.end(shard, new BlockEnd.Failed("timeout")));
        fleet.settled(3, 6);
        fleet.pass(seconds);

        for (int second = 0; second < 900; second++) {
            assertThat(fleet.status().of(0))
                    .matches(row -> row.state() == ShardState.FAILING && !row.isRecovered());
            fleet.pass(1);
        }
    }

    @Test
    void eachShardKeepsItsOwnError() {
        Pod pod = fleet.settled(1, 2).getFirst();

        pod.end(0, new BlockEnd.Failed("no table"));
        pod.end(1, new BlockEnd.Failed("no route"));
        fleet.pass(0.5);

        assertThat(IntStream.range(0, 2).mapToObj(shard -> fleet.status().of(shard).error()))
                .containsExactly("no table", "no route");
    }

    @Test
    void aShardWhoseErrorThePlanHasNoRoomForSaysWhereToFindIt() {
        Pod pod = fleet.settled(1, 32).getFirst();

        IntStream.range(0, 32).forEach(shard -> pod.end(shard, new BlockEnd.Failed("no table " + shard)));
        fleet.pass(0.5);

        assertThat(IntStream.range(0, 32)).allSatisfy(shard -> assertThat(fleet.status().of(shard).error())
                .matches("no table " + shard + "|see the log of the replica.*"));
    }

    @Test
    void aPausedShardLeavesItsRoomToAnotherOne() {
        Pod pod = fleet.join("a", new GroupSettings(1_024, 1, Bytes.EMPTY, new BitSet()));
        fleet.pass(20);

        fleet.control(Action.PAUSE, 0);
        fleet.pass(5);

        assertThat(pod.blocks).containsOnlyKeys(1);
    }

    @Test
    void aPausedShardLeavesItsRoomToOneThatHasFailed() {
        IntStream.range(0, 3)
                .forEach(number -> fleet.join("p" + number,
                        new GroupSettings(3, 1, Bytes.EMPTY, new BitSet())));
        fleet.pass(100);
        Pod owner = fleet.pods().stream().filter(pod -> pod.blocks.containsKey(1)).findFirst().orElseThrow();
        fleet.control(Action.PAUSE, 0);
        fleet.pass(5);

        owner.end(1, new BlockEnd.Failed("broken"));
        fleet.pass(0.5);
        owner.claim.leave();

        fleet.awaitRunning(2);
    }

    @Test
    void aBlockThatEndsAtAReplicaWithoutViewsStartsAgain() {
        Pod blind = fleet.settled(2, 4).getFirst();
        blind.loseWatch();
        fleet.pass(20);

        blind.end(blind.blocks.firstKey(), new BlockEnd.Returned());
        fleet.pass(30);

        assertThat(fleet.running()).isEqualTo(4);
    }

    @Test
    void aGroupWhoseReplicasHaveAllDiedIsShownForFifteenMinutes() {
        fleet.settled(2, 24).forEach(Pod::die);

        fleet.pass(899);
        assertThat(IntStream.range(0, 24).mapToObj(fleet::stateOf)).containsOnly(ShardState.UNCLAIMED);

        fleet.pass(2);
        assertThat(fleet.state.firstValues(KeyRange.ALL, 1, 0)).isEmpty();
    }

    @Test
    void manyReplicasThatAreAllAwayAtOnceGetTheirOwnShardsBack() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 60);
        List<Pod> old = fleet.settled(12, 48);
        List<TreeSet<Integer>> had = old.stream().map(pod -> new TreeSet<>(pod.blocks.keySet())).toList();
        old.forEach(pod -> pod.claim.leave());
        fleet.pass(5);

        List<Pod> returned = new ArrayList<>();
        for (Pod pod : old.reversed()) {
            returned.addFirst(fleet.join(pod.identity, 48));
            fleet.pass(4);
        }
        fleet.pass(120);

        assertThat(returned).map(pod -> new TreeSet<>(pod.blocks.keySet())).isEqualTo(had);
        assertThat(fleet.starts).hasSize(48);
    }

    @Test
    void aPlanThatOnlyReservesShardsEndsWithTheReservation() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 60);
        fleet.settled(1, 4).getFirst().claim.leave();

        fleet.pass(59);
        assertThat(hasPlan()).isTrue();
        fleet.pass(2);
        assertThat(hasPlan()).isFalse();
    }

    @Test
    void aPlanThatSomebodyDeletesReturnsAndNoShardMoves() {
        fleet.settled(3, 9);

        store(new Operation.Delete(KeyRange.of(KEY)));
        fleet.pass(60);

        assertThat(hasPlan()).isTrue();
        assertThat(fleet.starts).isEmpty();
    }

    @Test
    void withoutAPlanAReplicaSaysWhyItHasNoShardsAndDoesNotPassTheProbe() {
        fleet.hasPlanner = false;
        Pod pod = fleet.join("a", 4);
        pod.probe();

        fleet.pass(60);

        assertThat(pod.warnings).containsExactly(new Warning.NoPlan());
        assertThat(pod.probe()).isNotEmpty();
    }

    @Test
    void aPlanOfFormatOneIsReadWhole() {
        String stored = """
                01b195f2c2b13403022800010400646f776e030900312d7265706c69636105006f6c642d300376000000023c00\
                000000000000010000000128000100000000000000000900322d7265706c69636105006f6c642d310276000000\
                023c000000000000000000000000000000000000000000000900332d7265706c69636105006f6c642d32047600\
                0000023c2899a90701022800b0ea010100000004000000000000000000000001140100000028a90f0101000b01\
                010102020000000110030000000000000001000300""";

        Plan plan = Objects.requireNonNull(
                PlanCodec.decode(Bytes.of(HexFormat.of().parseHex(stored)), Long.MAX_VALUE));

        assertThat(plan.shards).extracting(it -> it.isPaused, it -> it.error, ShardRow::isReserved)
                .containsExactly(tuple(false, "down", false), tuple(true, "", false), tuple(false, "", true));
        assertThat(HexFormat.of().formatHex(PlanCodec.encode(plan).array())).isEqualTo(stored);
    }

    @Test
    void aPreviousShardGoesToTheNewestRecordThatNamesIt() {
        var previous = new BitSet();
        previous.set(0);
        var settings = new GroupSettings(1, 0, Bytes.EMPTY, previous);
        fleet.hasPlanner = false;
        fleet.join("earlier", settings);
        fleet.pass(1);
        fleet.hasPlanner = true;

        Pod newest = fleet.join("newest", settings);
        fleet.pass(1);

        assertThat(newest.blocks).containsOnlyKeys(0);
    }

    @Test
    void aBackoffEndsAlthoughTheNextLeaderHasAClockThatIsADayBehind() {
        Pod pod = fleet.settled(1, 1).getFirst();
        pod.end(0, new BlockEnd.Failed("broken"));
        fleet.pass(0.5);

        fleet.originMillis -= 86_400_000;
        fleet.pass(2);

        assertThat(fleet.running()).isEqualTo(1);
    }

    @Test
    void aDamagedPlanNeitherStopsThePlannerNorGivesAShardTwoOwners() {
        fleet.times = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 60);
        List<Pod> pods = fleet.settled(4, 12);
        pods.getFirst().failing.set(0, 2);
        pods.getFirst().failAll();
        pods.getLast().die();
        fleet.pass(12);
        byte[] plan =
                Objects.requireNonNull(GroupReader.read(fleet.state, Fleet.GROUP).planKey()).value().array();
        var random = new SeededRandom(1);

        for (int attempt = 0; attempt < 2_000; attempt++) {
            byte[] damaged = plan.clone();
            for (int change = 0; change < 2; change++) {
                damaged[random.below(damaged.length)] = (byte) random.below(change == 0 ? 8 : 256);
            }
            store(new Operation.Put(KEY, Bytes.of(damaged)));
            IntStream.range(0, fleet.status().shardCount()).forEach(fleet.status()::of);
            fleet.pass(0.05);
        }
        pods.getFirst().failing.clear();
        store(new Operation.Delete(KeyRange.of(KEY)));

        fleet.awaitRunning(12);
    }

    @Test
    void twoLiveReplicasWithOneAddressAreWarnedAndARestartedOneIsNot() {
        var settings = new GroupSettings(4, 0, Bytes.of(new byte[] {'a'}), new BitSet());
        Pod dead = fleet.join("web-0", settings);
        Pod restarted = fleet.join("web-0", settings);
        fleet.pass(10);
        dead.die();
        fleet.pass(60);
        assertThat(restarted.warnings).isEmpty();

        Pod twin = fleet.join("web-0", settings);
        fleet.pass(15);

        assertThat(List.of(restarted, twin))
                .allMatch(pod -> pod.warnings.equals(List.of(new Warning.SameAddress())));
    }

    @Test
    void theRemainderOfSmallGroupsSpreadsOverTheReplicas() {
        var owners = new TreeSet<String>();
        for (String name : List.of("a", "b", "c")) {
            var plan = new Plan(1);
            var record = new ReplicaRecord(new GroupSettings(1, 0, Bytes.EMPTY, new BitSet()),
                    ReplicaState.SETTLED, new BitSet(), "", new BitSet(), Bytes.EMPTY);
            List<Replica> replicas = IntStream.range(1, 4).mapToObj(
                    i -> new Replica(i + "-r", "pod-" + i, i, record, new BitSet(), new BitSet(), false))
                    .toList();
            var round = new Planning(plan, new StoredGroup("default/" + name, 9, replicas, null), 1);
            new Roster(round, new Outcomes(round)).follow();
            new Placement(round).place();
            owners.add(Objects.requireNonNull(plan.shards.getFirst().home).identity);
        }

        assertThat(owners).hasSize(3);
    }
}
