package dev.synod.simulation.agents;

import dev.synod.group.BlockEnd;
import dev.synod.group.GroupControl;
import dev.synod.group.GroupControl.Action;
import dev.synod.group.GroupOwner.Signal;
import dev.synod.group.GroupOwner.Warning;
import dev.synod.group.GroupStatus;
import dev.synod.group.Planner;
import dev.synod.group.Replica;
import dev.synod.group.ReplicaState;
import dev.synod.group.ReplicaTimes;
import dev.synod.group.ShardState;
import dev.synod.group.StoredGroup;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.coordination.CoordinationMember;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The pods of the group, and what their blocks do. In the second phase all blocks work. The group must then
 * come to rest, and leave nothing behind when all pods have left it. If they die, the plan outlasts them by
 * 15 minutes.
 */
final class GroupPods {
    static final String OUTLASTS = "plan ends 15 minutes after its replicas";
    static final BlockEnd RETURNED = new BlockEnd.Returned();
    static final BlockEnd FAILED = new BlockEnd.Failed("a test");

    /** Backoffs last for minutes. */
    private static final long FINISH_NANOS = 480_000_000_000L;
    private static final long OUTLAST_MILLIS = 900_000;
    private static final long QUIET_MILLIS = 6_000;
    private static final long CHECK_MILLIS = 500;

    private final Pods pods;
    private final PromiseOracle promises;
    private final GroupOracle oracle;
    private final MoveOracle moves;
    private final Pod administrator;
    /** The pods that were neither stopped nor killed. */
    private final List<GroupPod> staying = new ArrayList<>();
    /** The shards whose work has failed in any episode. */
    private final BitSet failedShards = new BitSet();
    private int lastNumber;
    private int version;
    private boolean hasRested;
    private boolean mayOutlast;
    /** When all pods were killed in the second phase; null if they were not. */
    private @Nullable Long killedMillis;
    private @Nullable String unfinished = "the group was not checked yet";
    /** The times of the pods that start next. */
    ReplicaTimes times = ReplicaTimes.DEFAULT;
    /** Plans the end of a block that has started. */
    Consumer<Block> work = block -> {};
    /** Plans the end of a block that was signalled. */
    Consumer<Block> stopping = this::stopSoon;

    GroupPods(Pods pods, PromiseOracle promises) {
        this.pods = pods;
        this.promises = promises;
        this.oracle = new GroupOracle(pods, promises);
        this.moves = new MoveOracle(pods, promises, staying);
        this.administrator = pods.newPod("administrator");
        promises.onEvent(event -> {
            oracle.happened(event);
            moves.happened(event);
        });
        pods.after(CHECK_MILLIS, this::check);
    }

    GroupOracle oracle() {
        return oracle;
    }

    MoveOracle moves() {
        return moves;
    }

    Pod administrator() {
        return administrator;
    }

    List<GroupPod> staying() {
        return List.copyOf(staying);
    }

    List<Block> blocks() {
        return staying.stream().flatMap(pod -> pod.blocks().stream()).toList();
    }

    /** The greatest number of locks of shards that one replica holds, also while their work pauses. */
    int largestShare() {
        return oracle.stored().replicas().stream().mapToInt(replica -> replica.held().cardinality()).max()
                .orElse(0);
    }

    /** The pods that start from now on have another version. */
    void newVersion() {
        version++;
    }

    GroupPod start(int shardCount, int maxShards) {
        // The name decides ties in the plan, and a new pod can have any name.
        return start("pod-" + (char) ('a' + pods.random().below(26)) + ++lastNumber, shardCount, maxShards);
    }

    GroupPod start(String name, int shardCount, int maxShards) {
        var pod = new GroupPod(pods, this, promises, name, shardCount, maxShards, times);
        pod.standing.observeVersion("v" + version);
        note(pod + " starts with version " + version + " and " + shardCount + " shards, at most "
                + maxShards);
        staying.add(pod);
        return pod;
    }

    void stop(GroupPod pod) {
        if (staying.remove(pod)) {
            note(pod + " stops");
            pod.stop();
        }
    }

    void kill(GroupPod pod) {
        note(pod + " is killed");
        staying.remove(pod);
        pod.kill();
    }

    /** Deletes the record of a replica, or the plan. Anybody with the right to write can do that. */
    void deleteAnyKey() {
        List<String> keys = oracle.keys();
        if (!keys.isEmpty()) {
            var delete = new Operation.Delete(KeyRange.of(pods.any(keys)));
            pods.send(administrator, Command.Commit.of(Request.NONE, delete));
        }
    }

    /**
     * Makes one attempt to act on a shard, or with null on all. It fails if the plan changes meanwhile.
     * Returns whether there was anything to change.
     */
    boolean control(Action action, @Nullable Integer shard) {
        GroupControl.Result result = GroupControl.apply(oracle.stored(), action, shard);
        Command.Commit write = result instanceof GroupControl.Result.Change change ? change.write() : null;
        if (write == null) {
            return false;
        }
        if (action == Action.RESUME && write.success().getFirst() instanceof Operation.Put put) {
            oracle.resumes(put.value());
        }
        note("somebody asks for " + action + " of " + (shard == null ? "all shards" : shard));
        pods.send(administrator, write);
        return true;
    }

    private void note(String text) {
        pods.outside().note(0, () -> "group: " + text);
    }

    // ---- blocks -------------------------------------------------------------------------------------------

    /** How long a client takes to ask for its next shard. */
    long askMillis() {
        boolean isSlow =
                pods.theme() == Theme.GROUPS && !pods.outside().isHealed() && pods.random().chance(0.01);
        return pods.random().below(isSlow ? 15_000 : 3);
    }

