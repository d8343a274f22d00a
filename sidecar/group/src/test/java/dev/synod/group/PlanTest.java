package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.claim.Standing;
import dev.synod.group.ReplicaDetails.Followed;
import dev.synod.group.ReplicaDetails.Health;
import dev.synod.group.ReplicaDetails.Obstacle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Properties of plans, on seeded random views. */
final class PlanTest {
    /** The shard that a trial borrows can change while the rest of a plan is carried out. */
    private static final Standing[] NO_TRIAL = {Standing.READY, Standing.NOT_READY, Standing.COPY};

    private static Replica replica(int number, int shardCount, int maxShards, ReplicaState state,
            BitSet failed,
            ReplicaDetails details) {
        var settings = new GroupSettings(shardCount, maxShards, Bytes.EMPTY, new BitSet());
        return new Replica("id-" + number, "pod-" + number, number + 1,
                new ReplicaRecord(settings, state, failed, "", new BitSet(), details), new BitSet(),
                new BitSet(), true);
    }

    private static ReplicaDetails details(Standing standing, Health health, BitSet lent) {
        return new ReplicaDetails(standing, health, Obstacle.NONE, 0, lent, new BitSet(), 0, Followed.NONE, 0,
                List.of(), new BitSet(), List.of(), new BitSet(), GroupLock.NO_SHARD, false);
    }

    private static <T> T any(SeededRandom random, T usual, T[] all) {
        return random.chance(0.6) ? usual : all[random.below(all.length)];
    }

    private static BitSet anyShards(SeededRandom random, int shardCount) {
        var shards = new BitSet();
        IntStream.range(0, random.below(2) * shardCount).filter(shard -> random.chance(0.3))
                .forEach(shards::set);
        return shards;
    }

    /** The id of the next owner of each shard; empty for none. */
    private static List<String> targets(List<Replica> replicas) {
        var plan = new Plan(new GroupView("orders", 1, replicas));
        return IntStream.range(0, plan.shardCount()).mapToObj(shard -> replicas.stream().map(Replica::id)
                .filter(id -> plan.goesTo(shard, id)).findFirst().orElse("")).toList();
    }

    /** Replicas that are not on trial, of which one may lend shards, and which hold most shards. */
    private static List<Replica> anyGroup(SeededRandom random) {
        int shardCount = 1 + random.below(30);
        List<Replica> replicas = new ArrayList<>();
        for (int number = 0, size = 1 + random.below(6); number < size; number++) {
            BitSet lent = number == 0 ? anyShards(random, shardCount) : new BitSet();
            replicas.add(replica(number, shardCount, 0,
                    any(random, ReplicaState.SETTLED, ReplicaState.values()), lent,
                    details(random.chance(0.8) ? Standing.READY : any(random, Standing.NOT_READY, NO_TRIAL),
                            any(random, Health.WORKING, Health.values()), lent)));
        }
        for (int shard = 0; shard < shardCount; shard++) {
            if (random.chance(0.8)) {
                replicas.get(random.below(1 + random.below(replicas.size()))).held().set(shard);
            }
        }
        return replicas;
    }

    @Test
    void carryingOutAPartOfAPlanDoesNotChangeTheRest() {
        for (int seed = 0; seed < 3_000; seed++) {
            var random = new SeededRandom(seed);
            List<Replica> replicas = anyGroup(random);
            String start = replicas.toString();
            List<String> planned = targets(replicas);
            for (int step = 0; step < 20; step++) {
                int shard = random.below(planned.size());
                boolean onlyQueues =
                        random.chance(0.5) && replicas.stream().anyMatch(it -> it.held().get(shard));
                for (Replica replica : planned.get(shard).isEmpty() ? List.<Replica>of() : replicas) {
                    boolean isNext = replica.id().equals(planned.get(shard));
                    replica.held().set(shard, onlyQueues ? replica.held().get(shard) : isNext);
                    replica.awaited().set(shard, isNext && !replica.held().get(shard));
                }
                List<String> now = targets(replicas);
                if (!now.equals(planned)) {
                    assertThat(now).as("seed %s, from %s to %s", seed, start, replicas).isEqualTo(planned);
                }
            }
        }
    }

    /** A member computes the plan too, and any client that may write can store a record. */
    @Test
    void theInvariantsHoldForRecordsThatContradictEachOther() {
        for (int seed = 0; seed < 5_000; seed++) {
            var random = new SeededRandom(seed);
            List<Replica> replicas = new ArrayList<>();
            for (int number = 0, size = random.below(6); number < size; number++) {
                int count = random.chance(0.8) ? 12 : random.below(12);
                var details = new ReplicaDetails(any(random, Standing.READY, Standing.values()),
                        any(random, Health.PROVEN, Health.values()),
                        any(random, Obstacle.NONE, Obstacle.values()), random.below(20),
                        anyShards(random, count),
                        anyShards(random, count), random.below(4),
                        new Followed(random.below(14), random.below(2)),
                        random.below(2),
                        random.chance(0.2) ? List.of(("pod-" + random.below(8)).hashCode()) : List.of(),
                        anyShards(random, count), List.of(anyShards(random, count)), new BitSet(),
                        random.chance(0.2) ? random.below(count + 1) : GroupLock.NO_SHARD, false);
                Replica replica = replica(number, count, random.below(2) * random.below(6),
                        any(random, ReplicaState.SETTLED, ReplicaState.values()), anyShards(random, count),
                        details);
                replica.held().or(anyShards(random, count));
                replica.awaited().or(anyShards(random, count));
                replica.record().settings().previous().or(anyShards(random, count));
                replicas.add(replica);
            }

            var plan = new Plan(new GroupView("orders", 1, replicas));

            assertThat(IntStream.range(0, plan.shardCount()).mapToObj(plan::state)).doesNotContainNull();
        }
    }

    @Test
    void aPreviousShardGoesToTheNewestRecordThatNamesIt() {
        List<Replica> replicas = IntStream.range(0, 2).mapToObj(number -> replica(number, 1, 0,
                ReplicaState.STARTING, new BitSet(), details(Standing.READY, Health.WORKING, new BitSet())))
                .toList();
        replicas.forEach(replica -> replica.record().settings().previous().set(0));

        assertThat(targets(replicas)).containsExactly("id-1");
    }

    @Test
    void theRemainderOfSmallGroupsSpreadsOverTheReplicas() {
        List<Replica> replicas =
                IntStream.range(0, 3).mapToObj(number -> replica(number, 1, 0, ReplicaState.NEW,
                        new BitSet(), details(Standing.READY, Health.WORKING, new BitSet()))).toList();

        List<Plan> plans = IntStream.range(0, 12)
                .mapToObj(number -> new Plan(new GroupView("tenant-" + number, 1, replicas))).toList();

        assertThat(replicas).allSatisfy(replica -> assertThat(plans)
                .filteredOn(plan -> plan.goesTo(0, replica.id())).hasSizeBetween(3, 5));
    }
}
