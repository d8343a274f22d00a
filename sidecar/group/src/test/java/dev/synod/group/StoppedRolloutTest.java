package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.group.Fleet.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A version breaks one shard. With {@code maxUnavailable: 0}, no accident removes the last old pod. */
@Tag("slow")
final class StoppedRolloutTest {
    private static final int SHARDS = 12;

    private final Fleet fleet = new Fleet();
    /** The ready pods, the oldest first. Each name begins with the version. */
    private final List<Pod> ready = new ArrayList<>();

    private static void assertThatAnOldPodStays(int replicas, int afterSeconds, Consumer<Story> accident) {
        String combination = "ROLLOUT VERSION_FAILS_ONE " + replicas + " 6 DEFAULT WORK MIN_READY_SECONDS";
        int[] seconds = {0};
        var story = new Story(Combination.parse(combination), now -> {
            if (now.workload.version == 1 && seconds[0]++ == afterSeconds) {
                accident.accept(now);
            }
        });

        assertThat(story.play().breaches).as("after %s s", afterSeconds).isEmpty();
        assertThat(story.workload.size(0)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theShardFailsOnceInTheOldVersion(int replicas) {
        IntStream.of(5, 10, 15, 20, 25, 30, 40, 600).forEach(seconds -> assertThatAnOldPodStays(replicas,
                seconds, story -> story.workload.members().stream()
                        .filter(pod -> pod.version == 0 && pod.shards().contains(story.badShard)).toList()
                        .forEach(pod -> pod.fail(story.badShard))));
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 0", "2, 1", "3, 1"})
    void aContainerRestarts(int replicas, int version) {
        IntStream.iterate(2, seconds -> seconds < 70, seconds -> seconds + 6)
                .forEach(seconds -> assertThatAnOldPodStays(replicas, seconds,
                        story -> story.workload.members().stream()
                                .filter(pod -> pod.version == version && pod.isReady).findFirst()
                                .ifPresent(KubePod::kill)));
    }

    private boolean passesProbe(Pod pod) {
        for (int probes = 0; probes < 300 && !pod.probe().isEmpty(); probes++) {
            fleet.pass(2);
        }
        return pod.probe().isEmpty();
    }

    /** Replaces pods as a Deployment does, and returns whether all new ones have passed the probe. */
    private boolean rollOut(String version, int... brokenShards) {
        fleet.version = version;
        fleet.isReady = false;
        for (int number = 0; number < 3; number++) {
            Pod pod = fleet.join(version + "-" + number, SHARDS);
            IntStream.of(brokenShards).forEach(pod.failing::set);
            if (!passesProbe(pod)) {
                pod.claim.leave();
                fleet.pass(2);
                return false;
            }
            pod.standing.observe(false, true);
            fleet.pass(5);
            ready.add(pod);
            String oldest = ready.getFirst().identity.substring(0, 2);
            Pod replaced = ready.stream().filter(each -> each.identity.startsWith(oldest)).toList().getLast();
            ready.remove(replaced);
            replaced.claim.leave();
            fleet.pass(3);
        }
        return true;
    }

    private void stopRolloutAt(int shard) {
        fleet.version = "old";
        ready.addAll(fleet.settled(3, SHARDS));
        assertThat(rollOut("v1", shard)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 4, 7, 8, 11})
    void theNextVersionBreaksTheShardTooAndOnlyTheOneAfterItRollsOut(int shard) {
        stopRolloutAt(shard);

        assertThat(rollOut("v2", shard)).isFalse();
        assertThat(ready.getFirst().identity).startsWith("old");
        fleet.awaitRunning(SHARDS);

        assertThat(rollOut("v3")).isTrue();
    }

    @Test
    void aFixRollsOutAlthoughTheShardNowFailsInTheOldVersionToo() {
        stopRolloutAt(0);
        ready.forEach(pod -> pod.failing.set(0));
        ready.stream().filter(pod -> pod.blocks.containsKey(0)).toList()
                .forEach(pod -> pod.end(0, new BlockEnd.Failed("broken")));
        fleet.pass(300);

        assertThat(rollOut("v2")).isTrue();
    }

    @Test
    void aFinishedRolloutDoesNotStopALaterOneAtAShardThatFailsEverywhere() {
        stopRolloutAt(0);
        assertThat(rollOut("v2")).isTrue();
        fleet.pass(5_400);
        fleet.failing.set(0);
        fleet.pods().forEach(pod -> pod.end(0, new BlockEnd.Failed("broken")));
        fleet.pass(300);

        assertThat(rollOut("v3")).isTrue();
    }

    @Test
    void theShardMeetsTimeoutsInTheOldVersion() {
        int[] seconds = {0};
        var story =
                new Story(Combination.parse("ROLLOUT VERSION_FAILS_ONE 2 6 DEFAULT WORK MIN_READY_SECONDS"),
                        now -> {
                            if (now.workload.version == 1 && ++seconds[0] >= 600 && seconds[0] < 620) {
                                now.workload.members().stream()
                                        .filter(pod -> pod.version == 0
                                                && pod.shards().contains(now.badShard))
                                        .filter(pod -> pod.age(now.badShard) >= 6).toList()
                                        .forEach(pod -> pod.fail(now.badShard));
                            }
                        });

        story.play();

        assertThat(story.workload.size(0)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aStablePodPassesBesideACanaryThatHasRepairedAShard(int shard) {
        fleet.version = "old";
        fleet.settled(3, SHARDS).forEach(pod -> pod.failing.set(shard));
        fleet.pods().forEach(pod -> pod.end(shard, new BlockEnd.Failed("broken")));
        fleet.pass(300);
        fleet.version = "v1";
        fleet.isReady = false;
        Pod canary = fleet.join("v1-0", SHARDS);
        assertThat(passesProbe(canary)).isTrue();
        canary.standing.observe(false, true);
        fleet.pass(1_800);

        fleet.version = "old";
        Pod stable = fleet.join("old-9", SHARDS);
        stable.failing.set(shard);

        assertThat(passesProbe(stable)).isTrue();
    }
}
