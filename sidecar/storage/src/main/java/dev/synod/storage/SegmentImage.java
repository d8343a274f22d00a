package dev.synod.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A segment that is read batch by batch from the first one. Reading stops before the first batch that is not
 * complete and intact; {@link #intactBeyond()} then distinguishes a torn tail from damage.
 */
final class SegmentImage {
    private final String name;
    private final long sequence;
    private final RecordReader records;
    private final int length;
    private final @Nullable SegmentHeader header;
    private final BatchChain batchChain = new BatchChain();

    private int end = SegmentHeader.BYTES;
    private int intactTo;
    private long ordinal;
    private long batch;
    private int chain;
    private int[] batchRecords = new int[16];
    private int count;
    private long entriesUpTo;

    private SegmentImage(
            String name,
            long sequence,
            RecordReader records,
            int length,
            @Nullable SegmentHeader header) {
        this.name = name;
        this.sequence = sequence;
        this.records = records;
        this.length = length;
        this.header = header;
        begin();
    }

    private void begin() {
        if (header != null) {
            batch = header.firstBatch() - 1;
            chain = header.checksum();
        }
    }

    /**
     * Returns to the first batch. The records that were walked over are not verified again, because they are
     * still in memory.
     */
    void rewind() {
        intactTo = end;
        end = SegmentHeader.BYTES;
        ordinal = 0;
        entriesUpTo = 0;
        begin();
    }

    /**
     * Reads a segment.
     *
     * @throws DamagedException when it cannot be read, or its header belongs elsewhere or to a later program
     */
    static SegmentImage load(CheckedDisk disk, Identity owner, long sequence)
            throws DamagedException {
        String name = SegmentNames.of(sequence);
        byte[] bytes = disk.readAll(name);
        SegmentHeader header = SegmentHeader.read(bytes, bytes.length, name, owner, sequence);
        RecordReader records = new RecordReader(owner, name, sequence, bytes);
        return new SegmentImage(name, sequence, records, bytes.length, header);
    }

    String name() {
        return name;
    }

    long sequence() {
        return sequence;
    }

    /** The header, or null when it is not intact. */
    @Nullable
    SegmentHeader header() {
        return header;
    }

    /** Where the last batch walked over ends. */
    int end() {
        return end;
    }

    /** How many batches were walked over. */
    long ordinal() {
        return ordinal;
    }

    /** Number of the last batch walked over. */
    long batch() {
        return batch;
    }

    /** Chained CRC of the last batch walked over. */
    int chain() {
        return chain;
    }

    /** The highest index of an entry in the batches walked over; 0 when there is none. */
    long entriesUpTo() {
        return entriesUpTo;
    }

    /** The number of records in the batch that was read last, without its COMMIT record. */
    int records() {
        return count;
    }

    /** The type of a record of that batch; {@code number} counts from 0. */
    int type(int number) {
        return records.typeAt(batchRecords[number]);
    }

    /** The log index in the header of a record of that batch. */
    long index(int number) {
        return records.indexAt(batchRecords[number]);
    }

    /** Decodes a record of that batch. */
    LogRecord record(int number) throws DamagedException {
        return records.recordAt(batchRecords[number]);
    }

    /**
     * Reads the next batch.
     *
     * @return false when what follows is not a whole and intact batch
     * @throws DamagedException when it is intact, but in a form unknown here
     */
    boolean next() throws DamagedException {
        if (header == null) {
            return false;
        }
        int at = end;
        int found = 0;
        batchChain.begin(chain);
        while (true) {
            int size = at < intactTo ? records.intactSizeAt(at) : records.sizeAt(at);
            if (size == 0) {
                return false;
            }
            if (records.typeAt(at) == RecordFormat.COMMIT) {
                return close(at, size, found);
            }
            if ((records.typeAt(at) == RecordFormat.STATE) != (ordinal == 0 && found == 0)) {
                return false;
            }
            if (found == batchRecords.length) {
                batchRecords = Arrays.copyOf(batchRecords, 2 * found);
            }
            batchRecords[found++] = at;
            batchChain.add(records.checksumAt(at));
            at += size;
        }
    }

    private boolean close(int at, int size, int found) throws DamagedException {
        RecordReader.Commit commit = records.commitAt(at);
        int expected = batchChain.end(batch + 1, at - end);
        boolean inPlace = commit.ordinal() == ordinal + 1
                && commit.batch() == batch + 1
                && commit.bytes() == at - end
                && commit.chain() == expected
                && (ordinal > 0 || found > 0);
        if (!inPlace) {
            return false;
        }
        end = at + size;
        ordinal++;
        batch = commit.batch();
        chain = commit.chain();
        count = found;
        for (int i = 0; i < found; i++) {
            if (type(i) == RecordFormat.ENTRY) {
                entriesUpTo = Math.max(entriesUpTo, index(i));
            }
        }
        return true;
    }

    /**
     * Whether the segment contains a complete batch after the one at which reading stopped. That later batch
     * was written only after the fsync of the earlier one had returned, so the earlier one is damaged
     * acknowledged data, not a torn tail (Alagappan et al., "Protocol-Aware Recovery", FAST 2018). The COMMIT
     * of the earlier batch itself proves nothing, because the sectors of one write reach the disk in any
     * order.
     */
    boolean intactBeyond() throws DamagedException {
        for (int at = end; at <= length - RecordFormat.COMMIT_BYTES; at += 8) {
            if (records.resemblesCommit(at)
                    && records.sizeAt(at) == RecordFormat.COMMIT_BYTES
                    && records.commitAt(at).ordinal() > ordinal + 1) {
                return true;
            }
        }
        return false;
    }
}
