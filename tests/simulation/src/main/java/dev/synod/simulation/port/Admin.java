package dev.synod.simulation.port;

import dev.synod.paxos.Configuration;
import java.util.List;
import java.util.UUID;

/**
 * A command that the operator sends to a member. Every command can be repeated; a repetition changes nothing.
 */
public sealed interface Admin {
    /**
     * Formats an empty volume for a member. The answer is {@link AdminOutcome.Done} when the volume is
     * durable, or was already formatted for this member, and {@link AdminOutcome.Refused} if it belongs to
     * another member.
     *
     * @param uuid identity of the volume
     * @param configuration the initial voters; {@link Configuration#NONE} for a member that joins
     * @param joining whether the member joins an existing cluster and is active from the start. Otherwise it
     *     is one of the initial voters, which may not vote before {@link Activate}
     */
    record Format(UUID cluster, UUID uuid, Configuration configuration, boolean joining) implements Admin {}

    /** The latch of the cluster is set, and this member may vote. Done when this is durable. */
    record Activate() implements Admin {}

    /** Changes the voters if the epoch is still the expected one. Done when the change is decided. */
    record Reconfigure(int expectedEpoch, List<UUID> voters) implements Admin {}

    /** Adds an observer. Done when decided. */
    record AddObserver(UUID uuid, String address) implements Admin {}

    /** Removes an observer. Done when decided. */
    record RemoveObserver(UUID uuid) implements Admin {}

    /** Transfers the leadership. Done when the transfer has begun. */
    record TransferTo(UUID target) implements Admin {}

    /** Requests the {@link AdminOutcome.Status}, as a linearizable read. */
    record Status() implements Admin {}
}
