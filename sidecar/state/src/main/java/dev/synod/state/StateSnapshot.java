package dev.synod.state;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * The state at one index, which can be written as a stream of bytes. Equal states have equal streams with
 * equal chunks.
 *
 * <p>The stream is a sequence of frames, each with a length of four bytes and a body. It contains the header,
 * all elements in the order of their places, and an end with their number and the digest. {@link Restore}
 * reads it.
 *
 * <p>It refers to immutable elements and to pages that the state copies before it changes them, so later
 * commands do not change it. The pages return to the state after the last chunk, or with {@link #close()}.
 * Any thread may call it.
 */
public final class StateSnapshot implements AutoCloseable {
    /**
     * Minimum size of all chunks except the last. A chunk exceeds it by less than the size of the largest
     * element.
     */
    public static final int CHUNK_BYTES = 64 << 10;

    /** Replaces the type of an element at the end of the stream. */
    static final int END = 0xFF;

    private final Element.Header header;
    private final SnapshotParts elements;
    private final long elementBytes;
    private final long digest;
    private boolean begun;
    private boolean ended;
    private boolean closed;

    /** @param elementBytes total size of all encoded elements */
    StateSnapshot(Element.Header header, SnapshotParts elements, long elementBytes, long digest) {
        this.header = header;
        this.elements = elements;
        this.elementBytes = elementBytes;
        this.digest = digest;
    }

    /** The index of the last entry that the state contains. */
    public long index() {
        return header.index();
    }

    /** The digest of the state; see {@link StateMachine#digest()}. */
    public long digest() {
        return digest;
    }

    /** The length of the whole stream. */
    public long lengthBytes() {
        var first = new ByteWriter(128);
        ElementCodec.write(first, header);
        long frames = elements.count() + 2;
        return frames * Integer.BYTES + first.size() + elementBytes + 1 + 2 * Long.BYTES;
    }

    /** Whether the last chunk is still to come. It stays true for a snapshot that was closed before that. */
    public synchronized boolean hasNext() {
        return !ended;
    }

    /**
     * Returns the next chunk of the stream.
     *
     * @throws IllegalStateException if there are no more chunks, or if the snapshot is closed
     */
    public synchronized Bytes next() {
        if (ended || closed) {
            throw new IllegalStateException("the snapshot at " + index() + " has no more chunks");
        }
        var writer = new ByteWriter(CHUNK_BYTES + 1_024);
        while (!ended && writer.size() < CHUNK_BYTES) {
            writeFrame(writer);
        }
        return Bytes.of(writer.toArray());
    }

    /** Gives up the remaining chunks, so that the state can reuse their pages. Further calls do nothing. */
    @Override
    public synchronized void close() {
        closed = true;
        elements.close();
    }

    /** Passes all remaining chunks to {@code sink}. */
    public void writeTo(Consumer<Bytes> sink) {
        while (hasNext()) {
            sink.accept(next());
        }
    }

    /** The remaining chunks, each created when it is needed. They can be iterated once. */
    public Iterable<Bytes> chunks() {
        return () -> new Iterator<>() {
            @Override
            public boolean hasNext() {
                return StateSnapshot.this.hasNext();
            }

            @Override
            public Bytes next() {
                return StateSnapshot.this.next();
            }
        };
    }

    private void writeFrame(ByteWriter writer) {
        int at = writer.size();
        writer.writeInt(0);
        if (!begun) {
            ElementCodec.write(writer, header);
            begun = true;
        } else if (elements.hasNext()) {
            elements.writeNext(writer);
        } else {
            writer.writeByte(END);
            writer.writeLong(elements.count());
            writer.writeLong(digest);
            ended = true;
        }
        writer.setInt(at, writer.size() - at - Integer.BYTES);
    }
}
