package dev.synod.node.rpc;

/**
 * The memory for requests that wait for their first answer. Small requests, such as releases, are still
 * accepted when large ones are refused. Call it on the event loop.
 */
final class HeldRequests {
    /** The same as for the writes that wait at a member. */
    static final int BYTES_MAX = 8 << 20;

    private static final int SMALL_BYTES_MAX = 4_096;

    private long bytes;

    /** Counts a request; returns false if it does not fit. */
    boolean hold(int size) {
        if (bytes + size > (size <= SMALL_BYTES_MAX ? BYTES_MAX + BYTES_MAX / 4 : BYTES_MAX)) {
            return false;
        }
        bytes += size;
        return true;
    }

    void release(int size) {
        bytes -= size;
    }
}
