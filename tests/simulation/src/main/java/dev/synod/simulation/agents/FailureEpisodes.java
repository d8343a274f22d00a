package dev.synod.simulation.agents;

import static dev.synod.simulation.agents.GroupEpisodes.require;
import static dev.synod.simulation.agents.MoveOracle.AT_ONCE_MILLIS;

import dev.synod.group.GroupOwner.Warning;
import dev.synod.group.ReplicaFacts.Obstacle;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** The episodes of {@link GroupEpisodes} in which work fails. Each checks what users are promised for it. */
final class FailureEpisodes {
    private static final int DEATHS = 6;

    private final Pods pods;
    private final GroupPods group;
    private final GroupEpisodes episodes;

    FailureEpisodes(Pods pods, GroupPods group, GroupEpisodes episodes) {
        this.pods = pods;
        this.group = group;
        this.episodes = episodes;
    }

    /** The failure is counted once. No other shard moves, then or later. */
    void failOnce() {
        Block failed = pods.any(group.blocks());
        failed.endAfter(0, GroupPods.FAILED);
        episodes.after(3_000, () -> {
            int failures = group.oracle().stored().status().of(failed.shard).failures();
            require(failures == 1, "group-error", "one error of " + failed + " counts as " + failures);
        });
        episodes.after(80_000, () -> episodes.finish(() -> {
            group.moves().checkUndisturbed(block -> block == failed);
            List<Block> started = group.moves().started();
            require(started.size() == 1 && started.getFirst().pod() == failed.pod(), "group-error",
                    "after one error of " + failed + ", these have started: " + started);
        }));
    }

    /** A pod joins before, during or after an outage. No pod gets twice its share, and all get it soon. */
    void failAll() {
        long millis = pods.any(List.of(3_000L, 10_000L, 60_000L));
        int twice = 2 * Math.ceilDiv(episodes.shardCount(), group.staying().size() + 1);
        boolean[] isDown = new boolean[1];
        group.work = block -> {
            require(group.largestShare() <= twice, "group-outage",
                    "a pod holds " + group.largestShare() + " shards when " + block + " starts");
            if (isDown[0]) {
                block.endAfter(pods.random().below(300), GroupPods.FAILED);
            }
        };
        episodes.after(pods.random().below(millis + 10_000), episodes::start);
        episodes.after(5_000, () -> {
            isDown[0] = true;
            group.blocks().forEach(block -> block.endAfter(pods.random().below(500), GroupPods.FAILED));
        });
        episodes.after(5_000 + millis, () -> isDown[0] = false);
        episodes.after(6_000 + millis, () -> within(65_000, this::allRun, "group-outage",
                () -> within(30_000, this::areEven, "group-outage", episodes::cure)));
    }

    /** The healthy pod runs all shards within two minutes. */
    void breakAllBut(GroupPod healthy) {
        group.work = block -> {
            if (block.pod() != healthy) {
                block.endAfter(pods.random().below(500), GroupPods.FAILED);
            }
        };
        group.blocks().forEach(group.work);
        within(120_000, () -> healthy.blocks().size() == episodes.shardCount(), "group-broken",
                episodes::cure);
    }

    /** A shard ends one pod after the other. Its backoff grows, although the pods are replaced. */
    void endProcesses() {
        Block first = pods.any(group.blocks());
        List<Long> deathMillis = new ArrayList<>();
        var crashedVersions = new TreeSet<String>();
        group.work = block -> {
            if (block.shard == first.shard) {
                block.replica.after(1_000, () -> {
                    if (block.relies() && deathMillis.size() < DEATHS) {
                        deathMillis.add(pods.nowMillis());
                        // A version that has not crashed tries the shard at once.
                        if (deathMillis.size() > 2
                                && !crashedVersions.add(block.pod().standing.version())) {
                            checkPause(deathMillis);
                        }
                        group.kill(block.pod());
                        episodes.start();
                    }
                });
            }
        };
        episodes.after(31_000, () -> {
            group.blocks().forEach(group.work);
            within(120_000, () -> deathMillis.size() == DEATHS, "group-crash", () -> {
                group.work = block -> {};
                episodes.cure();
            });
        });
    }

    private static void checkPause(List<Long> deathMillis) {
        int deaths = deathMillis.size();
        // The first owner has run for long, so its death is no crash. The second crash causes a wait.
        long leastMillis = deaths < 4 ? 0 : 1_000L << 2 * (deaths - 4);
        // Each owner lives for a second.
        long waitMillis = deaths < 2 ? 0 : deathMillis.getLast() - deathMillis.get(deaths - 2) - 1_000;
        require(waitMillis >= leastMillis, "group-crash",
                "a shard has ended processes at " + deathMillis + " ms");
    }

    /** All shards run again within 10 s of their release. */
    void failTwoNodes() {
        List<GroupPod> failing = group.staying().subList(0, 2);
        episodes.start();
        episodes.start();
        episodes.after(15_000, () -> {
            group.kill(failing.getFirst());
            episodes.after(pods.random().between(12_000, 25_000), () -> {
                group.moves().beginEpisode(List.of());
                group.kill(failing.getLast());
                within(25_000, this::allRun, "group-late", () -> {
                    require(group.moves().longestFreeMillis() < 10_000, "group-late",
                            "a shard has waited for " + group.moves().longestFreeMillis() + " ms");
                    episodes.finish(() -> {});
                });
            });
        });
    }

    /** A client starts no blocks. Its agent gives the shards back, and warns it. */
    void hangClient() {
        GroupPod hung = episodes.start();
        hung.hang(true);
        episodes.after(25_000 + AT_ONCE_MILLIS, () -> {
            GroupClient replica = hung.current();
            require(allRun() && replica != null
                    && replica.wasWarned(new Warning.Hindered(Obstacle.NOT_ASKING)),
                    "group-hung", "beside the hanging " + hung + ", these run: " + group.blocks());
            group.moves().beginEpisode(group.blocks());
            episodes.after(30_000, () -> {
                group.moves().checkUndisturbed(block -> false);
                hung.hang(false);
                episodes.finish(() -> {});
            });
        });
    }

    private boolean allRun() {
        return group.blocks().size() == episodes.shardCount();
    }

    private boolean areEven() {
        IntSummaryStatistics shares =
                group.staying().stream().mapToInt(pod -> pod.blocks().size()).summaryStatistics();
        return allRun() && shares.getMax() - shares.getMin() <= 1;
    }

    private void within(long millis, BooleanSupplier condition, String rule, Runnable then) {
        episodes.after(1_000, () -> {
            if (condition.getAsBoolean()) {
                then.run();
            } else {
                require(millis > 1_000, rule, "the time is over, and these run: " + group.blocks());
                within(millis - 1_000, condition, rule, then);
            }
        });
    }
}
