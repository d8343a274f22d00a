package dev.synod.group;

/** What people see of a shard, with the least serious state first. */
public enum ShardState {
    RUNNING,
    /** Its block has returned, and starts again after a backoff. */
    WAITING,
    /** It has no owner, because all replicas have as many shards as they may. */
    NO_CAPACITY,
    MOVING,
    PAUSED,
    /** It has no owner, because the replicas wait for each other, or for one that restarts. */
    STARTING,
    /** Its block ignores the signal. */
    STUCK,
    /** It has no owner, because work under another number of shards has not ended. */
    RESHARDING,
    /** Its work has recently failed. */
    FAILING,
    /** It has no owner, although a replica should take it. */
    UNCLAIMED,
    /** Several replicas in a row have died soon after they got it. */
    CRASHING
}
