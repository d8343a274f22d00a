package dev.synod.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Gives a process a control group with a CPU limit or a CPU request, as the kubelet does. */
final class Quota implements AutoCloseable {
    private static final Path GROUPS = Path.of("/sys/fs/cgroup");
    private static final boolean VERSION_1 = Files.exists(GROUPS.resolve("cpu/cpu.cfs_quota_us"));
    private static final Path TOP = VERSION_1 ? GROUPS.resolve("cpu") : GROUPS;
    /** The kernel's default period is 100 ms. */
    private static final int MICROS_FOR_A_MILLICORE = 100;

    private final ProcessHandle process;
    private final Path previous;
    private final Path group;

    private Quota(ProcessHandle process, String setting, long value) throws IOException {
        this.process = process;
        previous = groupOf(process);
        group = Files.createTempDirectory(TOP, "synod-bench-"); // bench/parts.sh removes those that are left
        Files.writeString(group.resolve(setting), String.valueOf(value));
        moveTo(group);
    }

    static Quota limit(ProcessHandle process, long millicores) throws IOException {
        return new Quota(process, VERSION_1 ? "cpu.cfs_quota_us" : "cpu.max",
                millicores * MICROS_FOR_A_MILLICORE);
    }

    /** A request is a weight, which matters only while the processors are busy. */
    static Quota request(ProcessHandle process, long millicores) throws IOException {
        return VERSION_1
                ? new Quota(process, "cpu.shares", millicores * 1024 / 1000)
                : new Quota(process, "cpu.weight", millicores / 10);
    }

    /** Whether this user can create quotas, which needs root. */
    static boolean isAllowed() {
        return Files.isWritable(TOP);
    }

    /** A line has a number, the controllers and the path. With version 2, it names no controllers. */
    private static Path groupOf(ProcessHandle process) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "cgroup"))) {
            String[] fields = line.split(":", 3);
            if (List.of(fields[1].split(",", -1)).contains(VERSION_1 ? "cpu" : "")) {
                return TOP.resolve(fields[2].substring(1));
            }
        }
        throw new IOException("process " + process.pid() + " has no control group for processors");
    }

    private void moveTo(Path target) throws IOException {
        Files.writeString(target.resolve("cgroup.procs"), String.valueOf(process.pid()));
    }

    @Override
    public void close() throws IOException {
        if (process.isAlive()) {
            moveTo(previous);
        }
        Files.delete(group);
    }
}
