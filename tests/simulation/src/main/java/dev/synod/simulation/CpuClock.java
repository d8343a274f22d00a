package dev.synod.simulation;

import java.lang.management.ManagementFactory;

/** The processor time of this process, which does not depend on other processes. */
final class CpuClock {
    private CpuClock() {}

    /** The nanoseconds of all threads together, including those of the JVM. */
    static long processNanos() {
        return ManagementFactory
                .getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                        ? system.getProcessCpuTime()
                        : System.nanoTime();
    }

    /** The nanoseconds of the current thread. */
    static long threadNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
