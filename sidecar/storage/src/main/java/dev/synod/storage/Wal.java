package dev.synod.storage;

import dev.synod.paxos.DurableState;
import dev.synod.paxos.Seal;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.WalRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the write-ahead log: batches into the current segment, and a new segment when that is full.
 * {@link LogRecovery} reads it.
 *
 * <p>A segment is deleted when two conditions hold. All its entries are at or below the durable base of the
 * log, or it has none and the header of a newer segment skips it. And the current segment's STATE is durable
 * <em>and</em> followed by a second durable batch, so that damage to that STATE cannot be treated as a torn
 * tail, which would restore the old state.
 */
final class Wal implements AutoCloseable {
    /** A segment is nearly empty while less than this part of it is used. */
    private static final int FRESH_PART = 8;

    private final CheckedDisk disk;
    private final Identity owner;
    private final Spares spares;
    private final BatchWriter writer;
    private final DurableState fold;
    private final List<SealedSegment> older;
    private final List<Long> obsolete = new ArrayList<>();
    private final Runnable rewriting = this::rewrite;

    private @Nullable CheckedFile file;
    private long sequence;
    private int capacity;
    private int end;
    /** The size of the last batch until it is synced. The writer has its bytes for that long. */
    private int unsyncedBytes;
    private long ordinal;
    private long batch;
    private int chain;
    private long entriesUpTo;
    private boolean synced = true;
    private boolean sealed;

    private Wal(
            CheckedDisk disk,
            Identity owner,
            Spares spares,
            DurableState fold,
            List<SealedSegment> older,
            long sequence,
            long batch) {
        this.disk = disk;
        this.owner = owner;
        this.spares = spares;
        this.fold = fold;
        this.older = new ArrayList<>(older);
        this.sequence = sequence;
        this.batch = batch;
        this.writer = new BatchWriter(owner.cluster(), owner.member());
    }

    /** Writes and syncs the first segment of a new volume. */
    static void create(CheckedDisk disk, Identity owner, Spares spares)
            throws DiskFullException {
        DurableState fold = SegmentState.of(new DurableState(owner.initial(), owner.activated()))
                .resume(List.of(), Long.MAX_VALUE);
        try (Wal wal = new Wal(disk, owner, spares, fold, List.of(), 0, 0)) {
            wal.rotate(List.of());
            wal.sync();
        }
    }

    /**
     * Writes the log of a new volume with initial content; durable and sealed when this returns.
     *
     * @param snapshot the initial snapshot, already durable
     */
    static Wal inherit(CheckedDisk disk, Identity owner, Spares spares, Snapshot snapshot)
            throws DiskFullException {
        long base = snapshot.index();
        DurableState opening =
                new DurableState(owner.activated(), InitialContent.BALLOT, InitialContent.BALLOT,
                        Seal.NONE, owner.initial(), base, snapshot, base, base);
        DurableState fold = SegmentState.of(opening).resume(List.of(), Long.MAX_VALUE);
        Wal wal = new Wal(disk, owner, spares, fold, List.of(), 0, 0);
        try {
            wal.rotate(List.of());
            wal.sync();
            wal.seal();
            return wal;
        } catch (DiskFullException | RuntimeException e) {
            wal.close();
            throw e;
        }
    }

    /**
     * Continues after a recovery, in a new segment. The last batch is written there again, because it may
     * have been read from the page cache although it never reached the disk. When this returns, all recovered
     * data is durable and sealed, and files that are no longer needed are deleted.
     *
     * @param names the names of all files
     */
    static Wal resume(
            CheckedDisk disk,
            Identity owner,
            Spares spares,
            RecoveredLog log,
            List<String> names)
            throws DiskFullException {
        DurableState fold = log.beforeLast().resume(List.of(), Long.MAX_VALUE);
        Wal wal = new Wal(
                disk, owner, spares, fold, log.older(), log.lastSequence(), log.lastBatchNumber());
        try {
            wal.rotate(log.lastBatch());
        } catch (DiskFullException e) {
            // The last batch does not fit a reserve file, but the unused end of its segment can be freed.
            wal.cut(SegmentNames.of(log.headSequence()), log.headEnd());
            wal.rotateWhenThereIsSpace(log.lastBatch());
        }
        wal.collect(names);
        for (WalRecord record : log.lastBatch()) {
            wal.note(record);
        }
        wal.synced = false;
        wal.sync();
        wal.seal();
        wal.trim();
        return wal;
    }

    private void rotateWhenThereIsSpace(List<WalRecord> records) throws DiskFullException {
        while (true) {
            try {
                rotate(records);
                return;
            } catch (DiskFullException e) {
                if (!disk.awaitSpace(e)) {
                    throw e;
                }
            }
        }
    }

    /** Marks every segment that the current one does not depend on. */
    private void collect(List<String> names) {
        for (String name : names) {
            long found = SegmentNames.sequence(name);
            if (found > 0 && found != sequence && !obsolete.contains(found) && !isOlder(found)) {
                obsolete.add(found);
            }
        }
    }

    /** Frees the space after the end of the log in the previous segment. */
    private void trim() {
        if (!older.isEmpty()) {
            cut(older.getLast().name(), older.getLast().end());
        }
    }

