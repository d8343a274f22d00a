package dev.synod.state;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.LittleEndian;
import dev.synod.state.pages.Cursor;
import dev.synod.state.pages.PagePool;
import dev.synod.state.pages.SortedPages;

/**
 * Pairs of a number and a key in pages, sorted in that order. The number is a revision or a session. The
 * index is derived from the versions, and is not part of a snapshot.
 */
final class KeyIndex {
    private static final Key LOWEST = new Key("");

    private final SortedPages pairs;
    private final ByteWriter scratch = new ByteWriter(0);

    KeyIndex(PagePool pool) {
        pairs = new SortedPages(pool);
    }

    /** The memory of one pair. */
    static long memoryOf(Key key) {
        return SortedPages.memoryOf(Long.BYTES + key.storedBytes());
    }

    static long numberAt(Cursor pair) {
        return LittleEndian.getLong(pair.array(), pair.from());
    }

    static Key keyAt(Cursor pair) {
        return Key.at(pair.array(), pair.from() + Long.BYTES);
    }

    /** The first pair that has this number or a higher one. */
    Cursor from(long number) {
        return seek(number, LOWEST);
    }

    /** Adds a pair that the index does not have. */
    void add(long number, Key key) {
        scratch.clear();
        scratch.writeLong(number);
        key.write(scratch);
        seek(number, key).insert(scratch, scratch.size());
    }

    /** Removes a pair that the index has. */
    void remove(long number, Key key) {
        seek(number, key).remove();
    }

    private Cursor seek(long number, Key key) {
        return pairs.seek((array, from) -> {
            int order = Long.compare(number, LittleEndian.getLong(array, from));
            return order != 0 ? order : key.compareTo(array, from + Long.BYTES);
        });
    }
}
