package dev.synod.paxos;

import java.util.ArrayList;
import java.util.List;

/**
 * The contiguous log of a member above its base, in memory. Index arithmetic lives here and nowhere else
 * (I2).
 *
 * <p>The newest entries are objects in a ring, because they are about to be sent, decided and applied. The
 * entries before them are {@link PackedEntries}.
 */
final class Log {
    private static final int CAPACITY_MIN = 4;
    /** A ring up to this size never shrinks, because the entries in flight come and go all the time. */
    private static final int CAPACITY_KEPT = 1_024;
    /** Fills slots whose entries were packed or dropped. */
    private static final Entry NONE = new Entry(0, Ballot.BOTTOM, Payload.LeaderStart.INSTANCE);

    private final long logBytesMax;
    private final PackedEntries packed;
    private Entry[] ring = new Entry[CAPACITY_MIN];
    /**
     * For each slot, the total weight of all entries up to it, so that the weight of any range is one
     * subtraction.
     */
    private long[] totals = new long[CAPACITY_MIN];
    /** The number of entries in the ring. */
    private int size;

    Log(long base, List<Entry> entries, Options options) {
        logBytesMax = options.logBytesMax();
        packed = new PackedEntries(base, options.logBlockBytes());
        for (Entry entry : entries) {
            append(entry);
        }
    }

    private Log(Log other) {
        logBytesMax = other.logBytesMax;
        packed = new PackedEntries(other.packed);
        ring = other.ring.clone();
        totals = other.totals.clone();
        size = other.size;
    }

    Log copy() {
        return new Log(this);
    }

    /** The log contains the entries above this index. */
    long base() {
        return packed.base();
    }

    /** Index of the last entry, or the base. */
    long last() {
        return packed.last() + size;
    }

    /** Whether {@code index} is held. */
    boolean holds(long index) {
        return index > base() && index <= last();
    }

    Entry get(long index) {
        if (!holds(index)) {
            throw new InvariantViolation("I2", "entry " + index + " wanted of " + base() + ".." + last());
        }
        return index > packed.last() ? ring[slot(index)] : packed.get(index);
    }

    private int slot(long index) {
        return (int) index & (ring.length - 1);
    }

    void append(Entry entry) {
        if (entry.index() != last() + 1) {
            throw new InvariantViolation("I2", "entry " + entry.index() + " appended after " + last());
        }
        if (size == ring.length) {
            resize(ring.length << 1);
        }
        long total = totalThrough(last()) + entry.weightBytes();
        size++;
        ring[slot(entry.index())] = entry;
        totals[slot(entry.index())] = total;
        // Entries and free blocks together stay within the limit of the log.
        packed.keepFreeAtMost(logBytesMax - (total - totalThrough(base())));
    }

    /** Weight of everything appended through {@code index}, which is the base or held. */
    private long totalThrough(long index) {
        return index > packed.last() ? totals[slot(index)] : packed.totalThrough(index);
    }

    private void resize(int capacity) {
        Entry[] resized = new Entry[capacity];
        long[] resizedTotals = new long[capacity];
        for (long index = packed.last() + 1; index <= last(); index++) {
            resized[(int) index & (capacity - 1)] = ring[slot(index)];
            resizedTotals[(int) index & (capacity - 1)] = totals[slot(index)];
        }
        ring = resized;
        totals = resizedTotals;
    }

    /** Replaces the ring by a smaller one when more than three quarters of it are unused after a burst. */
    private void shrink() {
        if (ring.length > CAPACITY_KEPT && size < ring.length / 4) {
            resize(Math.max(CAPACITY_KEPT, 4 * Integer.highestOneBit(size)));
        }
    }

    /** Moves the entries up to {@code index} into blocks. They are unlikely to be read again. */
    void packUpTo(long index) {
        while (size > 0 && packed.last() < index) {
            int slot = slot(packed.last() + 1);
            packed.append(ring[slot]);
            ring[slot] = NONE;
            size--;
        }
        shrink();
    }

    /** Drops every entry above {@code to}. */
    void truncate(long to) {
        if (to < base() || to > last()) {
            throw new InvariantViolation("I6", "truncation to " + to + " of " + base() + ".." + last());
        }
        while (size > 0 && last() > to) {
            ring[slot(last())] = NONE;
            size--;
        }
        if (to < packed.last()) {
            packed.truncate(to);
        }
        shrink();
    }

    /** Drops every entry up to {@code index}, which becomes the base. */
    void dropUpTo(long index) {
        if (index > last()) {
            throw new InvariantViolation("I2", "base " + index + " wanted beyond last " + last());
        }
        if (index > base()) {
            packUpTo(index);
            packed.dropUpTo(index);
        }
    }

    /** Drops everything; the log continues after {@code index}. */
    void restartAfter(long index) {
        truncate(base());
        packed.restartAfter(index);
    }

    /**
     * The lowest base above which at most {@code entriesMax} entries up to {@code through} would be left, and
     * at most {@code bytesMax} of {@link Entry#weightBytes()}.
     */
    long baseKeeping(long through, int entriesMax, long bytesMax) {
        long low = Math.max(base(), through - entriesMax);
        long high = Math.max(low, through);
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (weightBytes(middle + 1, through) > bytesMax) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Entries {@code from..to}, fewer when they weigh more than {@code bytesMax}, but at least one if there
     * is any.
     */
    List<Entry> slice(long from, long to, int bytesMax) {
        List<Entry> slice = new ArrayList<>((int) Math.max(0, Math.min(64, to - from + 1)));
        long bytes = 0;
        for (long index = from; index <= to; index++) {
            bytes += weightBytes(index, index);
            if (bytes > bytesMax && !slice.isEmpty()) {
                break;
            }
            slice.add(get(index));
        }
        return slice;
    }

    /** Sum of {@link Entry#weightBytes()} over {@code from..last}. */
    long weightBytesFrom(long from) {
        return weightBytes(from, last());
    }

    /** Sum of {@link Entry#weightBytes()} over what is held of {@code from..to}. */
    long weightBytes(long from, long to) {
        long after = Math.max(from - 1, base());
        long through = Math.min(to, last());
        return through <= after ? 0 : totalThrough(through) - totalThrough(after);
    }

    /** Sum of {@link Entry#weightBytes()} over the whole log. */
    long weightBytes() {
        return weightBytesFrom(base() + 1);
    }

    /** How many entries the ring keeps reachable: those that are not packed, and no others. */
    int entriesInRing() {
        int found = 0;
        for (Entry entry : ring) {
            found += entry == null || entry == NONE ? 0 : 1;
        }
        return found;
    }

    /** The size of all blocks, used or free. */
    long blockBytes() {
        return packed.memoryBytes();
    }

    /** How many entries fit before the ring grows. */
    int capacity() {
        return ring.length;
    }

    /** Whether the last entry is a StopSign (I12: nothing follows it in its epoch). */
    boolean endsInStopSign() {
        return holds(last()) && get(last()).payload() instanceof Payload.StopSign;
    }

    long fingerprint(long hash) {
        long h = Fingerprint.add(hash, base());
        for (long index = base() + 1; index <= last(); index++) {
            h = Fingerprint.add(h, get(index));
        }
        return h;
    }
}