    void stopSoon(Block block) {
        block.endAfter(pods.random().below(pods.random().chance(0.8) ? 100 : 2_000), RETURNED);
    }

    void started(Block block) {
        oracle.started(block);
        moves.started(block);
        if (!pods.outside().isHealed()) {
            work.accept(block);
        }
    }

    void signalled(Block block, Signal signal) {
        pods.count(effect(signal));
        moves.signalled(block, signal);
        if (pods.outside().isHealed()) {
            stopSoon(block);
        } else {
            stopping.accept(block);
        }
    }

    static String effect(Signal signal) {
        return "block is signalled: " + signal;
    }

    void ended(Block block, BlockEnd end) {
        moves.ended(block, end);
        if (end instanceof BlockEnd.Failed) {
            failedShards.set(block.shard);
        }
    }

    BitSet failedShards() {
        return (BitSet) failedShards.clone();
    }

    // ---- rest ---------------------------------------------------------------------------------------------

    /** Why the group is not at rest; null if it is even, has no timer running, and has stopped writing. */
    @Nullable
    String unrest() {
        if (pods.nowMillis() - oracle.changedMillis() < QUIET_MILLIS) {
            return "the group still writes";
        }
        StoredGroup stored = oracle.stored();
        if (stored.replicas().size() != staying.size()) {
            return "the pods " + staying + " are shown as " + stored.replicas();
        }
        GroupStatus status = stored.status();
        for (Replica replica : stored.replicas()) {
            if (replica.state() != ReplicaState.SETTLED || !replica.record().stuck().isEmpty()
                    || !replica.awaited().isEmpty()) {
                return "a replica is shown as " + replica;
            }
        }
        // A failure is remembered for as long as nobody has the capacity to try its shard again.
        for (Block block : blocks()) {
            if (block.shardCount() != status.shardCount()) {
                return block + " runs, but the plan has " + status.shardCount() + " shards";
            }
            GroupStatus.OfShard row = status.of(block.shard);
            if (row.state() != ShardState.RUNNING || row.hasDetails() || row.crashes() > 0) {
                return block + " is shown as " + row;
            }
        }
        String imbalance = imbalance();
        return imbalance == null && hasPodWithShards() && isWritePending()
                ? "the plan will change by itself"
                : imbalance;
    }

    private boolean hasPodWithShards() {
        return staying.stream().anyMatch(pod -> pod.shardCount() != 0);
    }

    /** The status does not show all deadlines of a plan. */
    private boolean isWritePending() {
        return Planner.plan(promises.state(), GroupClient.GROUP, CoordinationMember.distantMillis())
                .write() != null;
    }

    /** How the blocks differ from an even division of the number that most pods ask for; null if not. */
    private @Nullable String imbalance() {
        List<Block> blocks = blocks();
        if (blocks.isEmpty()) {
            return moves.isMostWanted(0) ? null : "no block runs";
        }
        int inForce = blocks.getFirst().shardCount();
        if (!moves.isMostWanted(inForce)) {
            return blocks.getFirst() + " runs, but more pods ask for another number";
        }
        int largest = staying.stream().mapToInt(pod -> pod.blocks().size()).max().orElseThrow();
        for (GroupPod pod : staying) {
            GroupClient replica = pod.current();
            int share = pod.blocks().size();
            if (pod.shardCount() == inForce) {
                if (share < pod.capacity() && (share < largest - 1 || blocks.size() < inForce)) {
                    return pod + " has too few of the blocks " + blocks;
                }
            } else if (pod.shardCount() != 0
                    && (replica == null || !replica.wasWarned(new Warning.OtherCount(inForce)))) {
                return pod + " was not told that " + inForce + " shards are in force";
            }
        }
        return null;
    }

    private void check() {
        pods.after(CHECK_MILLIS, this::check);
        oracle.checkLeftReplicas();
        if (!pods.outside().isHealed()) {
            return;
        }
        for (GroupPod pod : staying) {
            pod.isBlind = false;
            pod.standing.observe(false, true);
            if (pod.hangs) {
                pod.hang(false);
            }
        }
        if (oracle.hasPause()) {
            control(Action.RESUME, null);
            unfinished = "a shard is paused";
        } else if (hasRested) {
            checkRemains();
        } else {
            unfinished = unrest();
            if (unfinished == null) {
                endPods();
            }
        }
    }

    private void endPods() {
        hasRested = true;
        unfinished = "the pods have not left yet";
        GroupStatus status = oracle.stored().status();
        // The last pod may have died in the first phase, or may leave a crashing shard behind.
        mayOutlast = !hasPodWithShards() || IntStream.range(0, status.shardCount())
                .anyMatch(shard -> status.state(shard) == ShardState.CRASHING);
        if (!mayOutlast && pods.theme() == Theme.BALANCE && pods.random().chance(0.1)) {
            mayOutlast = true;
            killedMillis = pods.nowMillis();
            staying().forEach(this::kill);
        }
        staying().forEach(this::stop);
    }

    private void checkRemains() {
        unfinished = oracle.remains();
        if (unfinished == null && killedMillis != null) {
            long millis = pods.nowMillis() - killedMillis;
            if (Math.abs(millis - OUTLAST_MILLIS) > 60_000) {
                throw new Violation("group-abandoned", "the plan has ended " + millis + " ms after its pods");
            }
            pods.count(OUTLASTS);
            killedMillis = null;
        }
    }

    /** How long the second phase may take. */
    long finishNanos() {
        return FINISH_NANOS + (mayOutlast ? OUTLAST_MILLIS * 1_000_000 : 0);
    }

    /** What is missing in the second phase; null if nothing is. */
    @Nullable
    String unfinished() {
        return unfinished;
    }
}
