package dev.synod.simulation.agents;

import dev.synod.group.BlockEnd;
import dev.synod.group.GroupOwner.Signal;
import dev.synod.group.GroupOwner.Warning;
import dev.synod.group.GroupReader;
import dev.synod.group.Replica;
import dev.synod.group.ReplicaDetails;
import dev.synod.group.ReplicaState;
import dev.synod.group.ReplicaTimes;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pods of the group, and what their blocks do. In the second phase all blocks work. The group must then
 * come to rest, and leave nothing behind when all pods have left it.
 */
final class GroupPods {
    /** Replicas remember failures and deaths for minutes. */
    static final long FINISH_NANOS = 480_000_000_000L;
    static final BlockEnd RETURNED = new BlockEnd.Returned();
    static final BlockEnd FAILED = new BlockEnd.Failed("a test");

    private static final long QUIET_MILLIS = 6_000;
    private static final long CHECK_MILLIS = 500;

    private final Pods pods;
    private final PromiseOracle promises;
    private final GroupOracle oracle;
    private final MoveOracle moves;
    /** The pods that were neither stopped nor killed. */
    private final List<GroupPod> staying = new ArrayList<>();
    private int lastNumber;
    private boolean hasRested;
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

    List<GroupPod> staying() {
        return List.copyOf(staying);
    }

    List<Block> blocks() {
        return staying.stream().flatMap(pod -> pod.blocks().stream()).toList();
    }

    /** The greatest number of locks of shards that one replica holds, also while their work pauses. */
    int largestShare() {
        return GroupReader.read(promises.state(), GroupClient.GROUP).replicas().stream()
                .mapToInt(replica -> replica.held().cardinality()).max().orElse(0);
    }

    GroupPod start(int shardCount, int maxShards) {
        // The name decides ties in the plan, and a new pod can have any name.
        String name = "pod-" + (char) ('a' + pods.random().below(26)) + ++lastNumber;
        var pod = new GroupPod(pods, this, promises, name, shardCount, maxShards, times);
        note(pod + " starts with " + shardCount + " shards, at most " + maxShards);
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

    /** Anybody with the right to write can do that. */
    void deleteAnyRecord(Pod client) {
        List<String> keys = oracle.keys();
        if (!keys.isEmpty()) {
            var delete = new Operation.Delete(KeyRange.of(pods.any(keys)));
            pods.send(client, Command.Commit.of(Request.NONE, delete));
        }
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
    }

    // ---- rest ---------------------------------------------------------------------------------------------

    /** Why the group is not at rest; null if it is even, has no timer running, and has stopped writing. */
    @Nullable
    String unrest() {
        if (pods.nowMillis() - oracle.changedMillis() < QUIET_MILLIS) {
            return "the group still writes";
        }
        List<Replica> shown = GroupReader.read(promises.state(), GroupClient.GROUP).replicas();
        if (shown.size() != staying.size()) {
            return "the pods " + staying + " are shown as " + shown;
        }
        for (Replica replica : shown) {
            ReplicaDetails details = replica.record().details();
            if (details == null) {
                return "a replica has no record: " + replica;
            }
            // A failure is remembered for as long as nobody has the capacity to try its shard again.
            boolean forgets = blocks().stream().anyMatch(block -> block.shardCount() == replica.shardCount()
                    && replica.record().failed().get(block.shard));
            boolean remembers = !details.suspects().isEmpty() || !details.lent().isEmpty()
                    || !details.absent().isEmpty() || details.followed().votes() > moves
                            .votesFor(details.followed().shardCount());
            if (replica.state() != ReplicaState.SETTLED || forgets || remembers
                    || !replica.record().stuck().isEmpty() || !replica.awaited().isEmpty()) {
                return "a replica is shown as " + replica;
            }
        }
        return imbalance();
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
        unfinished = hasRested ? oracle.remains() : unrest();
        if (!hasRested && unfinished == null) {
            hasRested = true;
            unfinished = "the pods have not left yet";
            staying().forEach(this::stop);
        }
    }

    /** What is missing in the second phase; null if nothing is. */
    @Nullable
    String unfinished() {
        return unfinished;
    }
}
