package dev.synod.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The counters of the kernel for processes, for loopback, and for the whole machine. */
final class Kernel {
    private static final Path PROC = Path.of("/proc");
    /** The clock ticks per second in /proc/stat, on every Linux that Java supports. */
    private static final long TICK_NANOS = 10_000_000;

    private Kernel() {}

    static Duration processorTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** The bytes that a process has written to disks. */
    static long diskBytes(ProcessHandle process) throws IOException {
        return number(PROC.resolve(process.pid() + "/io"), "write_bytes:");
    }

    /** The bytes that a process has read from sockets and files. */
    static long readBytes(ProcessHandle process) throws IOException {
        return number(PROC.resolve(process.pid() + "/io"), "rchar:");
    }

    static double residentMib(ProcessHandle process) throws IOException {
        return number(PROC.resolve(process.pid() + "/status"), "VmRSS:") / 1024.0;
    }

    /** The resident memory without pages of files, which processes share. */
    static double privateMib(ProcessHandle process) throws IOException {
        return number(PROC.resolve(process.pid() + "/status"), "RssAnon:") / 1024.0;
    }

    private static long number(Path file, String name) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(name)) {
                return Long.parseLong(line.substring(name.length()).replaceAll("\\D", ""));
            }
        }
        throw new IOException(file + " has no line " + name);
    }

    /** The bytes sent over loopback in this network namespace. */
    static long wireBytes() throws IOException {
        return number(PROC.resolve("net/dev"), "lo:", 0);
    }

    /**
     * The processor time of all processes on the machine. Interrupts are not included, because most of them
     * come from the traffic on loopback.
     */
    static Duration busy() throws IOException {
        Path file = PROC.resolve("stat");
        long ticks = 0;
        for (int field : new int[] {0, 1, 2}) { // user, nice, system
            ticks += number(file, "cpu ", field);
        }
        return Duration.ofNanos(ticks * TICK_NANOS);
    }

    private static long number(Path file, String name, int field) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            List<String> words = lines.map(String::strip).filter(line -> line.startsWith(name))
                    .map(line -> List.of(line.substring(name.length()).strip().split("\\s+")))
                    .findFirst().orElseThrow(() -> new IOException(file + " has no line " + name));
            return Long.parseLong(words.get(field));
        }
    }

    /**
     * Drops all packets that a process sends, from now on: its peers get no answer, and their connections
     * with it stay open. The process must run as a user of its own.
     */
    static void dropPackets(ProcessHandle process) throws IOException, InterruptedException {
        long user = number(PROC.resolve(process.pid() + "/status"), "Uid:", 0);
        if (user == number(PROC.resolve("self/status"), "Uid:", 0)) {
            throw new IOException("packets can be dropped only if bench/run is started by root");
        }
        // The rule for local addresses is the first one, so it moves behind the new one.
        run("""
                ip rule add pref 2 lookup local && ip rule add pref 1 uidrange "$1-$1" blackhole && \
                ip rule del pref 0 lookup local""", String.valueOf(user));
    }

    /** Ends {@link #dropPackets}. */
    static void dropNoPackets() throws IOException, InterruptedException {
        run("ip rule add pref 0 lookup local && ip rule del pref 1 && ip rule del pref 2", "");
    }

    /** Adds an address to the loopback interface of this network namespace, unless it has it already. */
    static void addAddress(String address) throws IOException, InterruptedException {
        run("ip address replace \"$1\" dev lo", address);
    }

    /** Sends a signal for which the JDK has no method, such as STOP. */
    static void signal(ProcessHandle process, String name) throws IOException, InterruptedException {
        run("kill -" + name + " \"$1\"", String.valueOf(process.pid()));
    }

    private static void run(String command, String argument) throws IOException, InterruptedException {
        int status = new ProcessBuilder("bash", "-c", command, "bench", argument).inheritIO().start()
                .waitFor();
        if (status != 0) {
            throw new IOException("'" + command + "' failed with status " + status);
        }
    }
}
