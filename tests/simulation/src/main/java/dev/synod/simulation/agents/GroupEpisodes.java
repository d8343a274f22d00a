package dev.synod.simulation.agents;

import static dev.synod.simulation.agents.MoveOracle.AT_ONCE_MILLIS;

import dev.synod.group.BlockEnd;
import dev.synod.group.GroupControl.Action;
import dev.synod.group.GroupOwner.Warning;
import dev.synod.simulation.check.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The episodes of {@link Theme#BALANCE}. Each begins with a group at rest, changes one thing, and says which
 * moves that may cause. The group must come to rest again within a time limit. {@link FailureEpisodes} and
 * {@link StandingEpisodes} have further ones.
 */
final class GroupEpisodes {
    private static final String RETURNED_TOGETHER = "replicas return together after an outage";
    private static final int PODS_MAX = 5;
    /** The plan remembers a death for 30 s. */
    static final long REST_MILLIS = 75_000;
    /** The longest pause, the minute after which a failure is forgotten, and the moves that follow. */
    private static final long RECOVERY_MILLIS = 240_000;
    private static final long OVERDUE_MILLIS = 10_000;

    private enum Episode {
        NOTHING_CHANGES,
        POD_JOINS,
        POD_LEAVES,
        POD_DIES,
        POD_IS_REPLACED,
        POD_CRASHES_IN_A_LOOP,
        BLOCK_IS_STUCK,
        WORK_RETURNS,
        SHARD_IS_POISONED,
        VERSION_IS_BROKEN,
        NUMBER_CHANGES,
        QUORUM_IS_LOST,
        ALL_SESSIONS_BREAK,
        POD_CANNOT_WATCH,
        KEY_IS_DELETED,
        STATE_IS_FULL,
        ALL_PODS_LEAVE,
        BLOCK_FAILS_ONCE,
        ALL_BLOCKS_FAIL,
        MOST_PODS_ARE_BROKEN,
        SHARD_ENDS_PROCESSES,
        TWO_NODES_FAIL,
        CLIENT_HANGS,
        POD_IS_COPIED,
        NEW_POD_IS_NEVER_READY,
        NO_POD_IS_READY,
        POD_RESTARTS_BESIDE_OTHER_NUMBER,
        PROBE_WAITS_FOR_WORK,
        SHARD_IS_PAUSED;

        String text() {
            return "group: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private final Pods pods;
    private final GroupPods group;
    private final MoveOracle moves;
    private final StateFiller filler;
    private final FailureEpisodes failures;
    private final StandingEpisodes standings;
    private boolean isFilling;
    private int shardCount;
    private int maxShards;

    GroupEpisodes(Pods pods, GroupPods group, PromiseOracle promises) {
        this.pods = pods;
        this.group = group;
        this.moves = group.moves();
        // With 128 namespaces, the share of the group is too small for values, but large enough for locks.
        this.filler = new StateFiller(pods, promises, group.administrator(), 128, 1);
        this.failures = new FailureEpisodes(pods, group, this);
        this.standings = new StandingEpisodes(pods, group, this);
    }

    /** The names under which the episodes are counted. */
    static List<String> effects() {
        return Stream.concat(Arrays.stream(Episode.values()).map(Episode::text),
                Stream.of(RETURNED_TOGETHER, GroupPods.OUTLASTS)).toList();
    }

    void begin() {
        after(10_000, this::found);
        fillOrClear();
    }

    private void fillOrClear() {
        pods.after(1_000, this::fillOrClear);
        if (isFilling && !pods.outside().isHealed()) {
            filler.fill();
        } else {
            filler.clear();
        }
    }

    private void next() {
        Episode episode = pods.any(Arrays.stream(Episode.values()).filter(this::isPossible).toList());
        GroupPod pod = pods.any(group.staying());
        pods.count(episode.text());
        pods.outside().note(episode.ordinal(), () -> "!! " + episode.text());
        moves.beginEpisode(group.blocks());
        switch (episode) {
            case NOTHING_CHANGES -> stayQuiet();
            case POD_JOINS -> join();
            case POD_LEAVES -> leave(pod);
            case POD_DIES -> die(pod);
            case POD_IS_REPLACED -> {
                start();
                after(pods.random().between(3_000, 8_000), () -> leave(pod));
            }
            case POD_CRASHES_IN_A_LOOP -> crash(4);
            case BLOCK_IS_STUCK -> stick();
            case WORK_RETURNS -> keepEnding(GroupPods.RETURNED);
            case SHARD_IS_POISONED -> keepEnding(GroupPods.FAILED);
            case VERSION_IS_BROKEN -> rollOutBrokenVersion(pod);
            case NUMBER_CHANGES -> changeNumber();
            case QUORUM_IS_LOST -> pauseMembers();
            case ALL_SESSIONS_BREAK -> {
                group.staying().forEach(GroupPod::sessionEnded);
                awaitReturn();
            }
            case POD_CANNOT_WATCH -> {
                GroupPod added = start();
                after(3_000, () -> leaveBeside(added, pod));
            }
            case KEY_IS_DELETED -> {
                group.deleteAnyKey();
                finish(() -> moves.checkUndisturbed(block -> false));
            }
            case STATE_IS_FULL -> failOverInFullState(pod);
            case ALL_PODS_LEAVE -> {
                group.staying().forEach(group::stop);
                atRest(REST_MILLIS, this::found);
            }
            case BLOCK_FAILS_ONCE -> failures.failOnce();
            case ALL_BLOCKS_FAIL -> failures.failAll();
            case MOST_PODS_ARE_BROKEN -> failures.breakAllBut(pod);
            case SHARD_ENDS_PROCESSES -> failures.endProcesses();
            case TWO_NODES_FAIL -> failures.failTwoNodes();
            case CLIENT_HANGS -> failures.hangClient();
            case POD_IS_COPIED -> standings.copy();
            case NEW_POD_IS_NEVER_READY -> standings.addUnready();
            case NO_POD_IS_READY -> standings.makeAllUnready(pod);
            case POD_RESTARTS_BESIDE_OTHER_NUMBER -> standings.restartBesideOtherNumber(pod);
            case PROBE_WAITS_FOR_WORK -> standings.rollOutWithProbe();
            case SHARD_IS_PAUSED -> pause(pods.any(group.blocks()));
        }
    }

    private boolean isPossible(Episode episode) {
        int size = group.staying().size();
        return switch (episode) {
            case POD_JOINS -> size < PODS_MAX;
            case POD_LEAVES, POD_DIES -> size > 2;
            case BLOCK_IS_STUCK -> size < PODS_MAX && maxShards == 0 && shardCount > size;
            case ALL_BLOCKS_FAIL, CLIENT_HANGS, NEW_POD_IS_NEVER_READY, PROBE_WAITS_FOR_WORK ->
                    size < PODS_MAX && maxShards == 0 && shardCount > size;
            case MOST_PODS_ARE_BROKEN, SHARD_ENDS_PROCESSES, TWO_NODES_FAIL, NO_POD_IS_READY ->
                    maxShards == 0;
            default -> true;
        };
    }

    // ---- pods come and go ---------------------------------------------------------------------------------

    int shardCount() {
        return shardCount;
    }

    GroupPod start() {
        return group.start(shardCount, maxShards);
    }

    private void found() {
        shardCount = 2 + pods.random().below(pods.random().chance(0.95) ? 12 : 30);
        // With this limit, three or four pods are just enough.
        maxShards = pods.random().chance(0.7) ? 0 : Math.ceilDiv(shardCount, 3 + pods.random().below(2));
        moves.beginEpisode(List.of());
        for (long left = pods.random().between(2, 4); left > 0; left--) {
            after(pods.random().below(500), this::start);
        }
        after(500, () -> finish(() -> moves.checkSingleMoves(AT_ONCE_MILLIS)));
    }

    private void stayQuiet() {
        long changedMillis = group.oracle().changedMillis();
        after(pods.random().between(10_000, 30_000), () -> {
            require(group.oracle().changedMillis() == changedMillis, "group-quiet", "a group at rest writes");
            next();
        });
    }

    private void join() {
        GroupPod added = start();
        finish(() -> {
            moves.checkSingleMoves(AT_ONCE_MILLIS);
            List<Block> started = moves.started();
            require(started.stream().allMatch(block -> block.pod() == added)
                    && (maxShards != 0 || started.size() == shardCount / group.staying().size()),
                    "group-moves", "the new " + added + " has caused the moves " + started);
        });
    }

    private void leave(GroupPod pod) {
        group.stop(pod);
        finish(() -> {
            checkInheritance(pod);
            if (canRunAllShards()) {
                moves.checkSuccessors();
            }
        });
    }

    /** If not, a pod takes any free shard, instead of waiting for one that is still held. */
    private boolean canRunAllShards() {
        return maxShards == 0 || maxShards * group.staying().size() >= shardCount;
    }

    private void die(GroupPod pod) {
        group.kill(pod);
        finish(() -> checkInheritance(pod));
    }

    private void checkInheritance(GroupPod gone) {
        moves.checkUndisturbed(block -> block.pod() == gone);
        moves.checkSingleMoves(AT_ONCE_MILLIS);
    }

    private void crash(int times) {
        if (times == 0) {
            finish(() -> moves.checkUndisturbed(block -> false));
            return;
        }
        GroupPod pod = start();
        after(pods.random().between(500, 9_000), () -> {
            group.kill(pod);
            crash(times - 1);
        });
    }

    /** The shards that the plan gives to a pod that cannot see it go to others. */
    private void leaveBeside(GroupPod blind, GroupPod leaving) {
        blind.isBlind = true;
        blind.silentMillis = pods.random().below(2) * 15_000L;
        group.stop(leaving);
        after(2 * OVERDUE_MILLIS, () -> {
            require(moves.longestFreeMillis() <= OVERDUE_MILLIS + AT_ONCE_MILLIS, "group-late",
                    "a shard had no owner for " + moves.longestFreeMillis() + " ms");
            require(maxShards != 0 || group.blocks().size() == shardCount, "group-late",
                    "only these run: " + group.blocks());
            blind.isBlind = false;
            // Its last watch may still be silent.
            after(blind.silentMillis, () -> finish(() -> {}));
            blind.silentMillis = 0;
        });
    }

    private void failOverInFullState(GroupPod pod) {
        isFilling = true;
        after(20_000, () -> {
            start();
            after(3_000, () -> {
                group.stop(pod);
                finish(() -> {
                    checkInheritance(pod);
                    isFilling = false;
                });
            });
        });
    }

    // ---- blocks misbehave ---------------------------------------------------------------------------------

    /** The first block that is signalled for a new pod ignores that. */
    private void stick() {
        List<Block> stuck = new ArrayList<>();
        group.stopping = block -> {
            stuck.add(block);
            group.stopping = group::stopSoon;
            block.endAfter(25_000, GroupPods.RETURNED);
        };
        GroupPod added = start();
        after(30_000, () -> {
            require(stuck.size() == 1 && stuck.getFirst().relies()
                    && stuck.getFirst().replica.wasWarned(new Warning.Stuck(stuck.getFirst().shard)),
                    "group-stuck", "one block must run on, and be reported as stuck: " + stuck);
            require(added.blocks().size() >= shardCount / group.staying().size() - 1, "group-stuck",
                    "beside the stuck " + stuck + ", only these have moved: " + added.blocks());
            finish(() -> moves.checkSingleMoves(AT_ONCE_MILLIS));
        });
    }

    /** The work of one shard ends wherever it starts. */
    private void keepEnding(BlockEnd end) {
        Block first = pods.any(group.blocks());
        group.work = block -> {
            if (block.shard == first.shard) {
                block.endAfter(pods.random().below(500), end);
            }
        };
        first.endAfter(0, end);
        after(pods.random().between(15_000, 40_000), () -> {
            moves.checkUndisturbed(block -> block == first);
            cure();
        });
    }

    /** All work fails at a new pod, which may replace another one. It must not try more than its share. */
    private void rollOutBrokenVersion(GroupPod old) {
        group.newVersion();
        GroupPod broken = start();
        group.work = block -> {
            if (block.pod() == broken) {
                block.endAfter(pods.random().below(500), GroupPods.FAILED);
            }
        };
        if (group.staying().size() > 3 && pods.random().chance(0.5)) {
            after(3_000, () -> group.stop(old));
        }
        after(50_000, () -> {
            List<Integer> tried = moves.started().stream().filter(block -> block.pod() == broken)
                    .map(block -> block.shard).distinct().toList();
            require(tried.size() <= Math.ceilDiv(shardCount, group.staying().size()), "group-broken",
                    "the broken " + broken + " has tried the shards " + tried);
            moves.checkUndisturbed(
                    block -> tried.contains(block.shard) || !group.staying().contains(block.pod()));
            // It tries a single shard again from time to time.
            require(maxShards != 0 || broken.blocks().size() <= 1 && group.blocks().size() >= shardCount - 1,
                    "group-broken", "beside the broken " + broken + ", these run: " + group.blocks());
            group.stop(broken);
            cure();
        });
    }

    /** A paused shard runs nowhere. After the resume, it starts at once where it has run. */
    private void pause(Block paused) {
        group.control(Action.PAUSE, paused.shard);
        after(pods.random().between(5_000, 40_000), () -> {
            require(!paused.relies()
                    && moves.started().stream().noneMatch(block -> block.shard == paused.shard),
                    "group-paused", "after the pause of " + paused + ", these run: " + group.blocks());
            group.control(Action.RESUME, paused.shard);
            after(AT_ONCE_MILLIS, () -> {
                require(moves.started().size() == 1 && moves.started().getFirst().pod() == paused.pod(),
                        "group-paused", "after the resume of " + paused + ", these run: " + group.blocks());
                finish(() -> moves.checkUndisturbed(block -> block == paused));
            });
        });
    }

    void cure() {
        group.work = block -> {};
        after(1_000, () -> {
            moves.beginEpisode(List.of());
            atRest(RECOVERY_MILLIS, this::next);
        });
    }

    // ---- rollouts and outages -----------------------------------------------------------------------------

    /** Replaces some pods, lets the group rest, and then completes the rollout or undoes it. */
    private void changeNumber() {
        int oldCount = shardCount;
        group.newVersion();
        shardCount = oldCount > 4 && pods.random().chance(0.5) ? oldCount / 2 : oldCount + 1;
        rollOut(1 + pods.random().below(group.staying().size()), () -> atRest(REST_MILLIS, () -> {
            shardCount = pods.random().chance(0.5) ? oldCount : shardCount;
            rollOut(PODS_MAX, () -> finish(() -> {}));
        }));
    }

    private void rollOut(int podsMax, Runnable then) {
        List<GroupPod> old = group.staying().stream().filter(pod -> pod.shardCount() != shardCount).toList();
        if (podsMax == 0 || old.isEmpty()) {
            then.run();
            return;
        }
        start();
        after(3_000, () -> {
            group.stop(pods.any(old));
            after(2_000, () -> rollOut(podsMax - 1, then));
        });
    }

    private void pauseMembers() {
        long millis = pods.random().between(11_000, 30_000);
        for (int machine = 0; machine < pods.outside().facts().machines(); machine++) {
            pods.outside().pause(machine, millis * 1_000_000);
        }
        after(millis, this::awaitReturn);
    }

    /** A pod that had no shard cannot know of the outage, and takes free shards without waiting. */
    private void awaitReturn() {
        after(5_000, () -> finish(() -> {
            LongSummaryStatistics joins = group.staying().stream()
                    .mapToLong(pod -> moves.joinedMillis(Objects.requireNonNull(pod.current()).claimant()))
                    .summaryStatistics();
            if (joins.getMax() - joins.getMin() < 2_500 && moves.hadShards(group.staying())
                    && canRunAllShards()) {
                pods.count(RETURNED_TOGETHER);
                moves.checkSameOwners();
            }
        }));
    }

    // ---- steps --------------------------------------------------------------------------------------------

    /** Waits for the group to rest, runs the last checks of the episode, and begins the next one. */
    void finish(Runnable checks) {
        atRest(REST_MILLIS, () -> {
            checks.run();
            next();
        });
    }

    void atRest(long limitMillis, Runnable then) {
        after(1_000, () -> {
            String unrest = group.unrest();
            if (unrest == null) {
                then.run();
            } else {
                require(limitMillis > 0, "group-rest", unrest);
                atRest(limitMillis - 1_000, then);
            }
        });
    }

    /** The second phase ends the episode, because it brings faults of its own. */
    void after(long millis, Runnable step) {
        pods.after(millis, () -> {
            if (!pods.outside().isHealed()) {
                step.run();
            }
        });
    }

    static void require(boolean holds, String rule, String otherwise) {
        if (!holds) {
            throw new Violation(rule, otherwise);
        }
    }
}
