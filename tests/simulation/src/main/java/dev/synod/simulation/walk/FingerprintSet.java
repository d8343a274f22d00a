package dev.synod.simulation.walk;

/**
 * The states that a search has visited. Each needs 8 bytes: 62 bits of its fingerprint and two bits of its
 * depth, in open-addressed arrays that are at most two thirds full. Thread-safe: each part has its own lock
 * and grows separately.
 *
 * <p>Two states with the same fingerprint would be treated as one. For 10⁸ states, the probability of that is
 * 1 in 900.
 */
final class FingerprintSet {
    private static final int PART_BITS = 8;
    private static final int INITIAL = 1 << 8;
    private static final long DEPTH_MASK = 3;

    private static final class Part {
        long[] entries = new long[INITIAL];
        int size;
    }

    private final Part[] parts = new Part[1 << PART_BITS];

    FingerprintSet() {
        for (int i = 0; i < parts.length; i++) {
            parts[i] = new Part();
        }
    }

    private Part part(long fingerprint) {
        return parts[(int) (fingerprint >>> Long.SIZE - PART_BITS)];
    }

    private static long bits(long fingerprint) {
        long bits = fingerprint & ~DEPTH_MASK;
        return bits == 0 ? DEPTH_MASK + 1 : bits;
    }

    private static int slot(long[] entries, long bits) {
        int mask = entries.length - 1;
        int slot = (int) (bits >>> 2) & mask;
        while (entries[slot] != 0 && (entries[slot] & ~DEPTH_MASK) != bits) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    /** Adds a fingerprint; returns whether it is new, or was known only from a greater depth. */
    boolean add(long fingerprint, int depth) {
        long bits = bits(fingerprint);
        Part part = part(fingerprint);
        synchronized (part) {
            int slot = slot(part.entries, bits);
            if (part.entries[slot] != 0) {
                return false;
            }
            part.entries[slot] = bits | (depth & DEPTH_MASK);
            if (++part.size * 3L > part.entries.length * 2L) {
                grow(part);
            }
            return true;
        }
    }

    /**
     * Whether the fingerprint was found above {@code depth}. States at {@code depth}, and at every fourth
     * depth before it, are ignored, so that the result does not depend on the order within a depth.
     */
    boolean metBefore(long fingerprint, int depth) {
        Part part = part(fingerprint);
        synchronized (part) {
            long entry = part.entries[slot(part.entries, bits(fingerprint))];
            return entry != 0 && (entry & DEPTH_MASK) != (depth & DEPTH_MASK);
        }
    }

    private static void grow(Part part) {
        long[] larger = new long[part.entries.length * 2];
        for (long entry : part.entries) {
            if (entry != 0) {
                larger[slot(larger, entry & ~DEPTH_MASK)] = entry;
            }
        }
        part.entries = larger;
    }
}
