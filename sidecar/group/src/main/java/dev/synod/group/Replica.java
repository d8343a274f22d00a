package dev.synod.group;

import java.util.BitSet;

/**
 * One participant in a view of a group.
 *
 * @param id the number of its session and the owner of its locks
 * @param identity the identity of its session
 * @param joinRevision the revision at which its record was created; 0 for a claimant without one
 * @param held the shards whose locks it holds
 * @param awaited the shards in whose queues it is the first
 * @param usesCount whether it holds a lock for its number of shards, which keeps other numbers out
 */
public record Replica(String id, String identity, long joinRevision, ReplicaRecord record, BitSet held,
        BitSet awaited, boolean usesCount) {
    /** The id of the replica whose locks have this owner in this session. */
    public static String id(long session, String owner) {
        return session + "-" + owner;
    }

    public int shardCount() {
        return record.settings().shardCount();
    }

    public ReplicaState state() {
        return record.state();
    }

    boolean isLeaving() {
        return state() == ReplicaState.LEAVING;
    }

    /** Whether both stay, and a client cannot tell them apart when it locates a key. */
    public boolean hasSameAddress(Replica other) {
        return !id.equals(other.id) && !isLeaving() && !other.isLeaving() && identity.equals(other.identity)
                && record.settings().value().length() > 0
                && record.settings().value().equals(other.record.settings().value());
    }

    boolean hasRecord() {
        return joinRevision != 0;
    }
}
