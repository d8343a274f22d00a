package dev.synod.paxos;

import dev.synod.bytes.Bytes;
import java.util.List;
import java.util.UUID;

/**
 * An event for a member. Events are passed to {@link Replica#step} one at a time, in the order in which they
 * happen.
 */
public sealed interface Event {
    /** Time passed; due at {@link Replica#nextDeadlineNanos()}. */
    record Tick() implements Event {}

    /** A frame arrived; it may contain any bytes. */
    @SuppressWarnings("ArrayRecordComponent") // frames are passed on, never compared
    record Received(byte[] frame) implements Event {}

    /** Every batch up to {@code sequence} is durable. Reported in order. */
    record Durable(long sequence) implements Event {}

    /** The peer closed its connection: it counts as silent at once. */
    record LinkClosed(UUID peer) implements Event {}

    /**
     * Commands of clients, proposed in order; all or none are taken.
     *
     * @param freeing whether they add nothing to the state; such commands are accepted on a full disk too,
     *     while they fit
     */
    record Propose(List<Bytes> commands, boolean freeing) implements Event {
        /** Commands that a full disk refuses. */
        public Propose(List<Bytes> commands) {
            this(commands, false);
        }
    }

    /** A linearizable read needs an index. {@code id} is never used twice in one run of the process. */
    record Read(long id) implements Event {}

    /** Add an observer. Idempotent by UUID. */
    record AddObserver(UUID uuid, String address) implements Event {}

    /** Remove an observer. Idempotent by UUID. */
    record RemoveObserver(UUID uuid) implements Event {}

    /**
     * Propose a level and a size of the state for all members; the caller knows that every member supports
     * them.
     */
    record Agree(int level, long stateBytes) implements Event {}

    /** Change the voters, if the epoch is still {@code expectedEpoch}. */
    record Reconfigure(int expectedEpoch, List<UUID> voters) implements Event {}

    /** Hand leadership to this voter. */
    record TransferTo(UUID target) implements Event {}

    /** Campaign now, without probing: an exhaustive walk's timer. */
    record Campaign() implements Event {}

    /** The cluster's latch is set: this member may vote. */
    record Activate() implements Event {}

    /**
     * The state machine's snapshot at {@code snapshot.index()} is complete and durable; entries up to
     * {@code base} may go.
     */
    record SnapshotTaken(Snapshot snapshot, long base) implements Event {}

    /** There was no space for a snapshot of the state machine. */
    record SnapshotNotTaken() implements Event {}

    /** The snapshot whose chunks were stored is complete, verified and durable. */
    record SnapshotStaged(Snapshot snapshot) implements Event {}

    /** The snapshot whose chunks were stored is invalid and was deleted. */
    record StagingFailed(SnapshotRef snapshot) implements Event {}

    /** Answer to {@link SnapshotAction.ReadChunk}; empty when the snapshot is gone. */
    record ChunkRead(UUID peer, SnapshotRef snapshot, long offsetBytes, Bytes data) implements Event {}

    /**
     * The disk is full, or no longer full. While it is full the member still promises, and accepts new
     * entries only as long as they fit. Sent again when the remaining space changes.
     *
     * @param spaceBytes space left for entries that the volume has not received yet
     */
    record DiskFull(boolean full, long spaceBytes) implements Event {
        /** A full disk has no space at all. */
        public DiskFull(boolean full) {
            this(full, 0);
        }
    }
}