    private void cut(String segment, long end) {
        try (CheckedFile cut = disk.reopen(segment)) {
            cut.truncate(end);
        }
    }

    private boolean isOlder(long found) {
        for (SealedSegment segment : older) {
            if (segment.sequence() == found) {
                return true;
            }
        }
        return false;
    }

    /** Sequence of the current segment. */
    long sequence() {
        return sequence;
    }

    /** The state after all written batches; its log keeps no entries. */
    DurableState fold() {
        return fold;
    }

    /** How many bytes of entries still fit into the current segment. */
    long spaceBytes() {
        return capacity - end - 2L * RecordFormat.COMMIT_BYTES;
    }

    /** Whether the current segment is still nearly empty. */
    boolean isFresh() {
        return end < capacity / FRESH_PART;
    }

    /** Whether every batch written was synced. */
    boolean synced() {
        return synced;
    }

    /** Whether the last batch is a sealing one. */
    boolean sealed() {
        return sealed;
    }

    /**
     * Writes one batch.
     *
     * @throws DiskFullException when it needs a new segment and there is no space for one; nothing was
     *     changed
     */
    void append(List<WalRecord> records) throws DiskFullException {
        writer.begin(sequence, end, chain);
        for (WalRecord record : records) {
            writer.add(record);
        }
        int chained = writer.commit(ordinal + 1, batch + 1);
        if (writer.size() > capacity - end - RecordFormat.COMMIT_BYTES) {
            rotate(records);
        } else {
            write(chained);
        }
        for (WalRecord record : records) {
            note(record);
        }
        synced = false;
        sealed = false;
    }

    private void note(WalRecord record) {
        fold.apply(record);
        if (record instanceof WalRecord.Appended appended) {
            entriesUpTo = Math.max(entriesUpTo, appended.entry().index());
        }
    }

    private void write(int chained) {
        current().overwrite(end, writer.array(), 0, writer.size());
        unsyncedBytes = writer.size();
        end += writer.size();
        ordinal++;
        batch++;
        chain = chained;
    }

    private void rewrite() {
        current().overwrite(end - unsyncedBytes, writer.array(), 0, unsyncedBytes);
    }

    private CheckedFile current() {
        if (file == null) {
            throw new IllegalStateException("the log is closed");
        }
        return file;
    }

    /**
     * Begins a segment with these records as its first batch. Space for a sealing batch is kept in every
     * segment.
     */
    private void rotate(List<WalRecord> records) throws DiskFullException {
        boolean forPromises = true;
        for (WalRecord record : records) {
            forPromises &= !(record instanceof WalRecord.Appended);
        }
        List<SealedSegment> candidates = new ArrayList<>(older);
        if (file != null) {
            candidates.add(new SealedSegment(sequence, end, batch, chain, entriesUpTo));
        }
        int needed = candidates.size();
        while (needed > 0 && candidates.get(needed - 1).entriesUpTo() <= fold.base()) {
            needed--;
        }
        SegmentHeader header = header(needed == 0 ? null : candidates.get(needed - 1));
        writer.beginSegment(header);
        writer.add(SegmentState.of(fold));
        for (WalRecord record : records) {
            writer.add(record);
        }
        int chained = writer.commit(1, batch + 1);
        // The first start on a full disk must use a reserve file, whatever the last batch contains.
        Spares.Spare spare =
                spares.take(writer.size() + RecordFormat.COMMIT_BYTES, forPromises || file == null);

        older.clear();
        older.addAll(candidates.subList(0, needed));
        for (SealedSegment segment : candidates.subList(needed, candidates.size())) {
            obsolete.add(segment.sequence());
        }
        close();
        sequence = header.sequence();
        capacity = spare.bytes();
        end = 0;
        ordinal = 0;
        entriesUpTo = 0;
        disk.rename(spare.name(), SegmentNames.of(sequence));
        disk.syncDirectory();
        file = disk.reopen(SegmentNames.of(sequence));
        write(chained);
    }

    private SegmentHeader header(@Nullable SealedSegment previous) {
        return new SegmentHeader(
                owner.cluster(),
                owner.member(),
                owner.incarnation(),
                sequence + 1,
                batch + 1,
                previous == null ? 0 : previous.sequence(),
                previous == null ? 0 : previous.end(),
                previous == null ? 0 : previous.batch(),
                previous == null ? 0 : previous.chain(),
                0);
    }

    /** Makes all written batches durable. */
    void sync() {
        current().sync(rewriting);
        unsyncedBytes = 0;
        synced = true;
        retire();
    }

    /** Writes and syncs an empty batch after the last one, unless that is already a sealing one. */
    void seal() {
        if (sealed) {
            return;
        }
        writer.begin(sequence, end, chain);
        write(writer.commit(ordinal + 1, batch + 1));
        sync();
        sealed = true;
    }

    private void retire() {
        if (synced && ordinal >= 2) {
            drop();
        }
    }

    private void drop() {
        while (!older.isEmpty() && older.getFirst().entriesUpTo() <= fold.base()) {
            obsolete.add(older.removeFirst().sequence());
        }
        while (!obsolete.isEmpty()) {
            disk.delete(SegmentNames.of(obsolete.removeFirst()));
        }
    }

    @Override
    public void close() {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
