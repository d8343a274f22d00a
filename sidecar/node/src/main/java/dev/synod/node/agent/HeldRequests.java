package dev.synod.node.agent;

import org.jspecify.annotations.Nullable;

/**
 * The memory for requests that an agent keeps until a member answers them. Small requests, such as releases,
 * are still accepted when large ones are refused. Call it on the event loop.
 */
final class HeldRequests {
    /** The same as for the writes that wait at a member. */
    static final int BYTES_MAX = 8 << 20;

    private static final int SMALL_BYTES_MAX = 4_096;

    private long bytes;

    /**
     * Counts a request. Returns the action that releases it, which may run twice; null if it does not fit.
     */
    @Nullable
    Runnable hold(int size) {
        if (bytes + size > (size <= SMALL_BYTES_MAX ? BYTES_MAX + BYTES_MAX / 4 : BYTES_MAX)) {
            return null;
        }
        bytes += size;
        return new Runnable() {
            private int held = size;

            @Override
            public void run() {
                bytes -= held;
                held = 0;
            }
        };
    }
}
