package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.MalformedException;
import dev.synod.state.pages.PagePool;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Builds a state from the stream of a {@link StateSnapshot}, in chunks of any size. It refuses a stream that
 * is damaged, out of order or incomplete, or that describes an impossible state. A snapshot of the restored
 * state has exactly the same bytes.
 *
 * <p>Not thread-safe. Do not use it again after a {@link MalformedException}.
 */
public final class Restore {
    /** Maximum size of a frame: a stored reply to a commit with the largest allowed result, and a reserve. */
    private static final int FRAME_BYTES_MAX = 4 << 20;

    private static final Place VERSIONS = new Place(ElementCodec.VERSION, 0, "", 0, "");

    private final Stores stores;
    private final int levelMax;
    private final StateMachine state;
    private final ByteWriter pending = new ByteWriter(StateSnapshot.CHUNK_BYTES);
    private Element.@Nullable Header header;
    private @Nullable Place last;
    private long elements;
    private boolean ended;

    /** Begins to restore a state with these stores. */
    public Restore(Stores stores) {
        this(stores, new PagePool(), Level.KNOWN);
    }

    /**
     * Begins to restore a state whose pages come from {@code pages}, which no other state may use.
     *
     * @param levelMax {@link Level#KNOWN}; lower in tests of the agreement
     */
    public Restore(Stores stores, PagePool pages, int levelMax) {
        this.stores = stores;
        this.levelMax = levelMax;
        state = new StateMachine(new UUID(0, 0), stores, pages, levelMax);
    }

    /**
     * Reads the next {@code length} bytes of the stream, which start at {@code from} in {@code chunk}.
     *
     * @throws MalformedException if they are not a valid continuation
     */
    public void accept(byte[] chunk, int from, int length) {
        pending.writeBytes(chunk, from, length);
        int consumed = 0;
        while (pending.size() - consumed >= Integer.BYTES) {
            var reader = new ByteReader(pending.array(), consumed, pending.size());
            int frameBytes = reader.readInt();
            if (frameBytes < 1 || frameBytes > FRAME_BYTES_MAX) {
                throw new MalformedException("a frame of " + frameBytes + " bytes");
            }
            if (frameBytes > reader.remaining()) {
                break;
            }
            consumed = reader.position() + frameBytes;
            acceptFrame(new ByteReader(pending.array(), reader.position(), consumed));
        }
        keepFrom(consumed);
    }

    private void keepFrom(int consumed) {
        int left = pending.size() - consumed;
        byte[] array = pending.array();
        pending.clear();
        if (left > 0) {
            pending.writeBytes(array, consumed, left);
        }
    }

    private void acceptFrame(ByteReader reader) {
        if (ended) {
            throw new MalformedException("more data after the end");
        }
        int type = reader.readByte();
        if (header == null) {
            acceptHeader(ElementCodec.read(reader, type, stores, levelMax));
        } else if (type == StateSnapshot.END) {
            acceptEnd(reader);
        } else if (type == ElementCodec.VERSION) {
            acceptVersion(reader);
        } else {
            acceptElement(ElementCodec.read(reader, type, stores, levelMax));
        }
        reader.expectEnd();
    }

    private void acceptHeader(Element element) {
        if (!(element instanceof Element.Header first)) {
            throw new MalformedException("no header");
        }
        if (first.index() < 0 || first.revision() < 1 || first.compacted() < 0
                || first.compacted() > first.revision() || first.nextSession() < 1
                || first.stateBytesMax() < Limits.STATE_BYTES_LEAST
                || first.stateBytesMax() > Limits.stateBytesLargest(first.level())
                || first.level() > Level.FIRST
                        && (first.firstWithKey() < 1 || first.firstWithKey() > first.nextSession())) {
            throw new MalformedException("impossible numbers in the header");
        }
        header = first;
        state.restore(first);
    }

    private void acceptElement(Element element) {
        Place place = element.place();
        if (last != null && last.compareTo(place) >= 0) {
            throw new MalformedException("elements are out of order");
        }
        last = place;
        elements++;
        state.restore(element);
    }

    /** The state checks the order of versions among themselves. */
    private void acceptVersion(ByteReader reader) {
        if (last != null && last.type() > ElementCodec.VERSION) {
            throw new MalformedException("elements are out of order");
        }
        last = VERSIONS;
        elements++;
        state.restoreVersion(reader);
    }

    private void acceptEnd(ByteReader reader) {
        if (reader.readLong() != elements) {
            throw new MalformedException("elements are missing");
        }
        if (reader.readLong() != state.digest()) {
            throw new MalformedException("the digest does not match");
        }
        state.checkRestored();
        ended = true;
    }

    /**
     * Returns the complete and checked state.
     *
     * @throws MalformedException if the stream is incomplete
     */
    public StateMachine finish() {
        if (!ended || pending.size() > 0) {
            throw new MalformedException("the stream is incomplete");
        }
        return state;
    }
}
