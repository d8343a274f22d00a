package dev.synod.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.ShardSet;
import dev.synod.group.GroupReader;
import dev.synod.group.GroupSettings;
import dev.synod.group.GroupView;
import dev.synod.group.Plan;
import dev.synod.group.Replica;
import dev.synod.group.ReplicaDetails;
import dev.synod.group.ReplicaRecord;
import dev.synod.group.ReplicaState;
import dev.synod.group.ShardState;
import dev.synod.state.StateMachine;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Converts the view of a group to its message at a member, and back at the sidecar of a replica. */
public final class GroupMessages {
    private GroupMessages() {}

    /** Reads the group that has the name {@code stored} with its namespace, and names it {@code shown}. */
    public static Group read(StateMachine machine, String stored, String shown) {
        GroupView view = GroupReader.read(machine, stored);
        var plan = new Plan(view);
        Group.Builder group = Group.newBuilder().setName(shown).setShards(plan.shardCount());
        view.replicas().forEach(replica -> group.addReplicas(message(replica)));
        var exceptions = new TreeMap<ShardState, ShardSet.Builder>(Comparator.reverseOrder());
        for (int shard = 0; shard < plan.shardCount(); shard++) {
            ShardState state = plan.state(shard);
            if (state != ShardState.RUNNING) {
                exceptions.computeIfAbsent(state, _ -> ShardSet.newBuilder()
                        .setState(
                                dev.synod.coordination.v1.ShardState.valueOf("SHARD_STATE_" + state.name())))
                        .addShards(shard);
            }
        }
        exceptions.values().forEach(group::addExceptions);
        return group.build();
    }

    private static GroupReplica.Builder message(Replica replica) {
        ReplicaRecord record = replica.record();
        GroupSettings settings = record.settings();
        GroupReplica.Builder message = GroupReplica.newBuilder().setId(replica.id())
                .setIdentity(replica.identity()).setValue(ByteString.copyFrom(settings.value().array()))
                .setState(dev.synod.coordination.v1.ReplicaState
                        .valueOf("REPLICA_STATE_" + record.state().name()))
                .setShardCount(settings.shardCount()).setMaxShards(settings.maxShards())
                .setError(record.error()).setUsesShardCount(replica.usesCount())
                .setJoinRevision(replica.joinRevision());
        ReplicaDetails details = record.details();
        if (details != null) {
            message.setObstacle(details.hindrance())
                    .setDetails(ByteString.copyFrom(details.encode().array())).setCrashes(details.crashes());
            if (details.backoffNanos() > 0) {
                message.setCrashBackoff(Durations.fromNanos(details.backoffNanos()));
            }
            details.recovered().stream().forEach(message::addRecoveredShards);
        }
        replica.held().stream().forEach(message::addShards);
        replica.awaited().stream().forEach(message::addAwaitedShards);
        record.failed().stream().forEach(message::addFailedShards);
        record.stuck().stream().forEach(message::addStuckShards);
        settings.previous().stream().forEach(message::addPreviousShards);
        return message;
    }

    /** Returns the view that a member has sent. */
    public static GroupView view(Group group, long revision) {
        return new GroupView(group.getName(), revision,
                group.getReplicasList().stream().map(GroupMessages::replica).toList());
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
        var record = new ReplicaRecord(settings, state, shards(message.getFailedShardsList()),
                message.getError(), shards(message.getStuckShardsList()),
                ReplicaDetails.decode(Bytes.of(message.getDetails().toByteArray()), settings.shardCount()));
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
