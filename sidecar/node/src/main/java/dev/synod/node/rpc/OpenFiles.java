package dev.synod.node.rpc;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Derives the number of connections from the limit of open files. Connections and log segments are open
 * files, and a member that cannot open its next segment must stop.
 */
public final class OpenFiles {
    /** Files that are kept free for the volume, the program itself, and connections to other members. */
    private static final int RESERVED = 96;

    /** Agents get half of the other files. */
    private static final int AGENTS_PART = 2;

    private OpenFiles() {}

    /** The wanted number of agents, or as many as the limit of open files allows. */
    static int agents(int wanted) {
        return connections(wanted, AGENTS_PART);
    }

    /** The lowest limit of open files that allows this number of agents. */
    public static long neededFor(int agents) {
        return RESERVED + (long) AGENTS_PART * agents;
    }

    /** The wanted number of connections, but at most a part of the limit of open files. */
    public static int connections(int wanted, int part) {
        return connections(wanted, part, max());
    }

    static int connections(int wanted, int part, long openFilesMax) {
        return Math.clamp((openFilesMax - RESERVED) / part, 1, wanted);
    }

    private static long max() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Integer.MAX_VALUE;
    }
}
