package dev.synod.paxos;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether there is space for new entries, in memory and on a disk that is nearly full. */
final class LogSpace {
    /** Maximum overhead on the disk of a batch with one entry, beside the weight of the entry. */
    private static final int BATCH_BYTES = 512;
    /** Reserved on a full disk for other records: ballots, snapshots, and the first entry of a leader. */
    private static final int DISK_MARGIN_BYTES = 16 << 10;
    /** While no snapshot can be written, this part of the log in memory is for commands that free space. */
    private static final int FREEING_PART = 8;

    private final Log log;
    private final Options options;
    private boolean diskFull;
    private boolean snapshotFailed;
    private long diskSpaceBytes;
    /** Sequence and bytes of each batch with entries that is not durable: the volume has not counted it. */
    private final ArrayDeque<long[]> underWay = new ArrayDeque<>();
    private long underWayBytes;

    LogSpace(Log log, Options options, @Nullable LogSpace copied) {
        this.log = log;
        this.options = options;
        if (copied != null) {
            diskFull = copied.diskFull;
            snapshotFailed = copied.snapshotFailed;
            diskSpaceBytes = copied.diskSpaceBytes;
            underWayBytes = copied.underWayBytes;
            copied.underWay.forEach(batch -> underWay.addLast(batch.clone()));
        }
    }

    /**
     * Whether the log has reached its limit in memory. Then nothing is appended until a snapshot allows the
     * oldest entries to be dropped. A member that adopts another log still adopts all of it.
     */
    boolean logFull() {
        return log.weightBytes() >= options.logBytesMax();
    }

    /** The bytes of the entries that are not durable yet. */
    long underWayBytes() {
        return underWayBytes;
    }

    boolean diskFull() {
        return diskFull;
    }

    /** Called when the volume reports whether it is full and how many bytes of entries still fit. */
    void diskFull(boolean full, long spaceBytes) {
        diskFull = full;
        diskSpaceBytes = spaceBytes - underWayBytes;
    }

    /** Whether the last attempt to take an own snapshot failed. */
    boolean snapshotFailed() {
        return snapshotFailed;
    }

    void snapshotFailed(boolean failed) {
        snapshotFailed = failed;
    }

    /** Whether a new snapshot may fit on the disk. */
    boolean holdsSnapshot() {
        return !diskFull && !snapshotFailed;
    }

    /**
     * Whether the log can hardly grow until the disk has more space, so that another voter should lead: the
     * disk is full, or the log nearly fills its memory and no snapshot can shorten it.
     */
    boolean isExhausted() {
        long freeBytes = options.logBytesMax() - log.weightBytes();
        return diskFull || (snapshotFailed && freeBytes < options.logBytesMax() / FREEING_PART);
    }

    /** Whether the disk is so full that it has space only for promises, not for any entry. */
    boolean diskShut() {
        return !holds(List.of());
    }

    /** Whether these entries fit on the disk; always true while the disk is not full. */
    boolean holds(List<Entry> entries) {
        if (!diskFull) {
            return true;
        }
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += diskBytes(entries.get(i));
        }
        return bytes + DISK_MARGIN_BYTES <= diskSpaceBytes;
    }

    /** Called for each entry that is appended, with the sequence of its batch. */
    void appended(Entry entry, long sequence) {
        long bytes = diskBytes(entry);
        long[] newest = underWay.peekLast();
        if (newest != null && newest[0] == sequence) {
            newest[1] += bytes;
        } else {
            underWay.addLast(new long[] {sequence, bytes});
        }
        underWayBytes += bytes;
        diskSpaceBytes -= bytes;
    }

    /** Called when all batches up to {@code sequence} are durable. */
    void durable(long sequence) {
        while (!underWay.isEmpty() && underWay.getFirst()[0] <= sequence) {
            underWayBytes -= underWay.removeFirst()[1];
        }
    }

    private static long diskBytes(Entry entry) {
        return (long) BATCH_BYTES + entry.weightBytes();
    }
}
