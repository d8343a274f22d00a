package dev.synod.cli.child;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Set;
import java.util.function.Supplier;

/** The calls of Linux that Java does not offer. On other systems, each of them fails. Thread-safe. */
final class Kernel {
    /** The constants and the layouts of this class are those of these systems. */
    private static final boolean IS_KNOWN = System.getProperty("os.name").equals("Linux")
            && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"));

    private static final int RLIMIT_LOCKS = 10;
    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int SIGSTOP = 19;
    private static final int P_ALL = 0;
    private static final int P_PID = 1;
    private static final int WNOHANG = 1;
    private static final int WEXITED = 4;
    private static final int WNOWAIT = 0x0100_0000;
    private static final int SIGINFO_BYTES = 128;
    private static final int SIGINFO_PID_OFFSET = 16;

    private Kernel() {}

    /** Makes this process the parent of each descendant whose own parent ends. */
    static boolean adoptOrphans() {
        return call("prctl", PR_SET_CHILD_SUBREAPER, 1, 0, 0);
    }

    /** Suspends a process. */
    static boolean suspend(ProcessHandle process) {
        return process.isAlive() && call("kill", process.pid(), SIGSTOP, 0, 0);
    }

    /** The id of a child that is a zombie; 0 if no child is one, and -1 if there are no children. */
    static long endedChild() {
        return waitFor(P_ALL, 0, WNOWAIT);
    }

    /** Removes a child that is a zombie. */
    static boolean reap(long pid) {
        return waitFor(P_PID, pid, 0) == pid;
    }

    private static long waitFor(int kind, long pid, int options) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment info = arena.allocate(SIGINFO_BYTES, Long.BYTES);
            return call("waitid", kind, pid, info.address(), WEXITED | WNOHANG | options)
                    ? info.get(JAVA_INT, SIGINFO_PID_OFFSET)
                    : -1;
        }
    }

    /**
     * Starts a process with this soft limit for file locks, unless the hard limit is lower. No other process
     * may be started at the same time.
     */
    static Process withLimitOfFileLocks(long limit, Supplier<Process> start) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment before = arena.allocate(JAVA_LONG, 2); // the soft and the hard limit
            boolean isChanged = call("prlimit", 0, RLIMIT_LOCKS, 0, before.address())
                    && setLimit(arena.allocateFrom(JAVA_LONG, limit, before.getAtIndex(JAVA_LONG, 1)));
            try {
                return start.get();
            } finally {
                if (isChanged) {
                    var _ = setLimit(before);
                }
            }
        }
    }

    private static boolean setLimit(MemorySegment limits) {
        return call("prlimit", 0, RLIMIT_LOCKS, limits.address(), 0);
    }

    /** Calls a function of the C library, and returns whether it has succeeded. */
    private static boolean call(String name, long first, long second, long third, long fourth) {
        if (!IS_KNOWN) {
            return false;
        }
        try {
            MemorySegment function = Linker.nativeLinker().defaultLookup().findOrThrow(name);
            return (int) Calls.ANY.invokeExact(function, first, second, third, fourth, 0L) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException(name + " cannot be called", e);
        }
    }

    /** A handle is slow to create. One serves all functions, because each argument has its own register. */
    private static final class Calls {
        @SuppressWarnings("restricted") // the options of the distribution allow native access
        static final MethodHandle ANY = Linker.nativeLinker().downcallHandle(
                FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));
    }
}
