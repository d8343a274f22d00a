package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotRef;

/** Writes a snapshot of this member's state piece by piece, so that it is never completely in memory. */
public final class SnapshotWriter implements AutoCloseable {
    /** Bytes between two syncs, so that a sync of the log never waits for many of them in the disk. */
    private static final long SYNC_BYTES = 1 << 20;

    private final SnapshotStore store;
    private final CheckedFile file;
    private final SnapshotHeader header;
    private final SnapshotDigest digest;
    private long written;
    private long synced;
    private boolean closed;
    private boolean finished;

    SnapshotWriter(SnapshotStore store, CheckedFile file, SnapshotHeader header) {
        this.store = store;
        this.file = file;
        this.header = header;
        this.digest = new SnapshotDigest(header.format());
    }

    /**
     * Writes the next bytes of the state.
     *
     * @throws DiskFullException when there is no space; the unfinished snapshot is deleted
     */
    public void append(Bytes piece) throws DiskFullException {
        append(piece.array());
        if (written - synced >= SYNC_BYTES) {
            grow(file::syncGrown);
            synced = written;
        }
    }

    void append(byte[] piece) throws DiskFullException {
        digest.update(piece, piece.length);
        grow(() -> file.extend(written, piece, 0, piece.length));
        written += piece.length;
    }

    /** An operation that makes the file larger, or that detects missing space. */
    private interface Growth {
        void run() throws DiskFullException;
    }

    private void grow(Growth growth) throws DiskFullException {
        try {
            growth.run();
        } catch (DiskFullException e) {
            drop();
            store.makeSpace(); // for the next attempt
            throw e;
        }
    }

    /**
     * Makes it complete and durable.
     *
     * @throws IllegalStateException when the state does not have the announced length
     * @throws DiskFullException when there is no space; the unfinished snapshot is deleted
     */
    public Snapshot finish() throws DiskFullException {
        if (written != header.encode().length + header.stateBytes()) {
            throw new IllegalStateException(
                    "a snapshot with a state of %s bytes was begun, and %s bytes were written with its header"
                            .formatted(header.stateBytes(), written));
        }
        grow(file::syncGrown);
        close();
        finished = true;
        SnapshotRef ref = new SnapshotRef(header.index(), written, digest.finish());
        store.complete(SnapshotNames.WRITING, ref);
        return new Snapshot(ref, header.configuration(), header.seal());
    }

    /** Deletes the snapshot unless it is finished. */
    void drop() {
        if (!finished) {
            finished = true;
            close();
            store.dropWriting();
        }
    }

    /** Closes the file. An unfinished snapshot is deleted at the next start, or by the next writer. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            file.close();
        }
    }
}
