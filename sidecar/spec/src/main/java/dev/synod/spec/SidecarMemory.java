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

    /** The largest size that a state may be given: 1 GiB. */
    public static final long STATE_BYTES_MAX = 1_024 * MIB;

    /** Whatever the size of the state: the JVM's own objects, requests, answers, frames, connections. */
    private static final long FIXED_HEAP_BYTES = 76 * MIB;

    /** Classes, compiled code, buffers outside the heap, stacks, the collector's and the C library's own. */
    private static final long OUTSIDE_HEAP_BYTES = 128 * MIB;

    /** With the optimizing compiler: its own memory, more code, and classes that are not in an AOT cache. */
    private static final long OPTIMIZING_OUTSIDE_HEAP_BYTES = 128 * MIB;

    private SidecarMemory() {}

    /**
     * The heap ({@code -Xmx}) of a member.
     *
     * @param stateBytes the size of the state
     * @return 128 MiB for a state of 16 MiB, and 3.25 MiB more for each further MiB
     */
    public static long heapBytes(long stateBytes) {
        return FIXED_HEAP_BYTES + stateBytes * 13 / 4;
    }

    /**
     * What the heap and the container need in addition for the watches of ZooKeeper clients. A member also
     * starts without it, but then has no space for a long log, and takes snapshots more often.
     *
     * @param stateBytes the size of the state
     * @return nothing for a state of 16 MiB, and a quarter of each further MiB
     */
    public static long zooKeeperBytes(long stateBytes) {
        return (stateBytes - STATE_BYTES_MIN) / 4;
    }

    /**
     * The smallest memory limit of the container or process that a member runs in: 256 MiB for a state of 16
     * MiB.
     *
     * @param stateBytes the size of the state
     * @return the least that holds a member at all of its limits
     */
    public static long containerBytes(long stateBytes) {
        return heapBytes(stateBytes) + OUTSIDE_HEAP_BYTES;
    }

    /**
     * The smallest memory limit with or without the optimizing compiler, which needs 416 MiB for a state of
     * 16 MiB.
     *
     * @param stateBytes the size of the state
     */
    public static long containerBytes(long stateBytes, boolean optimizingCompiler) {
        return containerBytes(stateBytes)
                + (optimizingCompiler ? optimizingHeapBytes(stateBytes) + OPTIMIZING_OUTSIDE_HEAP_BYTES : 0);
    }

    /**
     * What the heap needs in addition with the optimizing compiler, because objects then have larger headers.
     *
     * @param stateBytes the size of the state
     */
    public static long optimizingHeapBytes(long stateBytes) {
        return heapBytes(stateBytes) / 4;
    }

    /**
     * A memory limit of which more than a tenth stays free, for the kernel and for commands in the container.
     *
     * @param neededBytes the most that the member uses
     */
    public static long withHeadroom(long neededBytes) {
        return neededBytes + neededBytes / 8;
    }
}
