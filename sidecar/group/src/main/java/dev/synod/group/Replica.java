package dev.synod.group;

import dev.synod.claim.Standing;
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

    /** Its details, or the assumed ones if it has none. */
    ReplicaDetails details() {
        return record.details() == null ? ReplicaDetails.assumed(record.failed()) : record.details();
    }

    boolean isReady() {
        return !isLeaving() && details().standing() == Standing.READY;
    }

    /** Whether its shards wait for its identity when it has gone. */
    boolean isExpectedBack() {
        return details().returnSeconds() > 0 && !identity.isEmpty();
    }

    boolean hasRecord() {
        return joinRevision != 0;
    }
}
