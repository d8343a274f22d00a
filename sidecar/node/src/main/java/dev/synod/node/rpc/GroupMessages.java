package dev.synod.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.ShardDetail;
import dev.synod.coordination.v1.ShardSet;
import dev.synod.coordination.v1.ShardState;
import dev.synod.group.Assignment;
import dev.synod.group.GroupReader;
import dev.synod.group.GroupSettings;
import dev.synod.group.GroupStatus;
import dev.synod.group.GroupView;
import dev.synod.group.Replica;
import dev.synod.group.ReplicaRecord;
import dev.synod.group.ReplicaState;
import dev.synod.state.StateMachine;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts a group to its message at a member, and that to a view at the sidecar of a replica. */
public final class GroupMessages {
    private static final int DETAILS_MAX = 64;

    private GroupMessages() {}

    /** Whether a group has replicas or a plan. */
    public static boolean exists(Group group) {
        return group.getReplicasCount() > 0 || group.getHasPlan();
    }

    /** Reads the group that has the name {@code stored} with its namespace, and names it {@code shown}. */
    public static Group read(StateMachine machine, String stored, String shown) {
        GroupStatus status = GroupReader.read(machine, stored).status();
        GroupView view = status.view();
        Assignment plan = view.assignment();
        Group.Builder group =
                Group.newBuilder().setName(shown).setShards(plan.shardCount()).setHasPlan(plan.hasPlan());
        plan.stopped().stream().forEach(group::addStoppedShards);
        Map<String, List<Replica>> byIdentity =
                view.replicas().stream().collect(Collectors.groupingBy(Replica::identity));
        view.replicas().forEach(replica -> group.addReplicas(message(replica, status.of(replica), plan)
                .setHasTwin(byIdentity.getOrDefault(replica.identity(), List.of()).stream()
                        .anyMatch(replica::hasSameAddress))));
        var exceptions = new TreeMap<dev.synod.group.ShardState, ShardSet.Builder>(Comparator.reverseOrder());
        Map<GroupStatus.OfShard, BitSet> details = new LinkedHashMap<>();
        for (int shard = 0; shard < plan.shardCount(); shard++) {
            GroupStatus.OfShard row = status.of(shard);
            if (row.state() != dev.synod.group.ShardState.RUNNING) {
                exceptions.computeIfAbsent(row.state(), _ -> ShardSet.newBuilder().setState(state(row)))
                        .addShards(shard);
            }
            if (row.hasDetails()) {
                details.computeIfAbsent(row, _ -> new BitSet()).set(shard);
            }
        }
        exceptions.values().forEach(group::addExceptions);
        details.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().state(), Comparator.reverseOrder()))
                .limit(DETAILS_MAX)
                .forEach(entry -> group.addShardDetails(message(entry.getKey(), entry.getValue())));
        return group.build();
    }

    private static ShardState state(GroupStatus.OfShard row) {
        return ShardState.valueOf("SHARD_STATE_" + row.state().name());
    }

    private static ShardDetail.Builder message(GroupStatus.OfShard row, BitSet shards) {
        ShardDetail.Builder message = ShardDetail.newBuilder().setState(state(row))
                .setFailures(row.failures()).setCrashes(row.crashes()).setFailedAt(row.failedAt())
                .setError(row.error()).setIsRecovered(row.isRecovered()).setTarget(row.target())
                .setIsTrial(row.isTrial());
        shards.stream().forEach(message::addShards);
        if (row.dueMillis() != 0) {
            message.setNextAttemptTime(Timestamps.fromMillis(row.dueMillis()));
        }
        if (row.reservedMillis() != 0) {
            message.setReservedUntilTime(Timestamps.fromMillis(row.reservedMillis()));
        }
        return message;
    }

    private static GroupReplica.Builder message(Replica replica, GroupStatus.OfReplica row, Assignment plan) {
        ReplicaRecord record = replica.record();
        GroupSettings settings = record.settings();
        GroupReplica.Builder message = GroupReplica.newBuilder().setId(replica.id())
                .setIdentity(replica.identity()).setValue(ByteString.copyFrom(settings.value().array()))
                .setState(dev.synod.coordination.v1.ReplicaState
                        .valueOf("REPLICA_STATE_" + record.state().name()))
                .setShardCount(settings.shardCount()).setMaxShards(settings.maxShards())
                .setError(row.error()).setUsesShardCount(replica.usesCount())
                .setJoinRevision(replica.joinRevision()).setObstacle(row.hindrance())
                .setCrashes(row.crashes());
        if (row.backoffMillis() != 0) {
            message.setCrashBackoff(Durations.fromMillis(row.backoffMillis()));
        }
        if (row.trialMillis() != 0) {
            message.setNextTrialTime(Timestamps.fromMillis(row.trialMillis()));
        }
        if (replica.shardCount() == plan.shardCount()) {
            message.setIsProbed(plan.probed().containsKey(replica.id()));
            plan.probed().getOrDefault(replica.id(), new BitSet()).stream().forEach(message::addProbeShards);
            plan.assigned().getOrDefault(replica.id(), new BitSet()).stream()
                    .forEach(message::addAssignedShards);
        }
        replica.held().stream().forEach(message::addShards);
        replica.awaited().stream().forEach(message::addAwaitedShards);
        row.failed().stream().forEach(message::addFailedShards);
        row.recovered().stream().forEach(message::addRecoveredShards);
        record.stuck().stream().forEach(message::addStuckShards);
        settings.previous().stream().forEach(message::addPreviousShards);
        return message;
    }

    /** Returns the view that a member has sent. */
    public static GroupView view(Group group, long revision) {
        Map<String, BitSet> assigned = new HashMap<>();
        Map<String, BitSet> probed = new HashMap<>();
        for (GroupReplica replica : group.getReplicasList()) {
            if (replica.getAssignedShardsCount() > 0) {
                assigned.put(replica.getId(), shards(replica.getAssignedShardsList()));
            }
            if (replica.getIsProbed()) {
                probed.put(replica.getId(), shards(replica.getProbeShardsList()));
            }
        }
        // A paused shard whose block does not end is shown as stuck.
        var paused = new BitSet();
        group.getReplicasList().forEach(replica -> paused.or(shards(replica.getStuckShardsList())));
        paused.and(shards(group.getStoppedShardsList()));
        group.getExceptionsList().stream().filter(set -> set.getState() == ShardState.SHARD_STATE_PAUSED)
                .forEach(set -> paused.or(shards(set.getShardsList())));
        return new GroupView(group.getName(), revision,
                group.getReplicasList().stream().map(GroupMessages::replica).toList(),
                new Assignment(group.getShards(), group.getHasPlan(), assigned, probed,
                        shards(group.getStoppedShardsList()), paused));
    }

    private static Replica replica(GroupReplica message) {
        var settings = new GroupSettings(message.getShardCount(), message.getMaxShards(),
                Bytes.of(message.getValue().toByteArray()), shards(message.getPreviousShardsList()));
        ReplicaState state = switch (message.getState()) {
            case REPLICA_STATE_STARTING -> ReplicaState.STARTING;
            case REPLICA_STATE_NEW -> ReplicaState.NEW;
            case REPLICA_STATE_SETTLED -> ReplicaState.SETTLED;
            case REPLICA_STATE_LEAVING, REPLICA_STATE_UNSPECIFIED, UNRECOGNIZED -> ReplicaState.LEAVING;
        };
        // A replica needs nothing else of the others.
        var record = new ReplicaRecord(settings, state, new BitSet(), "", new BitSet(), Bytes.EMPTY);
        return new Replica(message.getId(), message.getIdentity(), message.getJoinRevision(), record,
                shards(message.getShardsList()), shards(message.getAwaitedShardsList()),
                message.getUsesShardCount());
    }

    /** Returns the set of these numbers, none of which is negative. */
    public static BitSet shards(List<Integer> numbers) {
        var shards = new BitSet();
        numbers.forEach(shards::set);
        return shards;
    }
}
