package dev.synod.state.pages;

import dev.synod.bytes.LittleEndian;

/**
 * Records without gaps from the start of an array, and a table with the end of each record from the end of
 * the array backwards. The number of a record is its slot.
 */
final class Page {
    /** The size of an entry of the table. */
    static final int SLOT_BYTES = 2;

    final byte[] array;
    /**
     * The number of lists that contain this page. A page in more than one list must not change. Only the
     * thread of the pool uses this field.
     */
    int references;
    /** The elements that have not ended, for {@link Cursor#census}; valid from {@link #aliveFrom} on. */
    int alive;
    /** The last time at which an element began or ended. Each change of the page resets it. */
    long aliveFrom = Cursor.NEVER;
    private int count;
    private int recordBytes;
    /** A copy of the first entry of the table, which saves a search one cache miss for each page. */
    private int firstEnd;

    Page(int bytes) {
        array = new byte[bytes];
    }

    int count() {
        return count;
    }

    /** The bytes of the records and of the table. */
    int usedBytes() {
        return recordBytes + count * SLOT_BYTES;
    }

    boolean fits(int length) {
        return usedBytes() + length + SLOT_BYTES <= array.length;
    }

    int start(int slot) {
        return slot == 0 ? 0 : end(slot - 1);
    }

    int end(int slot) {
        return slot == 0 ? firstEnd : LittleEndian.getShort(array, array.length - (slot + 1) * SLOT_BYTES);
    }

    private void setEnd(int slot, int end) {
        firstEnd = slot == 0 ? end : firstEnd;
        LittleEndian.putShort(array, array.length - (slot + 1) * SLOT_BYTES, end);
    }

    /** Inserts a record that {@link #fits}. */
    void insert(int slot, byte[] source, int from, int length) {
        int start = start(slot);
        if (slot < count) {
            System.arraycopy(array, start, array, start + length, recordBytes - start);
        }
        System.arraycopy(source, from, array, start, length);
        for (int i = count; i > slot; i--) {
            setEnd(i, end(i - 1) + length);
        }
        setEnd(slot, start + length);
        count++;
        recordBytes += length;
    }

    /** Removes {@code records} records, at least one, from {@code slot} on. */
    void remove(int slot, int records) {
        int start = start(slot);
        int length = end(slot + records - 1) - start;
        count -= records;
        recordBytes -= length;
        System.arraycopy(array, start + length, array, start, recordBytes - start);
        for (int i = slot; i < count; i++) {
            setEnd(i, end(i + records) - length);
        }
    }

    void copyFrom(Page other) {
        System.arraycopy(other.array, 0, array, 0, array.length);
        count = other.count;
        firstEnd = other.firstEnd;
        recordBytes = other.recordBytes;
    }

    void clear() {
        aliveFrom = Cursor.NEVER;
        count = 0;
        recordBytes = 0;
    }
}
