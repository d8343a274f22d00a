package dev.synod.simulation.agents;

import dev.synod.group.BlockEnd;
import dev.synod.group.GroupLock;

/** The work on one shard under one grant. */
final class Block {
    final GroupClient replica;
    final int shard;
    final long token;
    boolean isSignalled;

    Block(GroupClient replica, int shard, long token) {
        this.replica = replica;
        this.shard = shard;
        this.token = token;
    }

    GroupPod pod() {
        return replica.pod();
    }

    int shardCount() {
        return pod().shardCount();
    }

    /** The name of its lock in the state. */
    String lock() {
        return GroupClient.nameOf(new GroupLock(shardCount(), shard));
    }

    /** Whether it runs, and considers itself the only owner of its shard. */
    boolean relies() {
        return replica.runs(this) && replica.session().reliesForNanos() > 0;
    }

    /** Lets it end after this time, unless it has ended before. */
    void endAfter(long millis, BlockEnd end) {
        replica.after(millis, () -> replica.end(this, end));
    }

    @Override
    public String toString() {
        return "shard " + shard + " of " + shardCount() + " with token " + token + " at " + replica;
    }
}
