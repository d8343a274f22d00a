package dev.synod.simulation.check;

import java.util.Arrays;

/**
 * The digest of the state machine at each index, from the first member that reached it. All other members
 * must have the same one (I8).
 */
final class StateDigests {
    private long[] digests = new long[1_024];
    private long[] known = new long[16];

    /** Whether any member reported a digest at {@code index}. */
    boolean isKnown(long index) {
        int at = Math.toIntExact(index);
        return at < digests.length && (known[at >>> 6] & 1L << (at & 63)) != 0;
    }

    /** The reported digest; 0 if there is none. */
    long at(long index) {
        return isKnown(index) ? digests[Math.toIntExact(index)] : 0;
    }

    void note(String who, long index, long digest) {
        int at = Math.toIntExact(index);
        if (at >= digests.length) {
            int length = Math.max(at + 1, 2 * digests.length);
            digests = Arrays.copyOf(digests, length);
            known = Arrays.copyOf(known, (length + 63) >>> 6);
        }
        long bit = 1L << (at & 63);
        if ((known[at >>> 6] & bit) == 0) {
            known[at >>> 6] |= bit;
            digests[at] = digest;
        } else if (digests[at] != digest) {
            throw new Violation("I8",
                    who + " applied up to " + index + " and has state " + Long.toHexString(digest)
                            + ", another had " + Long.toHexString(digests[at]));
        }
    }
}
