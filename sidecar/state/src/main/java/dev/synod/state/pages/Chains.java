package dev.synod.state.pages;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.LittleEndian;

/**
 * The rest of elements that are too large for one record. Such an element has a head, which stands at its
 * place among the other elements, and a chain of pieces, which are records here. So large elements fill pages
 * as well as small ones do.
 *
 * <p>A head has the length of the largest record, and no other element has. It contains the first bytes of
 * the element, and ends with the number of the first piece, the length of the element, and the length of its
 * key. A piece begins with its number. Numbers only increase.
 */
final class Chains {
    private static final int TRAILER_BYTES = Long.BYTES + 2 * Integer.BYTES;

    /** The end of a head. */
    record Chain(long first, int length, int keyBytes) {}

    /** Receives a range of an element that lies in one record. */
    @FunctionalInterface
    interface Visitor {
        void visit(byte[] array, int from, int length, int bytesBefore);
    }

    private final Records pieces;
    private final int recordBytes;
    private final ByteWriter record = new ByteWriter(0);
    private long nextNumber;

    Chains(Records pieces, int pageBytes) {
        this.pieces = pieces;
        recordBytes = Records.lengthMax(pageBytes);
    }

    /** The bytes that an element takes in pages of the usual size, with their tables. */
    static long storedBytes(int length) {
        int recordBytes = Records.lengthMax(PagePool.PAGE_BYTES);
        if (length < recordBytes) {
            return (long) length + Page.SLOT_BYTES;
        }
        long pieces = piecesOf(length, recordBytes);
        return length + TRAILER_BYTES + Page.SLOT_BYTES + pieces * (Long.BYTES + Page.SLOT_BYTES);
    }

    private static int piecesOf(int length, int recordBytes) {
        return Math.ceilDiv(length - (recordBytes - TRAILER_BYTES), recordBytes - Long.BYTES);
    }

    Records pieces() {
        return pieces;
    }

    /** Whether an element of this length has a chain, and whether a record of this length is a head. */
    boolean isLarge(int length) {
        return length >= recordBytes;
    }

    /** The number of bytes of an element that are in its head. */
    int headBytes() {
        return recordBytes - TRAILER_BYTES;
    }

    /** The chain of the head that ends at {@code end}. */
    static Chain of(byte[] array, int end) {
        var reader = new ByteReader(array, end - TRAILER_BYTES, end);
        return new Chain(reader.readLong(), reader.readInt(), reader.readInt());
    }

    /** Stores the pieces of a large element, and returns its head, which is valid until the next call. */
    ByteWriter add(ByteWriter element, int keyBytes) {
        long first = nextNumber;
        int pieceBytes = recordBytes - Long.BYTES;
        for (int from = headBytes(); from < element.size(); from += pieceBytes) {
            record.clear();
            record.writeLong(nextNumber++);
            record.writeBytes(element.array(), from, Math.min(pieceBytes, element.size() - from));
            pieces.insert(pieces.end(), record.array(), record.size());
        }
        record.clear();
        record.writeBytes(element.array(), 0, headBytes());
        record.writeLong(first);
        record.writeInt(element.size());
        record.writeInt(keyBytes);
        return record;
    }

    void remove(Chain chain) {
        for (int i = piecesOf(chain.length(), recordBytes) - 1; i >= 0; i--) {
            pieces.remove(find(chain.first() + i));
        }
    }

    /**
     * Visits the part of a range of an element that is not in its head, in ascending order.
     *
     * @param writes whether the visitor changes the bytes
     */
    void visit(Chain chain, int from, int length, boolean writes, Visitor visitor) {
        int done = Math.max(0, headBytes() - from);
        if (done >= length) {
            return;
        }
        int pieceBytes = recordBytes - Long.BYTES;
        int offset = from + done - headBytes();
        long position = find(chain.first() + offset / pieceBytes);
        for (int skipped = offset % pieceBytes; done < length; skipped = 0) {
            Page page = writes ? pieces.writablePageOf(position) : pieces.pageOf(position);
            int part = Math.min(length - done, pieceBytes - skipped);
            visitor.visit(page.array, page.start(Records.slotOf(position)) + Long.BYTES + skipped, part,
                    done);
            done += part;
            position = pieces.next(position);
        }
    }

    private long find(long number) {
        return pieces.seek(
                (page, slot) -> Long.compare(number, LittleEndian.getLong(page.array, page.start(slot))));
    }
}
