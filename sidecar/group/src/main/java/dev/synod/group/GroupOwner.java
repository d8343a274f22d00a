package dev.synod.group;

import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.PodStanding;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of one {@link GroupClaim}, and receives its events. Each method may call the claim. A
 * method that sends a call returns an action that cancels it.
 */
public interface GroupOwner {
    /**
     * A change of the key of the replica, which is bound to its session.
     *
     * @param record null to delete the key
     */
    record Write(@Nullable Bytes record, long requestId, long ackedBelow) {}

    /** Sends a call for a lock. All locks of a replica have the same owner. */
    Runnable send(Claim.Call call, GroupLock lock);

    /** Sends a write, which must end by itself. {@code stored} gets the revision after it. */
    Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed);

    /**
     * Watches the group until that fails. The first view is linearizable, and the last change always leads to
     * a further one.
     */
    Runnable watch(Consumer<GroupView> changed, Consumer<CallError> failed);

    /**
     * Sets the number of shards that the replica may hold or wait for, and returns false if there is no
     * memory for that. A lower number is always accepted.
     */
    boolean reserve(int shards);

    /** Runs {@code work} once, now or when other clients of the sidecar have had their turn. */
    void inTurn(Runnable work);

    /** The standing of the pod. The owner calls {@link GroupClaim#pinged} to let the replica look at it. */
    PodStanding standing();

    /** Whether the client waits for a further shard. */
    boolean isAsking();

    /** The group has the record of the replica. This happens at most once. */
    void joined(long revision);

    /**
     * Starts the block of a shard, and returns true, if the client has asked for one. Otherwise the owner
     * calls {@link GroupClaim#asked} when it does.
     */
    boolean start(int shard, long token);

    /** The block must end. This happens at most once for it, and its lock stays until it has ended. */
    void signalled(int shard, Signal signal);

    /** A block has lost its lock. Its end is not reported to the claim. */
    void lost(int shard);

    /** The lock of a block could not be checked. It stays until the block has ended. */
    void unconfirmed(CallError error);

    /** Something that the client should log. */
    void warn(Warning warning);

    /** The replica has left, and nothing of it remains in the cluster. */
    void ended(Ending ending);

    /** Why a block must end. */
    enum Signal {
        /** The plan gives the shard to another replica. */
        BALANCE,
        /** The replica leaves. */
        LEAVING,
        /** Another number of shards is in force. */
        OTHER_COUNT,
        /** A person has paused the shard. */
        PAUSED
    }

    /** Why a replica does less than its client expects. */
    sealed interface Warning {
        /** The replica gets no shards, because this other number is in force. */
        record OtherCount(int inForce) implements Warning {}

        /** A block continues long after its signal. */
        record Stuck(int shard) implements Warning {}

        /** The replica takes no further shard. */
        record Hindered(ReplicaFacts.Obstacle obstacle) implements Warning {}

        /** The replica gets no shards, because its pod is a copy. */
        record Copy() implements Warning {}

        /** Another live replica has the same identity and value, so neither can locate the other. */
        record SameAddress() implements Warning {}

        /** The group has no plan, so the replica gets no shards. */
        record NoPlan() implements Warning {}

        /** The cluster refuses a call until it is repaired, for example because it is full. */
        record Delayed(CallError error) implements Warning {}
    }

    /** Why a replica has left. */
    sealed interface Ending {
        /** Its client has asked for that. */
        record Dropped() implements Ending {}

        /** The group has as many replicas as it may. */
        record Full() implements Ending {}

        /** A call has failed, and repeating it would not help. */
        record Failed(CallError error) implements Ending {}
    }
}
