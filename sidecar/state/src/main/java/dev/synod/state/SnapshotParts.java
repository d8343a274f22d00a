package dev.synod.state;

import dev.synod.bytes.ByteWriter;
import dev.synod.state.pages.Capture;
import dev.synod.state.pages.Cursor;
import dev.synod.state.pages.SortedPages;
import java.util.ArrayDeque;

/** The elements of a snapshot that are not written yet. They must be added in the order of their places. */
public final class SnapshotParts {
    /** Elements that follow each other. Later commands do not change them. */
    interface Part {
        /** Writes the next element, and returns whether there are more. */
        boolean writeNext(ByteWriter writer);

        /** Releases the pages of the part. */
        default void close() {}
    }

    private record Paged(Capture capture, Cursor cursor) implements Part {
        @Override
        public boolean writeNext(ByteWriter writer) {
            cursor.copyTo(writer, 0, cursor.length());
            return cursor.next();
        }

        @Override
        public void close() {
            capture.close();
        }
    }

    private record Listed(ArrayDeque<Element> elements) implements Part {
        @Override
        public boolean writeNext(ByteWriter writer) {
            ElementCodec.write(writer, elements.removeFirst());
            return !elements.isEmpty();
        }
    }

    private final ArrayDeque<Part> parts = new ArrayDeque<>();
    private long count;

    SnapshotParts() {}

    /** Adds one element. */
    public void add(StoreElement element) {
        add(new Element.OfStore(element));
    }

    /** Adds the current content of {@code elements}, each of which has its form in a snapshot. */
    public void add(SortedPages elements) {
        if (elements.size() > 0) {
            Capture capture = elements.capture();
            add(new Paged(capture, capture.first()), capture.size());
        }
    }

    void add(Element element) {
        if (!(parts.peekLast() instanceof Listed)) {
            parts.addLast(new Listed(new ArrayDeque<>()));
        }
        ((Listed) parts.getLast()).elements().addLast(element);
        count++;
    }

    /** Adds a part with at least one element. */
    void add(Part part, long elements) {
        parts.addLast(part);
        count += elements;
    }

    /** The number of elements that were added. */
    long count() {
        return count;
    }

    boolean hasNext() {
        return !parts.isEmpty();
    }

    void writeNext(ByteWriter writer) {
        if (!parts.getFirst().writeNext(writer)) {
            parts.removeFirst().close();
        }
    }

    /** Drops the remaining elements. */
    void close() {
        parts.forEach(Part::close);
        parts.clear();
    }
}
