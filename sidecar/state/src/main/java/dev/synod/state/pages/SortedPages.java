package dev.synod.state.pages;

import dev.synod.bytes.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * Sorted elements of any length in the pages of a {@link PagePool}. An element is a byte string that begins
 * with its key. The caller defines the order: it finds a place with {@link #seek} and inserts there.
 *
 * <p>Not thread-safe, but another thread may read a {@link #capture()}.
 */
public final class SortedPages {
    final Records records;
    final Chains chains;
    private final PagePool pool;
    private long size;
    private long changes;
    private boolean captured;

    /** No elements. */
    public SortedPages(PagePool pool) {
        this(pool, new Records(pool), new Records(pool));
    }

    private SortedPages(PagePool pool, Records records, Records pieces) {
        this.pool = pool;
        this.records = records;
        chains = new Chains(pieces, pool.pageBytes());
    }

    /**
     * The memory that an element of this length takes at most: pages are more than 76 % full, and their
     * objects and lists add less than 1 %. The sum does not include up to 14 pages. It depends neither on the
     * layout nor on the size of pages in a test.
     */
    public static long memoryOf(int length) {
        return Math.ceilDiv(4 * Chains.storedBytes(length), 3);
    }

    /** The number of elements. */
    public long size() {
        return size;
    }

    /** A cursor at the first element. */
    public Cursor first() {
        return new Cursor(this, 0);
    }

    /** A cursor after the last element. */
    public Cursor end() {
        return new Cursor(this, records.end());
    }

    /** A cursor at the first element that is not before {@code key}, or after the last element. */
    public Cursor seek(Probe key) {
        return new Cursor(this, records.seek((page, slot) -> {
            int start = page.start(slot);
            byte[] longKey = chains.isLarge(page.end(slot) - start) ? longKeyOf(page, slot) : null;
            return longKey == null ? key.compareTo(page.array, start) : key.compareTo(longKey, 0);
        }));
    }

    /** A copy of the key of a large element; null if its head contains the whole key. */
    byte @Nullable [] longKeyOf(Page page, int slot) {
        Chains.Chain chain = Chains.of(page.array, page.end(slot));
        if (chain.keyBytes() <= chains.headBytes()) {
            return null;
        }
        var key = new byte[chain.keyBytes()];
        System.arraycopy(page.array, page.start(slot), key, 0, chains.headBytes());
        chains.visit(chain, 0, key.length, false,
                (array, from, length, before) -> System.arraycopy(array, from, key, before, length));
        return key;
    }

    /** Captures the current elements. This copies the list of pages, and no page. */
    public Capture capture() {
        pool.collect();
        var copy = new SortedPages(pool, records.capture(), chains.pieces().capture());
        copy.size = size;
        copy.captured = true;
        return new Capture(copy);
    }

    /** Ends a capture, and makes its cursors invalid. */
    void giveBack() {
        changes++;
        records.giveBack();
        chains.pieces().giveBack();
    }

    /** The number of changes; a cursor is valid while it stays the same. */
    long changes() {
        return changes;
    }

    /** Prepares a change that adds {@code elements}, which may be negative. */
    void change(int elements) {
        if (captured) {
            throw new IllegalStateException("a capture cannot be changed");
        }
        pool.collect();
        changes++;
        size += elements;
    }

    /** The record for an element. It stores the chain of a large element. */
    ByteWriter recordOf(ByteWriter element, int keyBytes) {
        return chains.isLarge(element.size()) ? chains.add(element, keyBytes) : element;
    }
}
