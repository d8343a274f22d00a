package dev.synod.state.pages;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The pages of one state. It keeps free pages for reuse, but not many more than the state uses: that is
 * enough to copy every page while a capture is open.
 *
 * <p>It belongs to the thread that changes the state. Only {@link Capture#close()} reaches it from other
 * threads.
 */
public final class PagePool {
    /** The size of a page outside tests. */
    public static final int PAGE_BYTES = 8 << 10;

    /** The smallest size of a page. */
    public static final int PAGE_BYTES_MIN = 256;

    /** Free pages that even a small state keeps. */
    private static final int SPARE_PAGES = 64;

    private static final byte GARBAGE = (byte) 0xA5;

    private final int pageBytes;
    private final boolean overwritesFreed;
    private final ArrayDeque<Page> free = new ArrayDeque<>();
    /** The pages of closed captures. Guarded by itself. */
    private final List<PageList> returned = new ArrayList<>();
    private volatile boolean anyReturned;
    private int livePages;
    /** The pages that the state or a capture refers to. */
    private int usedPages;
    private long createdPages;

    /** A pool with pages of {@link #PAGE_BYTES}. */
    public PagePool() {
        this(PAGE_BYTES, false);
    }

    /**
     * A pool for tests.
     *
     * @param pageBytes {@link #PAGE_BYTES_MIN} to {@link #PAGE_BYTES}
     * @param overwritesFreed whether a free page is filled with garbage, so that a later read of it is found
     */
    public PagePool(int pageBytes, boolean overwritesFreed) {
        if (pageBytes < PAGE_BYTES_MIN || pageBytes > PAGE_BYTES) {
            throw new IllegalArgumentException(
                    "a page of " + pageBytes + " bytes; allowed: " + PAGE_BYTES_MIN + " to " + PAGE_BYTES);
        }
        this.pageBytes = pageBytes;
        this.overwritesFreed = overwritesFreed;
    }

    int pageBytes() {
        return pageBytes;
    }

    /** The number of pages with current elements. */
    public int livePages() {
        return livePages;
    }

    /** The size of the pages with current elements. */
    public long liveBytes() {
        return (long) livePages * pageBytes;
    }

    /** The size of the pages that only open captures need. */
    public long capturedBytes() {
        collect();
        return (long) (usedPages - livePages) * pageBytes;
    }

    /** The number of pages that were allocated because none was free. */
    public long createdPages() {
        return createdPages;
    }

    /** Leaves all free pages to the garbage collector. */
    public void trim() {
        collect();
        free.clear();
    }

    /** An empty page for current elements. */
    Page take() {
        Page page = free.pollLast();
        if (page == null) {
            page = new Page(pageBytes);
            createdPages++;
        }
        page.references = 1;
        livePages++;
        usedPages++;
        return page;
    }

    /** The page no longer has current elements. Captures may still need it. */
    void retire(Page page) {
        livePages--;
        release(page);
    }

    private void release(Page page) {
        page.references--;
        if (page.references == 0) {
            usedPages--;
            page.clear();
            if (overwritesFreed) {
                Arrays.fill(page.array, GARBAGE);
            }
            free.addLast(page);
        }
        while (free.size() > livePages + SPARE_PAGES) {
            free.removeFirst();
        }
    }

    /** Takes back the pages of a closed capture. Any thread may call it. */
    void giveBack(PageList pages) {
        synchronized (returned) {
            returned.add(pages);
            anyReturned = true;
        }
    }

    /** Releases the pages that were given back. */
    void collect() {
        if (!anyReturned) {
            return;
        }
        synchronized (returned) {
            for (PageList pages : returned) {
                for (int i = 0; i < pages.size(); i++) {
                    release(pages.get(i));
                }
            }
            returned.clear();
            anyReturned = false;
        }
    }
}
