package dev.synod.paxos;

import dev.synod.bytes.Bytes;
import java.util.UUID;

/** The content of a log entry. */
public sealed interface Payload {
    /**
     * The first entry that a leader appends at its ballot. It has no content, but once it is decided the
     * leader may serve reads.
     */
    record LeaderStart() implements Payload {
        static final LeaderStart INSTANCE = new LeaderStart();
    }

    /**
     * A command of the replicated state machine.
     *
     * @param body opaque to the protocol
     */
    record Command(Bytes body) implements Payload {}

    /**
     * The last entry of an epoch. Decided at index s it seals the epoch; entries from s+1 on belong to
     * {@code next}.
     *
     * @param next the configuration of the next epoch
     */
    record StopSign(Configuration next) implements Payload {}

    /**
     * Adds an observer, or nothing when the UUID is already an observer or a voter. The number is allotted
     * when the entry is decided: {@link Configuration#nextNumber()} of the configuration before it.
     *
     * @param uuid identity of the newcomer's volume
     * @param address where peers reach it, opaque to the protocol
     */
    record AddObserver(UUID uuid, String address) implements Payload {}

    /**
     * Removes an observer, or nothing when the UUID is not an observer.
     *
     * @param uuid identity of its volume
     */
    record RemoveObserver(UUID uuid) implements Payload {}

    /**
     * A level and a size of the state that apply to all members from the next entry on. Releases that support
     * only level 1 cannot read this entry. They stop learning there, and so never reach a different state.
     *
     * @param level the level of the formats that members share; never lower than before
     * @param stateBytes how large the replicated state may be; opaque to the protocol
     */
    record Agreement(int level, long stateBytes) implements Payload {}
}
