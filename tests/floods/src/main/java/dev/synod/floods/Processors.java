package dev.synod.floods;

import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Measures how much processor time other processes used. On a busy machine, a lost lock is not necessarily a
 * fault of the members.
 */
final class Processors {
    private static final long MILLIS_PER_TICK = 10;
    /** Columns in the first line of /proc/stat: user, nice, system, interrupts, and stolen time. */
    private static final List<Integer> BUSY = List.of(1, 2, 3, 6, 7, 8);
    /**
     * Columns in /proc/self/stat, from the state on: user and system time, of the process and of its
     * children.
     */
    private static final List<Integer> OWN = List.of(11, 12, 13, 14);

    private final List<SidecarProcess> members;
    private final long beganNanos = System.nanoTime();
    private final long busyMillis = busyMillis();
    private final long ownMillis;

    /** Starts to measure. These members and this process do not count as others. */
    Processors(List<SidecarProcess> members) throws IOException {
        this.members = members;
        ownMillis = ownMillis();
    }

    private static long busyMillis() throws IOException {
        String[] fields = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
        return BUSY.stream().mapToLong(field -> Long.parseLong(fields[field])).sum() * MILLIS_PER_TICK;
    }

    private long ownMillis() throws IOException {
        // After the name, which may contain spaces: this process, and its children that have ended.
        String line = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
        long own = OWN.stream().mapToLong(field -> Long.parseLong(fields[field])).sum() * MILLIS_PER_TICK;
        for (SidecarProcess member : members) {
            own += member.handle().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
        }
        return own;
    }

    /** The share of all processors that other processes have used since the start, in percent. */
    long percentOfOthers() throws IOException {
        long others = busyMillis() - busyMillis - (ownMillis() - ownMillis);
        long all = (System.nanoTime() - beganNanos) / 1_000_000 * Runtime.getRuntime().availableProcessors();
        return Math.clamp(100 * others / Math.max(all, 1), 0, 100);
    }
}
