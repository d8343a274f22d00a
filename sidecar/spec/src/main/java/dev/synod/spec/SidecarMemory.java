package dev.synod.spec;

/**
 * How much memory a member needs for the size of its state and the number of its agents. The operator sets
 * the limits of containers by it, and the local mode those of processes. {@code lib/launch.sh} of the image
 * has the same formula for the heap, and a test holds the two together.
 */
public final class SidecarMemory {
    private static final long MIB = 1 << 20;

    /** The smallest size that a state may be given, and the default: 16 MiB. */
    public static final long STATE_BYTES_MIN = 16 * MIB;

    /** The largest size that a state may be given: 1 GiB. */
    public static final long STATE_BYTES_MAX = 1_024 * MIB;

    /** The default limit for the agents of one member. They need no additional memory. */
    public static final int AGENTS_DEFAULT = 2_048;

    /** The highest limit for the agents of one member. */
    public static final int AGENTS_MAX = 32_768;

    /** The heap for each agent above the default: its connection, its calls and its session. */
    private static final long AGENT_HEAP_BYTES = 24 << 10;

    /** The memory outside the heap for each agent above the default, including its socket in the kernel. */
    private static final long AGENT_OUTSIDE_HEAP_BYTES = 24 << 10;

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
     * The heap of a member with a limit for its agents, and with or without the optimizing compiler.
     *
     * @param stateBytes the size of the state
     */
    public static long heapBytes(long stateBytes, int agents, boolean optimizingCompiler) {
        return heapBytes(stateBytes) + agentsHeapBytes(agents)
                + (optimizingCompiler ? optimizingHeapBytes(stateBytes, agents) : 0);
    }

    /** What the heap needs in addition with this limit for the agents of the member. */
    public static long agentsHeapBytes(int agents) {
        return aboveDefault(agents) * AGENT_HEAP_BYTES;
    }

    /** The number of agents for which a member with this limit gets more memory, and higher limits. */
    public static int aboveDefault(int agents) {
        return Math.max(0, agents - AGENTS_DEFAULT);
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
        return containerBytes(stateBytes, AGENTS_DEFAULT, optimizingCompiler);
    }

    /**
     * The smallest memory limit of a member with a limit for its agents.
     *
     * @param stateBytes the size of the state
     */
    public static long containerBytes(long stateBytes, int agents, boolean optimizingCompiler) {
        return heapBytes(stateBytes, agents, optimizingCompiler) + OUTSIDE_HEAP_BYTES
                + aboveDefault(agents) * AGENT_OUTSIDE_HEAP_BYTES
                + (optimizingCompiler ? OPTIMIZING_OUTSIDE_HEAP_BYTES : 0);
    }

    /**
     * What the heap needs in addition with the optimizing compiler, because objects then have larger headers.
     *
     * @param stateBytes the size of the state
     */
    public static long optimizingHeapBytes(long stateBytes, int agents) {
        return (heapBytes(stateBytes) + agentsHeapBytes(agents)) / 4;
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
