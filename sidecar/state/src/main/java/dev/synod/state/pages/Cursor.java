package dev.synod.state.pages;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A place in {@link SortedPages}: at an element, before the first one, or after the last one. Every change
 * makes all cursors invalid, and also the arrays and readers that they returned; only {@link #overwrite}
 * keeps its own cursor valid. An invalid cursor throws {@link IllegalStateException}, and so does a cursor
 * that is asked for an element where there is none.
 */
public final class Cursor {
    /** The end of an element that has not ended. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Reads a time from the element at a cursor. */
    @FunctionalInterface
    public interface Time {
        long of(Cursor element);
    }

    private final SortedPages elements;
    private long changes;
    private long position;
    private @Nullable Page page;
    private Chains.@Nullable Chain chain;
    private byte @Nullable [] longKey;
    private int start;
    private int length;

    Cursor(SortedPages elements, long position) {
        this.elements = elements;
        changes = elements.changes();
        moveTo(position);
    }

    private void moveTo(long next) {
        position = next;
        page = null;
        chain = null;
        longKey = null;
        if (next == Records.NONE || next == elements.records.end()) {
            return;
        }
        int slot = Records.slotOf(next);
        page = elements.records.pageOf(next);
        start = page.start(slot);
        length = page.end(slot) - start;
        if (elements.chains.isLarge(length)) {
            chain = Chains.of(page.array, start + length);
            length = chain.length();
            longKey = elements.longKeyOf(page, slot);
        }
    }

    private void checkValid() {
        if (changes != elements.changes()) {
            throw new IllegalStateException("the cursor is used after a change or after its capture");
        }
    }

    private Page page() {
        checkValid();
        if (page == null) {
            throw new IllegalStateException("the cursor is not at an element");
        }
        return page;
    }

    // Moving.

    /** Whether the cursor is at an element. */
    public boolean exists() {
        checkValid();
        return page != null;
    }

    /** Moves to the next element, or stays after the last one. Returns {@link #exists()}. */
    public boolean next() {
        if (exists() || position == Records.NONE) {
            moveTo(elements.records.next(position));
        }
        return page != null;
    }

    /** Moves to the previous element, or stays before the first one. Returns {@link #exists()}. */
    public boolean previous() {
        if (exists() || position != Records.NONE) {
            moveTo(elements.records.previous(position));
        }
        return page != null;
    }

    // Reading.

    /** Whether the cursor is at an element with this key. */
    public boolean isAt(Probe key) {
        return exists() && key.compareTo(array(), from()) == 0;
    }

    /** An array that contains at least the key of the element, from {@link #from()}. Do not change it. */
    public byte[] array() {
        byte[] array = page().array;
        return longKey == null ? array : longKey;
    }

    /** The position at which the element begins in {@link #array()}. */
    public int from() {
        return longKey == null ? start : 0;
    }

    /** The length of the element. */
    public int length() {
        page();
        return length;
    }

    /** A reader of the whole element. It copies a large element. */
    public ByteReader read() {
        byte[] array = page().array;
        return chain == null ? new ByteReader(array, start, start + length) : new ByteReader(copy(0, length));
    }

    /** A copy of {@code count} bytes of the element, from {@code offset}. */
    public byte[] copy(int offset, int count) {
        var copy = new byte[count];
        visit(page(), offset, count, false,
                (array, from, part, before) -> System.arraycopy(array, from, copy, before, part));
        return copy;
    }

    /** Appends {@code count} bytes of the element, from {@code offset}, to {@code writer}. */
    public void copyTo(ByteWriter writer, int offset, int count) {
        visit(page(), offset, count, false,
                (array, from, part, before) -> writer.writeBytes(array, from, part));
    }

    private void visit(Page head, int offset, int count, boolean writes, Chains.Visitor visitor) {
        Objects.checkFromIndexSize(offset, count, length);
        int inHead = chain == null ? count : Math.min(count, elements.chains.headBytes() - offset);
        if (inHead > 0) {
            visitor.visit(head.array, start + offset, inHead, 0);
        }
        if (chain != null) {
            elements.chains.visit(chain, offset, count, writes, visitor);
        }
    }

    /**
     * The result of {@link #census}.
     *
     * @param alive the number of counted elements
     * @param lastChange the last time at which any element on the way began or ended; 0 if there is none
     */
    public record Census(int alive, long lastChange) {}

    /**
     * Moves forward to {@code end}, and counts the elements on the way that have begun at {@code time} and
     * have not ended. A page remembers its count until it changes, so all calls must pass the same functions.
     */
    public Census census(Cursor end, long time, Time begins, Time ends) {
        end.checkValid();
        int count = 0;
        long latest = 0;
        while (exists() && position < end.position) {
            Page current = page();
            long stop = Math.min(Records.startOfNextPage(position), end.position);
            boolean isWhole = Records.slotOf(position) == 0 && Records.slotOf(stop) == 0;
            if (isWhole && current.aliveFrom <= time) {
                count += current.alive;
                latest = Math.max(latest, current.aliveFrom);
                moveTo(stop);
                continue;
            }
            int alive = 0;
            long lastChange = 0;
            for (; position < stop; next()) {
                long began = begins.of(this);
                long ended = ends.of(this);
                count += began <= time && time < ended ? 1 : 0;
                alive += ended == NEVER ? 1 : 0;
                lastChange = Math.max(lastChange, ended == NEVER ? began : ended);
            }
            if (isWhole) {
                current.alive = alive;
                current.aliveFrom = lastChange;
            }
            latest = Math.max(latest, lastChange);
        }
        return new Census(count, latest);
    }

    // Changing.

    /**
     * Inserts an element before the one at the cursor, or after the last one. The caller keeps the order.
     *
     * @param element the bytes, which are copied
     * @param keyBytes the number of bytes at its start that a {@link Probe} or {@link #array()} may read
     */
    public void insert(ByteWriter element, int keyBytes) {
        checkValid();
        Objects.checkFromToIndex(0, keyBytes, element.size());
        elements.change(1);
        ByteWriter record = elements.recordOf(element, keyBytes);
        elements.records.insert(position == Records.NONE ? 0 : position, record.array(), record.size());
    }

    /** Replaces the element with another one that has the same place in the order; see {@link #insert}. */
    public void replace(ByteWriter element, int keyBytes) {
        page();
        Objects.checkFromToIndex(0, keyBytes, element.size());
        elements.change(0);
        removeChain();
        ByteWriter record = elements.recordOf(element, keyBytes);
        elements.records.replace(position, record.array(), record.size());
    }

    /** Removes the element. */
    public void remove() {
        page();
        elements.change(-1);
        removeChain();
        elements.records.remove(position);
    }

    /** Removes all elements before the cursor. This is much faster than removing one after the other. */
    public void removeAllBefore() {
        checkValid();
        elements.change(0);
        long end = position == Records.NONE ? 0 : position;
        int removed = 0;
        for (Cursor cursor = elements.first(); cursor.position != end; cursor.next()) {
            cursor.removeChain();
            removed++;
        }
        elements.change(-removed);
        elements.records.removeAllBefore(end);
    }

    private void removeChain() {
        if (chain != null) {
            elements.chains.remove(chain);
        }
    }

    /** Writes {@code bytes} over those of the element from {@code offset}. The order must stay the same. */
    public void overwrite(int offset, ByteWriter bytes) {
        page();
        elements.change(0);
        changes = elements.changes();
        visit(elements.records.writablePageOf(position), offset, bytes.size(), true,
                (array, from, part, before) -> System.arraycopy(bytes.array(), before, array, from, part));
        moveTo(position);
    }
}
