package dev.synod.state.pages;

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
    private int count;
    private int recordBytes;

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
        int at = array.length - (slot + 1) * SLOT_BYTES;
        return array[at] & 0xFF | (array[at + 1] & 0xFF) << Byte.SIZE;
    }

    private void setEnd(int slot, int end) {
        int at = array.length - (slot + 1) * SLOT_BYTES;
        array[at] = (byte) end;
        array[at + 1] = (byte) (end >>> Byte.SIZE);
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

    void remove(int slot) {
        int start = start(slot);
        int length = end(slot) - start;
        count--;
        recordBytes -= length;
        System.arraycopy(array, start + length, array, start, recordBytes - start);
        for (int i = slot; i < count; i++) {
            setEnd(i, end(i + 1) - length);
        }
    }

    void copyFrom(Page other) {
        System.arraycopy(other.array, 0, array, 0, array.length);
        count = other.count;
        recordBytes = other.recordBytes;
    }

    void clear() {
        count = 0;
        recordBytes = 0;
    }
}
