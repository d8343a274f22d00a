package dev.synod.simulation.port;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Role;
import dev.synod.paxos.Seal;
import dev.synod.storage.VolumeState;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state of a process for oracles and reports: plain values, read-only and cheap to read. They are valid
 * until the next call of the program. While the volume is empty, all values are zero, bottom or null.
 */
public interface ProgramView {
    /** The state of the volume. */
    VolumeState volume();

    /** Identity of the cluster. */
    @Nullable
    UUID cluster();

    /** The identity of the volume. */
    @Nullable
    UUID member();

    /** The start counter of this process. */
    long incarnation();

    /** The random nonce of this process. */
    long nonce();

    /** The role of the member; {@link Role#OBSERVER} while the volume is empty. */
    Role role();

    /** The reason why the member is {@link Role#FAULTY}; otherwise null. */
    @Nullable
    String fault();

    /** The current epoch. */
    int epoch();

    /** The highest promised ballot. */
    Ballot promised();

    /** The ballot of the log. */
    Ballot accepted();

    /** The index before the first entry of the log. */
    long base();

    /** The index of the last entry, or the base. */
    long last();

    /** The highest index that is known to be decided. */
    long decided();

    /** The highest index that was applied to the state machine. */
    long applied();

    /** The entry at {@code index}, for {@code base() < index <= last()}. */
    Entry entry(long index);

    /** The leader, as far as this member knows. */
    @Nullable
    UUID leader();

    /** The configuration at {@link #decided()}. */
    Configuration configuration();

    /** The last index of the previous epoch. */
    Seal seal();

    /** Whether the first entry of {@link #epoch()} is known to be decided. */
    boolean established();

    /**
     * The configuration of the next epoch while its StopSign is in the log but not decided; otherwise null.
     */
    @Nullable
    Configuration proposedConfiguration();

    /** The digest of the state machine at {@link #applied()}. Equal states have equal digests. */
    long stateDigest();

    /** The highest durable promise. */
    Ballot durablePromised();

    /** The ballot of the durable log. */
    Ballot durableAccepted();

    /** The last index of the durable log. */
    long durableLast();

    /**
     * Whether damage to durable data on the volume can be distinguished from a write that a crash
     * interrupted. While it cannot, the simulation does not damage the volume.
     */
    default boolean sealed() {
        return false;
    }

    /** The number of limited queues of the process. */
    int queues();

    /** Name of one. */
    String queueName(int queue);

    /** The current size of a queue. */
    long queueSize(int queue);

    /** The limit of a queue (I18). */
    long queueSizeMax(int queue);
}
