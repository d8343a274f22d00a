package dev.synod.bench.cluster;

import dev.synod.coordination.v1.GetGroupRequest;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.ReplicaState;
import io.grpc.ManagedChannel;
import java.util.concurrent.TimeUnit;

/** Reads groups at a sidecar, without a session. */
public final class GroupStatus implements AutoCloseable {
    private final ManagedChannel connection;

    /** Connects to the native API at this address. */
    public GroupStatus(String endpoint) {
        connection = SynodSessions.connect(endpoint);
    }

    /** Whether the group has this many replicas, none of them is new, and no shard moves. */
    public boolean isSettled(String name, int replicas) {
        Group group = GroupServiceGrpc.newBlockingStub(connection).withDeadlineAfter(1, TimeUnit.MINUTES)
                .getGroup(GetGroupRequest.newBuilder().setName(name).build()).getGroup();
        return group.getReplicasCount() == replicas && group.getExceptionsCount() == 0
                && group.getReplicasList().stream()
                        .allMatch(replica -> replica.getState() == ReplicaState.REPLICA_STATE_SETTLED);
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
