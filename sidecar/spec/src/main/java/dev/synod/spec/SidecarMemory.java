package dev.synod.spec;

/**
 * How much memory a member needs for a state of some size. Whoever starts members sets limits by it: the
 * operator those of containers, the local mode those of processes. {@code lib/launch.sh} of the image has the
 * same formula for the heap, and a test holds the two together.
 */
public final class SidecarMemory {
    private static final long MIB = 1 << 20;

    /** The smallest size that a state may be given, and the default: 16 MiB. */
    public static final long STATE_BYTES_MIN = 16 * MIB;

    /** The largest size that a state may be given: 256 MiB. */
    public static final long STATE_BYTES_MAX = 256 * MIB;

    /** Whatever the size of the state: the JVM's own objects, requests, answers, frames, connections. */
    private static final long FIXED_HEAP_BYTES = 68 * MIB;

    /** Classes, compiled code, buffers outside the heap, stacks, the collector's and the C library's own. */
    private static final long OUTSIDE_HEAP_BYTES = 136 * MIB;

    private SidecarMemory() {}

    /**
     * The heap ({@code -Xmx}) of a member.
     *
     * @param stateBytes the size of the state
     * @return 120 MiB for a state of 16 MiB, and 3.25 MiB more for each further MiB
     */
    public static long heapBytes(long stateBytes) {
        return FIXED_HEAP_BYTES + stateBytes * 13 / 4;
    }

    /**
     * The memory limit of the container or process that a member runs in: 256 MiB for a state of 16 MiB.
     *
     * @param stateBytes the size of the state
     * @return the least that holds a member at all of its limits
     */
    public static long containerBytes(long stateBytes) {
        return heapBytes(stateBytes) + OUTSIDE_HEAP_BYTES;
    }
}
