package dev.synod.group;

/**
 * What a replica does. Replicas share no clock, so each measures its own time in the group, and publishes the
 * result. Records store the position of a constant.
 */
public enum ReplicaState {
    /** It waits for other replicas, and takes only its previous shards. */
    STARTING,
    /** It takes shards that are free, or whose owner leaves. */
    NEW,
    /** It also takes shards from replicas that have more. */
    SETTLED,
    /** It gives its shards away, because it leaves or its pod is a copy. */
    LEAVING
}
