package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;

/**
 * The state of a new volume that does not start empty.
 *
 * @param format of the snapshot with the state
 * @param index the last entry whose effect {@code state} holds; at least 1
 * @param state the bytes of the state machine, in pieces that are read once
 * @param stateBytes the length of all pieces
 */
public record InitialContent(SnapshotFormat format, long index, Iterable<Bytes> state, long stateBytes) {
    /** The ballot of the log. All initial voters have promised it, so a campaign uses a higher round. */
    static final Ballot BALLOT = new Ballot(0, 1, 1);

    public InitialContent {
        if (index < 1 || stateBytes < 1) {
            throw new IllegalArgumentException(
                    "a state at %s with %s bytes; allowed: at least 1 of each".formatted(index, stateBytes));
        }
    }
}
