package dev.synod.state.pages;

/**
 * The elements that {@link SortedPages} had at one time. Any thread may use it, but only one at a time, and
 * that includes {@link #close()}. A capture that is never closed does no harm: the garbage collector frees
 * its pages instead of the pool.
 */
public final class Capture implements AutoCloseable {
    private final SortedPages elements;
    private boolean closed;

    Capture(SortedPages elements) {
        this.elements = elements;
    }

    /** The number of elements. */
    public long size() {
        return elements.size();
    }

    /**
     * A cursor at the first element, for reading.
     *
     * @throws IllegalStateException if the capture is closed
     */
    public Cursor first() {
        if (closed) {
            throw new IllegalStateException("the capture is closed");
        }
        return elements.first();
    }

    /** Lets the pool reuse the pages that only this capture needs. Further calls do nothing. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            elements.giveBack();
        }
    }
}
