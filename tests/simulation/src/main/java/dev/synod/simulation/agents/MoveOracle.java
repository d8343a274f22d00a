package dev.synod.simulation.agents;

import dev.synod.claim.Standing;
import dev.synod.group.BlockEnd;
import dev.synod.group.GroupOwner.Signal;
import dev.synod.group.GroupReader;
import dev.synod.group.GroupStatus;
import dev.synod.group.ShardState;
import dev.synod.simulation.check.Violation;
import dev.synod.state.Claimant;
import dev.synod.state.GroupNames;
import dev.synod.state.StateEvent;
import dev.synod.state.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Which shards may move, and when, in the first phase of {@link Theme#BALANCE}. It knows only the blocks and
 * the chosen log, and has its own copy of the times that users are promised. Beside the checks that each
 * episode asks for, these always apply:
 *
 * <ol>
 *   <li>A block is signalled for the balance only if a replica waits that has been in the group for 10 s, or
 *   is on trial.
 *   <li>A block is signalled for another number only if more ready pods ask for that one.
 *   <li>In the first 3 s of a group, replicas start only their previous shards.
 *   <li>Work that has ended by itself pauses for a second, and twice as long after each further end in a row
 *   at the same pod.
 * </ol>
 */
final class MoveOracle {
    /** Enough for a few writes and messages in a cluster without faults. */
    static final long AT_ONCE_MILLIS = 1_500;

    private static final long START_MILLIS = 3_000;
    private static final long SETTLE_MILLIS = 10_000;
    private static final long PAUSE_MILLIS = 1_000;

    /** A block has started this long after its lock was last given up. */
    private record Start(Block block, long freeMillis) {}

    /** A block has ended without a signal. */
    private record End(Block block, boolean hasFailed, long atMillis) {}

    private final Pods pods;
    private final PromiseOracle promises;
    private final List<GroupPod> staying;
    private final TreeMap<String, Long> joinedMillisByKey = new TreeMap<>();
    private final TreeMap<String, Long> freedMillisByLock = new TreeMap<>();
    private final TreeMap<String, Long> queueLeftMillisByLock = new TreeMap<>();
    private long foundedMillis;

    // Since the beginning of the episode.

    private List<Block> before = List.of();
    private final List<Start> starts = new ArrayList<>();
    private final List<End> ends = new ArrayList<>();
    private final List<Block> signalledWithoutSuccessor = new ArrayList<>();

    MoveOracle(Pods pods, PromiseOracle promises, List<GroupPod> staying) {
        this.pods = pods;
        this.promises = promises;
        this.staying = staying;
    }

    private boolean isOn() {
        return pods.theme() == Theme.BALANCE && !pods.outside().isHealed();
    }

    /** Whether no other number of shards has more ready pods. Those without shards have no vote. */
    boolean isMostWanted(int shardCount) {
        return staying.stream().allMatch(pod -> votesFor(pod.shardCount()) <= votesFor(shardCount));
    }

    int votesFor(int shardCount) {
        return shardCount == 0
                ? 0
                : (int) staying.stream().filter(pod -> pod.shardCount() == shardCount
                        && pod.standing.current() == Standing.READY).count();
    }

    /** When the log got the record of a replica that is in the group. */
    long joinedMillis(Claimant replica) {
        return joinedMillisByKey.getOrDefault(GroupClient.keyOf(replica), pods.nowMillis());
    }

    // ---- what happens -------------------------------------------------------------------------------------

    void beginEpisode(List<Block> running) {
        before = running;
        starts.clear();
        ends.clear();
        signalledWithoutSuccessor.clear();
        freedMillisByLock.clear();
    }

    void happened(StateEvent event) {
        if (event instanceof StateEvent.ValuePut put && GroupNames.isOfGroup(put.key())
                && !put.key().equals(GroupClient.PLAN_KEY)) {
            foundedMillis = joinedMillisByKey.isEmpty() ? pods.nowMillis() : foundedMillis;
            joinedMillisByKey.putIfAbsent(put.key(), pods.nowMillis());
        } else if (event instanceof StateEvent.ValueDeleted deleted) {
            joinedMillisByKey.remove(deleted.key());
        } else if (event instanceof StateEvent.LockLeft left) {
            (left.token() == 0 ? queueLeftMillisByLock : freedMillisByLock).put(left.name(),
                    pods.nowMillis());
        }
    }

    void started(Block block) {
        if (!isOn()) {
            return;
        }
        long nowMillis = pods.nowMillis();
        boolean isPrevious = block.replica.settings().previous().get(block.shard);
        if (nowMillis - foundedMillis < START_MILLIS && !isPrevious) {
            throw new Violation("group-start",
                    block + " starts " + (nowMillis - foundedMillis) + " ms after the first replica joined");
        }
        List<End> earlier = ends.stream().filter(end -> end.block.lock().equals(block.lock())).toList();
        if (!earlier.isEmpty() && staying.contains(earlier.getLast().block.pod())) {
            checkRestart(block, earlier);
        }
        starts.add(new Start(block, nowMillis - freedMillisByLock.getOrDefault(block.lock(), nowMillis)));
    }

    private void checkRestart(Block block, List<End> earlier) {
        End last = earlier.getLast();
        if (block.pod() != last.block.pod()
                || starts.stream().anyMatch(start -> start.block.shard == block.shard
                        && start.block.pod() != block.pod())) {
            return; // a move ends a pause
        }
        long pauseMillis = pods.nowMillis() - last.atMillis;
        long endsThere = earlier.stream().filter(end -> end.block.pod() == block.pod()).count();
        // A pod that tries to lend a shard after the third end makes one short pause.
        long leastMillis =
                PAUSE_MILLIS << (last.hasFailed && endsThere >= 3 ? 0 : Math.min(endsThere - 1, 5));
        if (pauseMillis < leastMillis) {
            throw new Violation("group-pause",
                    block + " starts " + pauseMillis + " ms after the last of these ends: " + earlier);
        }
    }

    void signalled(Block block, Signal signal) {
        if (!isOn()) {
            return;
        }
        List<Waiter> queue = promises.state().lock(block.lock()).queue();
        if (queue.isEmpty()) {
            signalledWithoutSuccessor.add(block);
        }
        // A waiter can leave just after the holder has seen it: if it hangs, or this shard has failed.
        Long leftMillis = queueLeftMillisByLock.get(block.lock());
        boolean mayHaveLeft = leftMillis != null && pods.nowMillis() - leftMillis <= AT_ONCE_MILLIS
                && staying.stream().anyMatch(pod -> pod.hangs)
                || ends.stream().anyMatch(end -> end.hasFailed && end.block.shard == block.shard);
        if (signal == Signal.BALANCE && queue.isEmpty() && !mayHaveLeft && !isInCrashBackoff(block)) {
            throw new Violation("group-gap", block + " is signalled for the balance, but nobody waits");
        }
        boolean isAnyOnTrial =
                staying.stream().anyMatch(pod -> pod.standing.forLastingWork() == Standing.ON_TRIAL);
        if (signal == Signal.BALANCE && !isAnyOnTrial && !queue.isEmpty()
                && pods.nowMillis() - joinedMillis(queue.getFirst().claimant()) < SETTLE_MILLIS) {
            throw new Violation("group-settle", block + " is signalled for the new " + queue.getFirst());
        }
        if (signal == Signal.OTHER_COUNT && isMostWanted(block.shardCount())) {
            throw new Violation("group-vote", block + " is signalled, but no other number has more pods");
        }
    }

    /** A waiter gets the lock of a dead owner before the plan can start a backoff, which then stops it. */
    private boolean isInCrashBackoff(Block block) {
        GroupStatus status = GroupReader.read(promises.state(), GroupClient.GROUP).status();
        return status.shardCount() == block.shardCount() && status.state(block.shard) == ShardState.CRASHING
                && status.of(block.shard).dueMillis() != 0;
    }

    void ended(Block block, BlockEnd end) {
        if (isOn() && !block.isSignalled && !(end instanceof BlockEnd.Abandoned)) {
            ends.add(new End(block, end instanceof BlockEnd.Failed, pods.nowMillis()));
        }
    }

    // ---- checks of an episode -----------------------------------------------------------------------------

    /** The blocks that have started in this episode. */
    List<Block> started() {
        return starts.stream().map(Start::block).toList();
    }

    /** The longest time from the release of a lock to the start of its next block. */
    long longestFreeMillis() {
        return starts.stream().mapToLong(Start::freeMillis).max().orElse(0);
    }

    /** Whether each of these pods ran a block at the beginning. */
    boolean hadShards(List<GroupPod> all) {
        return before.stream().map(Block::pod).toList().containsAll(all);
    }

    /** All blocks of the beginning still run without a signal, except for these. */
    void checkUndisturbed(Predicate<Block> mayEnd) {
        for (Block block : before) {
            if (!mayEnd.test(block) && (block.isSignalled || !block.relies())) {
                throw new Violation("group-moves", block + " was disturbed without need");
            }
        }
    }

    /** No shard has started twice, or later than this after its lock was given up. */
    void checkSingleMoves(long freeMillisMax) {
        var byLock = new TreeMap<String, Block>();
        for (Start start : starts) {
            Block first = byLock.put(start.block.lock(), start.block);
            if (first != null) {
                throw new Violation("group-moves", first + " has moved again, to " + start.block);
            }
            if (start.freeMillis > freeMillisMax) {
                throw new Violation("group-late",
                        start.block + " had no owner for " + start.freeMillis + " ms");
            }
        }
    }

    /** The next owner of each shard that has moved was in the queue before the signal. */
    void checkSuccessors() {
        for (Block block : signalledWithoutSuccessor) {
            if (started().stream().anyMatch(next -> next.lock().equals(block.lock()))) {
                throw new Violation("group-gap", block + " was signalled before its successor waited");
            }
        }
    }

    /** Each shard that had an owner at the beginning has run only there. */
    void checkSameOwners() {
        for (Block block : started()) {
            if (before.stream().anyMatch(old -> old.shard == block.shard && old.pod() != block.pod())) {
                throw new Violation("group-previous", block + " has started; the owners were " + before);
            }
        }
    }
}
