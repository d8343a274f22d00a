package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.LittleEndian;
import dev.synod.state.pages.Cursor;

/**
 * A version of a key without its value, as it is read from a page or written to one.
 *
 * <p>In a page, a version consists of the key, the revision, the end, three numbers of variable length, and
 * the value. A snapshot has numbers of eight bytes instead, and a deletion is an element of its own there. In
 * a page, a deletion only sets the end of the deleted version, so a full state has space for it.
 *
 * @param key the key
 * @param modRevision the revision of the put
 * @param endRevision the revision of the next put or of the deletion; {@link #CURRENT} if there was none
 * @param deleted whether it ended with a deletion
 * @param createRevision the revision of the put that created the key
 * @param number the number of puts since then, including that one
 * @param session the session that it is bound to; 0 for none
 * @param valueBytes the length of the value
 */
record Version(Key key, long modRevision, long endRevision, boolean deleted, long createRevision, long number,
        long session, int valueBytes) {
    /** The end of a version that has not ended. */
    static final long CURRENT = Cursor.NEVER;

    /** The size of a version in a snapshot, without its key and value. */
    private static final int FORM_BYTES = 40;

    /** A byte of a number of variable length has seven bits of it, and a bit that says that more follow. */
    private static final int DIGIT_BITS = 7;
    private static final int MORE = 1 << DIGIT_BITS;

    // The form in a page.

    static Version at(Cursor cursor) {
        byte[] array = cursor.array();
        Key key = Key.at(array, cursor.from());
        var reader = new ByteReader(array, cursor.from() + key.storedBytes(), array.length);
        long modRevision = reader.readLong();
        return new Version(key, modRevision, reader.readLong(), reader.readBoolean(),
                modRevision - readNumber(reader), readNumber(reader), readNumber(reader),
                cursor.length() - (reader.position() - cursor.from()));
    }

    /** The revision of the version that begins at {@code from}. */
    static long modRevisionAt(byte[] array, int from) {
        return LittleEndian.getLong(array, Key.endOf(array, from));
    }

    /** The end of the version at the cursor. */
    static long endRevisionAt(Cursor cursor) {
        return LittleEndian.getLong(cursor.array(), Key.endOf(cursor.array(), cursor.from()) + Long.BYTES);
    }

    /** Whether the version at the cursor was the current one at {@code revision}. */
    static boolean isVisibleAt(Cursor cursor, long revision) {
        byte[] array = cursor.array();
        int at = Key.endOf(array, cursor.from());
        return LittleEndian.getLong(array, at) <= revision
                && revision < LittleEndian.getLong(array, at + Long.BYTES);
    }

    /** Writes all fields before the value. */
    void writeHead(ByteWriter writer) {
        key.write(writer);
        writer.writeLong(modRevision);
        writer.writeLong(endRevision);
        writer.writeBoolean(deleted);
        writeNumber(writer, modRevision - createRevision);
        writeNumber(writer, number);
        writeNumber(writer, session);
    }

    /** The number of bytes that {@link #writeHead} writes. The end does not change it. */
    int headBytes() {
        return key.storedBytes() + 2 * Long.BYTES + 1 + bytesOf(modRevision - createRevision)
                + bytesOf(number)
                + bytesOf(session);
    }

    private static void writeNumber(ByteWriter writer, long number) {
        long rest = number;
        while (rest >>> DIGIT_BITS != 0) {
            writer.writeByte((int) rest | MORE);
            rest >>>= DIGIT_BITS;
        }
        writer.writeByte((int) rest);
    }

    private static long readNumber(ByteReader reader) {
        long number = 0;
        for (int shift = 0;; shift += DIGIT_BITS) {
            int digit = reader.readByte();
            number |= (long) (digit & MORE - 1) << shift;
            if (digit < MORE) {
                return number;
            }
        }
    }

    private static int bytesOf(long number) {
        return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(number | 1), DIGIT_BITS);
    }

    // The form in a snapshot.

    int formBytes() {
        return FORM_BYTES + key.length() + valueBytes;
    }

    /** Writes the element of this version, whose value is at the cursor. */
    void writeForm(ByteWriter writer, Cursor cursor) {
        writeFormBeforeValue(writer);
        cursor.copyTo(writer, cursor.length() - valueBytes, valueBytes);
        writer.writeLong(session);
    }

    void writeForm(ByteWriter writer, Bytes value) {
        writeFormBeforeValue(writer);
        writer.writeBytes(value);
        writer.writeLong(session);
    }

    private void writeFormBeforeValue(ByteWriter writer) {
        writeChange(writer, modRevision, false);
        writer.writeLong(createRevision);
        writer.writeLong(number);
        writer.writeNaturalInt(valueBytes);
    }

    /** Writes the element of the deletion that ended this version. */
    void writeDeletion(ByteWriter writer) {
        writeChange(writer, endRevision, true);
    }

    private void writeChange(ByteWriter writer, long revision, boolean deletion) {
        writer.writeByte(ElementCodec.VERSION);
        key.write(writer);
        writer.writeLong(revision);
        writer.writeBoolean(deletion);
    }

    // Its life.

    boolean isCurrent() {
        return endRevision == CURRENT;
    }

    Version endedAt(long revision, boolean byDeletion) {
        return new Version(key, modRevision, revision, byDeletion, createRevision, number, session,
                valueBytes);
    }

    /** A copy of the value at the cursor. */
    byte[] valueAt(Cursor cursor) {
        return cursor.copy(cursor.length() - valueBytes, valueBytes);
    }

    KeyValue with(Bytes value) {
        return new KeyValue(key.text(), value, createRevision, modRevision, number, session);
    }
}
