package dev.synod.paxos;

import dev.synod.bytes.Bytes;
import java.util.UUID;

/** Actions for the snapshot store of the member, to be carried out in order. */
public sealed interface SnapshotAction {
    /**
     * Begin to receive {@code snapshot}, or continue at {@code offsetBytes} when part of it is stored. Any
     * other partial snapshot is dropped.
     */
    record Begin(SnapshotRef snapshot, long offsetBytes) implements SnapshotAction {}

    /** Store bytes of the snapshot being received. */
    record Store(SnapshotRef snapshot, long offsetBytes, Bytes data) implements SnapshotAction {}

    /**
     * All bytes are stored: verify, make durable, answer {@link Event.SnapshotStaged} or
     * {@link Event.StagingFailed}.
     */
    record Finish(SnapshotRef snapshot) implements SnapshotAction {}

    /** Read bytes of an own snapshot for {@code peer}; answer {@link Event.ChunkRead}. */
    record ReadChunk(UUID peer, SnapshotRef snapshot, long offsetBytes, int lengthBytesMax)
            implements SnapshotAction {}

    /**
     * A peer needs a newer snapshot: take one now, and answer with {@link Event.SnapshotTaken} or
     * {@link Event.SnapshotNotTaken}.
     */
    record Take() implements SnapshotAction {}

    /** The state machine is replaced by this staged snapshot before any later entry is applied. */
    record Restore(Snapshot snapshot) implements SnapshotAction {}
}
