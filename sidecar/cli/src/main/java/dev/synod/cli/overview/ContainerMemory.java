package dev.synod.cli.overview;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The memory of the container in which this process runs. At its limit, the kernel also ends the sidecar of
 * that container, and the applications of the sidecar lose their locks.
 *
 * @param cgroup the folder of the container's cgroup, of version 2
 */
record ContainerMemory(Path cgroup) {
    static final ContainerMemory OWN = new ContainerMemory(Path.of("/sys/fs/cgroup"));

    /** For the largest overview in both processes, and for the work of the sidecar meanwhile. */
    private static final long RESERVE_BYTES = 32 << 20;
    private static final String ANONYMOUS = "anon ";

    /** Whether little is left. Cached files do not count, because the kernel can drop them. */
    boolean isShort() {
        try {
            long limit = Long.parseLong(Files.readString(cgroup.resolve("memory.max")).strip());
            return Files.readAllLines(cgroup.resolve("memory.stat")).stream()
                    .filter(line -> line.startsWith(ANONYMOUS))
                    .mapToLong(line -> Long.parseLong(line.substring(ANONYMOUS.length())))
                    .anyMatch(used -> used > limit - RESERVE_BYTES);
        } catch (IOException | NumberFormatException e) {
            return false; // there is no such cgroup, or its limit is "max"
        }
    }
}
