package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.SeededRandom;

/**
 * The size and the digest of the state. Both are sums over the encoded elements, so the cost of an update
 * depends on the change and not on the size of the state. A state that is restored from a snapshot has the
 * same sums. An element must be removed in exactly the form in which it was added.
 */
final class Tally {
    private static final int CAPACITY_BYTES = 1_024;

    private final ByteWriter scratch = new ByteWriter(CAPACITY_BYTES);
    private final Footprint footprint = new Footprint();
    private long bytes;
    private long sum;

    /** The total size of all encoded elements. */
    long bytes() {
        return bytes;
    }

    /** The memory that the elements take. */
    Footprint footprint() {
        return footprint;
    }

    /** The digest of all elements and of {@code header}. */
    long digest(Element.Header header) {
        return SeededRandom.mix(sum + hashOf(header));
    }

    void add(Element element) {
        sum += hashOf(element);
        bytes += scratch.size();
        footprint.add(element);
    }

    /** Adds an element whose form is written already. The caller counts its memory. */
    void add(ByteWriter form) {
        sum += hash(new ByteReader(form.array(), 0, form.size()));
        bytes += form.size();
    }

    /** Removes an element that was added by its form. */
    void remove(ByteReader form) {
        bytes -= form.remaining();
        sum -= hash(form);
    }

    void remove(ByteWriter form) {
        remove(new ByteReader(form.array(), 0, form.size()));
    }

    void remove(Element element) {
        sum -= hashOf(element);
        bytes -= scratch.size();
        footprint.remove(element);
    }

    private long hashOf(Element element) {
        scratch.clear();
        ElementCodec.write(scratch, element);
        return hash(new ByteReader(scratch.array(), 0, scratch.size()));
    }

    /** A hash of 64 bits of the remaining bytes of {@code reader}; not for secrets. */
    static long hash(ByteReader reader) {
        long hash = SeededRandom.mix(reader.remaining() + 1);
        while (reader.remaining() >= Long.BYTES) {
            hash = SeededRandom.mix(hash * 31 + reader.readLong());
        }
        while (reader.remaining() > 0) {
            hash = SeededRandom.mix(hash * 31 + reader.readByte());
        }
        return hash;
    }
}
