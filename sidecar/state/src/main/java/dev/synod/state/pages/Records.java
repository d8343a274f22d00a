package dev.synod.state.pages;

/**
 * A sequence of small records in pages. A position is the index of a page and a slot, in one number, and is
 * valid until the next {@link #insert} or {@link #remove}.
 *
 * <p>Invariants: no page is empty, a record takes at most an eighth of a page, and any eight adjacent pages
 * hold more than seven pages that are seven eighths full. So the pages are more than 76 % full after any
 * history, except for the last seven.
 */
final class Records {
    /** The position before the first record. */
    static final long NONE = -1;

    /** A record takes at most one part of this many of a page. */
    private static final int RECORD_PART = 8;

    /** This many adjacent pages are merged when one page less is enough for them. */
    private static final int WINDOW_PAGES = 8;

    /** Compares a key with a record, as {@link Probe} does. */
    @FunctionalInterface
    interface Order {
        int compareTo(Page page, int slot);
    }

    private final PagePool pool;
    private final PageList pages;
    /** A page with fewer used bytes has space for any record. */
    private final int filledBytes;

    Records(PagePool pool) {
        this(pool, new PageList());
    }

    private Records(PagePool pool, PageList pages) {
        this.pool = pool;
        this.pages = pages;
        filledBytes = pool.pageBytes() - pool.pageBytes() / RECORD_PART;
    }

    /** The length of the largest record in pages of this size. */
    static int lengthMax(int pageBytes) {
        return pageBytes / RECORD_PART - Page.SLOT_BYTES;
    }

    // Reading.

    private static long position(int index, int slot) {
        return (long) index << Integer.SIZE | slot;
    }

    private static int indexOf(long position) {
        return (int) (position >> Integer.SIZE);
    }

    static int slotOf(long position) {
        return (int) position;
    }

    Page pageOf(long position) {
        return pages.get(indexOf(position));
    }

    /** The position after the last record. */
    long end() {
        return position(pages.size(), 0);
    }

    long next(long position) {
        if (position == NONE) {
            return 0;
        }
        boolean last = slotOf(position) + 1 == pageOf(position).count();
        return last ? position(indexOf(position) + 1, 0) : position + 1;
    }

    static long startOfNextPage(long position) {
        return position(indexOf(position) + 1, 0);
    }

    long previous(long position) {
        if (position == 0 || slotOf(position) > 0) {
            return position - 1;
        }
        int index = indexOf(position) - 1;
        return position(index, pages.get(index).count() - 1);
    }

    /** The position of the first record that is not before the key. */
    long seek(Order key) {
        int low = 0;
        int high = pages.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (key.compareTo(pages.get(middle), 0) > 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0 ? 0 : seekIn(low - 1, key);
    }

    /** Searches a page whose first record is before the key. */
    private long seekIn(int index, Order key) {
        Page page = pages.get(index);
        int low = 1;
        int high = page.count();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (key.compareTo(page, middle) > 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == page.count() ? position(index + 1, 0) : position(index, low);
    }

    // Changing.

    /** Inserts the first {@code length} bytes of {@code record} before the record at {@code position}. */
    void insert(long position, byte[] record, int length) {
        int index = indexOf(position);
        int slot = slotOf(position);
        if (slot == 0 && index > 0 && pages.get(index - 1).fits(length)) {
            Page before = writable(index - 1);
            before.insert(before.count(), record, 0, length);
        } else if (index == pages.size()) {
            pages.add(index, pool.take());
            pages.get(index).insert(0, record, 0, length);
            merge(index, index);
        } else if (insertOrSplit(index, slot, record, length)) {
            merge(index, index + 1);
        }
    }

    void replace(long position, byte[] record, int length) {
        int index = indexOf(position);
        writable(index).remove(slotOf(position), 1);
        insertOrSplit(index, slotOf(position), record, length);
        merge(index, index + 1);
    }

    void remove(long position) {
        int index = indexOf(position);
        if (pages.get(index).count() == 1) {
            pool.retire(pages.remove(index));
        } else {
            writable(index).remove(slotOf(position), 1);
        }
        merge(index, index);
    }

    void removeAllBefore(long position) {
        for (int i = indexOf(position); i > 0; i--) {
            pool.retire(pages.remove(0));
        }
        if (slotOf(position) > 0) {
            writable(0).remove(0, slotOf(position));
            merge(0, 0);
        }
    }

    /** The page of a record whose bytes are about to change in place. */
    Page writablePageOf(long position) {
        return writable(indexOf(position));
    }

    /** Replaces a page that a capture needs with a copy. */
    private Page writable(int index) {
        Page page = pages.get(index);
        if (page.references == 1) {
            page.aliveFrom = Cursor.NEVER;
            return page;
        }
        Page copy = pool.take();
        copy.copyFrom(page);
        pages.set(index, copy);
        pool.retire(page);
        return copy;
    }

    /** Returns whether the page was split. */
    private boolean insertOrSplit(int index, int slot, byte[] record, int length) {
        if (pages.get(index).fits(length)) {
            writable(index).insert(slot, record, 0, length);
            return false;
        }
        spread(index, 1, pages.get(index).usedBytes() / 2 + 1);
        int left = pages.get(index).count();
        if (slot <= left) {
            pages.get(index).insert(slot, record, 0, length);
        } else {
            pages.get(index + 1).insert(slot - left, record, 0, length);
        }
        return true;
    }

    /** Restores the invariant for all windows that contain a page from {@code first} to {@code last}. */
    private void merge(int first, int last) {
        int start = Math.max(0, first - WINDOW_PAGES + 1);
        int lastStart = last;
        int next = start;
        int bytes = 0;
        while (start <= lastStart && start + WINDOW_PAGES <= pages.size()) {
            while (next < start + WINDOW_PAGES) {
                bytes += pages.get(next++).usedBytes();
            }
            if (bytes > (WINDOW_PAGES - 1) * filledBytes) {
                bytes -= pages.get(start++).usedBytes();
                continue;
            }
            spread(start, WINDOW_PAGES, Math.ceilDiv(bytes, Math.ceilDiv(bytes, filledBytes)));
            lastStart = Math.max(lastStart, start + WINDOW_PAGES - 1);
            start = Math.max(0, start - WINDOW_PAGES + 1);
            next = start;
            bytes = 0;
        }
    }

    /** Moves the records of some pages to new pages, and fills each of them to {@code bytesEach}. */
    private void spread(int first, int count, int bytesEach) {
        int index = first;
        Page target = pool.take();
        pages.add(index++, target);
        for (int i = 0; i < count; i++) {
            Page source = pages.remove(index);
            for (int slot = 0; slot < source.count(); slot++) {
                if (target.usedBytes() >= bytesEach) {
                    target = pool.take();
                    pages.add(index++, target);
                }
                int start = source.start(slot);
                target.insert(target.count(), source.array, start, source.end(slot) - start);
            }
            pool.retire(source);
        }
    }

    // Captures.

    /** The current records, for reading only. They do not change until {@link #giveBack()}. */
    Records capture() {
        for (int i = 0; i < pages.size(); i++) {
            pages.get(i).references++;
        }
        return new Records(pool, pages.copy());
    }

    /** Ends a capture. */
    void giveBack() {
        pool.giveBack(pages);
    }
}
