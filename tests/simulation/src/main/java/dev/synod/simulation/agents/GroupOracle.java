package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.claim.Standing;
import dev.synod.group.Assignment;
import dev.synod.group.GroupReader;
import dev.synod.group.GroupStatus;
import dev.synod.group.StoredGroup;
import dev.synod.simulation.check.Violation;
import dev.synod.state.Cause;
import dev.synod.state.Claimant;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.StateEvent;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What must hold for a group under all faults. It knows only the blocks and the chosen log.
 *
 * <ol>
 *   <li>No two blocks of a shard, and no blocks of different numbers, rely on their grants at the same time.
 *   The tokens of a shard grow. A replica with a broken lock is excluded: nobody waits for it.
 *   <li>No replica runs more blocks than its limit, and none starts in a copy of a pod.
 *   <li>No replica releases a lock while its block runs, even if that ignores its signal.
 *   <li>A replica that has left has no record and no lock, although its session continues.
 *   <li>A pause ends only with a resume, with another number, or when the plan is deleted.
 * </ol>
 */
final class GroupOracle {
    private static final KeyRange NAMES = KeyRange.prefix(GroupNames.stored(GroupClient.GROUP, ""));

    private final Pods pods;
    private final PromiseOracle promises;
    private final List<Block> blocks = new ArrayList<>();
    private final TreeMap<String, Block> newestByLock = new TreeMap<>();
    private final TreeSet<Long> brokenTokens = new TreeSet<>();
    /** The keys of the replicas of which any lock was broken. */
    private final TreeSet<String> brokenReplicas = new TreeSet<>();
    private final List<GroupClient> left = new ArrayList<>();
    /** The plans that a person has sent to resume shards. */
    private final List<Bytes> resuming = new ArrayList<>();
    /** Null while the group has no plan. */
    private @Nullable Assignment assignment;
    private long changedMillis;

    GroupOracle(Pods pods, PromiseOracle promises) {
        this.pods = pods;
        this.promises = promises;
    }

    /** When a key or lock of the group last changed. */
    long changedMillis() {
        return changedMillis;
    }

    /** The group after the chosen log. */
    StoredGroup stored() {
        return GroupReader.read(promises.state(), GroupClient.GROUP);
    }

    boolean hasPause() {
        return assignment != null && !assignment.paused().isEmpty();
    }

    /** A person resumes shards by storing this plan. */
    void resumes(Bytes plan) {
        resuming.add(plan);
    }

    List<String> locks() {
        return promises.state().locks(NAMES, Integer.MAX_VALUE);
    }

    List<String> keys() {
        return promises.state().firstValues(NAMES, Integer.MAX_VALUE, 0).stream().map(KeyValue::key).toList();
    }

    void happened(StateEvent event) {
        if (event instanceof StateEvent.OfLock lock && NAMES.contains(lock.name())
                || event instanceof StateEvent.OfValue value && NAMES.contains(value.key())) {
            changedMillis = pods.nowMillis();
        }
        if (event instanceof StateEvent.ValuePut put && put.key().equals(GroupClient.PLAN_KEY)) {
            checkPauses(put.value().value());
        } else if (event instanceof StateEvent.ValueDeleted gone && gone.key().equals(GroupClient.PLAN_KEY)) {
            assignment = null;
        }
        if (!(event instanceof StateEvent.LockLeft ended)) {
            return;
        }
        Block block = newestByLock.get(ended.name());
        if (ended.cause() == Cause.BROKEN) {
            brokenTokens.add(ended.token());
            brokenReplicas.add(GroupClient.keyOf(ended.claimant()));
        } else if (block != null && block.token == ended.token() && block.relies()) {
            throw new Violation("group-release", block + " runs, but its lock has ended: " + ended.cause());
        }
    }

    private void checkPauses(Bytes plan) {
        GroupStatus status = stored().status();
        pods.outside().note(0, () -> "group: the plan is " + describe(status));
        Assignment next = status.view().assignment();
        if (assignment != null && assignment.shardCount() == next.shardCount() && !resuming.contains(plan)) {
            var resumed = (BitSet) assignment.paused().clone();
            resumed.andNot(next.paused());
            if (!resumed.isEmpty()) {
                throw new Violation("group-paused", "nobody has resumed the shards " + resumed);
            }
        }
        assignment = next;
    }

    private static List<String> describe(GroupStatus status) {
        return IntStream.range(0, status.shardCount()).mapToObj(shard -> {
            GroupStatus.OfShard row = status.of(shard);
            return shard + " " + row.state() + " " + row.target() + (row.isTrial() ? " on trial" : "")
                    + (row.failures() > 0 ? " failures=" + row.failures() : "")
                    + (row.crashes() > 0 ? " crashes=" + row.crashes() : "");
        }).toList();
    }

    void started(Block block) {
        blocks.removeIf(other -> !other.replica.runs(other));
        for (Block other : blocks) {
            if (other.relies() && other.lock().equals(block.lock()) && !isOlderBroken(block, other)) {
                throw new Violation("group-owner", block + " starts beside " + other);
            }
            if (other.relies() && other.shardCount() != block.shardCount() && !hadBrokenLock(block)
                    && !hadBrokenLock(other)) {
                throw new Violation("group-number", block + " starts beside " + other);
            }
        }
        if (block.pod().standing.current() == Standing.COPY) {
            throw new Violation("group-copy", block + " starts in a copy");
        }
        blocks.add(block);
        Block newest = newestByLock.get(block.lock());
        if (newest == null || newest.token < block.token) {
            newestByLock.put(block.lock(), block);
        } else if (!brokenTokens.contains(block.token)) {
            throw new Violation("group-token", block + " starts after " + newest);
        }
        if (block.replica.blocks().size() > block.pod().capacity()) {
            throw new Violation("group-limit", "too many blocks run: " + block.replica.blocks());
        }
    }

    private boolean isOlderBroken(Block one, Block other) {
        return brokenTokens.contains(Math.min(one.token, other.token));
    }

    private boolean hadBrokenLock(Block block) {
        return brokenReplicas.contains(GroupClient.keyOf(block.replica.claimant()));
    }

    /** The replica has reported that nothing of it remains. */
    void left(GroupClient replica) {
        left.add(replica);
    }

    void checkLeftReplicas() {
        left.removeIf(replica -> promises.state().session(replica.claimant().session()) == null);
        for (GroupClient replica : left) {
            // The chosen log can be behind a member that has crashed after its answer.
            if (promises.state().revision() >= replica.writtenRevision() && remains(replica.claimant())) {
                throw new Violation("group-ghost", replica + " has left, but has a record or a lock");
            }
        }
    }

    private boolean remains(Claimant replica) {
        return keys().contains(GroupClient.keyOf(replica))
                || locks().stream().anyMatch(lock -> promises.state().claimsLock(lock, replica));
    }

    /** What the state has of the group; null if it has nothing. */
    @Nullable
    String remains() {
        return keys().isEmpty() && locks().isEmpty()
                ? null
                : "all pods were stopped, and the state has the keys " + keys() + " and the locks " + locks();
    }
}
