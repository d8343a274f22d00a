package dev.synod.cli.child;

import dev.synod.admin.failure.CommandException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * A command and all processes that it started, at any depth. On Linux, a process whose parent has ended is
 * found by an environment variable that it inherited, even if it has its own session. On other systems, a
 * process is found only while its parents run.
 *
 * <p>A process without this variable whose parent has ended is not part of the family. Daemons can be started
 * this way. Thread-safe.
 */
public final class ProcessFamily {
    /** The environment variable that marks all processes of a command. */
    static final String MARK = "SYNOD_COMMAND_ID";

    private static final Path PROCESSES = Path.of("/proc");
    private static final Duration INTERRUPTED_MAX = Duration.ofSeconds(5);

    private static final SharedSearch<Map<String, List<ProcessHandle>>> BY_MARK =
            new SharedSearch<>(ProcessFamily::byMark);
    private static final SharedSearch<Map<ProcessHandle, List<ProcessHandle>>> BY_PARENT =
            new SharedSearch<>(ProcessFamily::byParent);
    private static final SharedSearch<Boolean> IS_INTERRUPTED =
            new SharedSearch<>(ProcessFamily::isInterrupted);

    private final Process command;
    private final String mark;

    /** The command, and every process that was asked to end, until they have ended. */
    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** The processes without a running parent that the last search found. */
    private List<ProcessHandle> orphans = List.of();

    private boolean asked;

    private ProcessFamily(Process command, String mark) {
        this.command = command;
        this.mark = mark;
        known.add(command.toHandle());
    }

    /**
     * Starts a command with the input and output of this process.
     *
     * @param command the command and its arguments
     * @param variables the variables to add to its environment
     * @throws CommandException if the program does not exist or cannot be run
     */
    public static ProcessFamily start(List<String> command, Map<String, String> variables) {
        String mark = Watchdog.MARK_PREFIX + UUID.randomUUID();
        Map<String, String> all = new HashMap<>(variables);
        all.put(MARK, mark);
        Watchdog.start();
        Process started = UserCommand.start(command, all);
        Watchdog.watch(started);
        return new ProcessFamily(started, mark);
    }

    /** The command itself. */
    public Process command() {
        return command;
    }

    /**
     * Asks all processes to end because this process ends. After a Ctrl-C in the terminal, processes that
     * also received it get no other signal, because a second signal would interrupt their cleanup.
     * {@link #end} signals them, too.
     */
    public synchronized void endWithThisProcess() {
        if (IS_INTERRUPTED.result()) {
            endAfterInterrupt();
        } else {
            terminate();
        }
    }

    /** An event that a caller waits for. */
    @FunctionalInterface
    public interface End {
        /** Waits for the event; false if it did not happen within {@code patience}. */
        boolean within(Duration patience) throws InterruptedException;
    }

    /**
     * Waits after {@link #endWithThisProcess}. After 5 s, it also asks the processes to end that received
     * only a Ctrl-C.
     *
     * @return whether the event happened in time; if not, the caller must kill the processes with
     *     {@link #end}
     */
    public boolean awaitEnd(Duration patience, End end) throws InterruptedException {
        if (end.within(INTERRUPTED_MAX)) {
            return true;
        }
        end(false); // sends a signal only after a Ctrl-C
        return end.within(patience.minus(INTERRUPTED_MAX));
    }

    /**
     * Whether this process ends because of a Ctrl-C (INT). The JVM shows this only in the name of the thread
     * that waits for the shutdown hooks.
     */
    private static boolean isInterrupted() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(each -> each.getName().equals("SIGINT handler"));
    }

    /** Asks every process to end (TERM), or kills it (KILL). */
    public synchronized void end(boolean force) {
        if (force) {
            kill();
        } else {
            terminate();
        }
    }

    /**
     * Sends TERM only once. All processes are found before the first one is signalled: a process may start
     * others to clean up, and these must not be signalled.
     */
    private void terminate() {
        if (!asked) {
            asked = true;
            find();
            known.forEach(ProcessHandle::destroy);
        }
    }

    private void endAfterInterrupt() {
        find();
        String group = foreground(ProcessHandle.current());
        known.stream().filter(
                each -> group.isEmpty() || !group.equals(foreground(each)) || ignoresInterrupts(each))
                .forEach(ProcessHandle::destroy);
    }

    private void find() {
        known.addAll(orphans);
        known.addAll(marked());
        known.addAll(below(known));
    }

    /** The process group if it is in the foreground of a terminal, where a Ctrl-C reaches it; else empty. */
    private static String foreground(ProcessHandle process) {
        String[] fields = afterName(process).split(" ", 7); // state parent group session terminal foreground
        return fields.length == 7 && fields[2].equals(fields[5]) ? fields[2] : "";
    }

    /** Whether a process ignores INT, as background processes of a shell do. */
    private static boolean ignoresInterrupts(ProcessHandle process) {
        return file(process, "status").lines().filter(line -> line.startsWith("SigIgn:"))
                .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 1 << 1) != 0);
    }

    /** Searches twice, because a process may start another one during the first search. */
    private void kill() {
        known.addAll(orphans);
        known.addAll(below(known));
        known.forEach(ProcessHandle::destroyForcibly); // this finds most processes, and quickly
        known.addAll(marked());
        known.addAll(below(known));
        known.forEach(ProcessHandle::destroyForcibly);
        known.removeIf(each -> !isRunning(each));
    }

    /** Some of the processes that still run; empty if all have ended. */
    public synchronized List<ProcessHandle> running() {
        known.removeIf(each -> !isRunning(each));
        if (!known.isEmpty()) {
            return List.copyOf(known);
        }
        orphans = orphans.stream().filter(each -> markOf(each).equals(mark)).toList();
        // A process that starts another one and ends may be missed while the list is read, but not twice in a
        // row.
        for (int i = 0; i < 2 && orphans.isEmpty(); i++) {
            orphans = marked();
        }
        return orphans;
    }

    /** The processes and all their descendants. */
    private static Set<ProcessHandle> below(Set<ProcessHandle> processes) {
        Map<ProcessHandle, List<ProcessHandle>> children = BY_PARENT.result();
        Set<ProcessHandle> found = new LinkedHashSet<>();
        for (var next = new ArrayDeque<>(processes); !next.isEmpty();) {
            ProcessHandle process = next.remove();
            if (found.add(process)) {
                next.addAll(children.getOrDefault(process, List.of()));
            }
        }
        return found;
    }

    private static Map<ProcessHandle, List<ProcessHandle>> byParent() {
        Map<ProcessHandle, List<ProcessHandle>> found = new HashMap<>();
        ProcessHandle.allProcesses().forEach(child -> child.parent()
                .ifPresent(parent -> found.computeIfAbsent(parent, _ -> new ArrayList<>()).add(child)));
        return found;
    }

    private List<ProcessHandle> marked() {
        return BY_MARK.result().getOrDefault(mark, List.of());
    }

    private static Map<String, List<ProcessHandle>> byMark() {
        Map<String, List<ProcessHandle>> found = new HashMap<>();
        if (!Files.isDirectory(PROCESSES)) {
            return found;
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            for (Path each : processes) {
                ProcessHandle.of(Long.parseLong(each.getFileName().toString())).ifPresent(
                        process -> found.computeIfAbsent(markOf(process), _ -> new ArrayList<>())
                                .add(process));
            }
        } catch (IOException e) {
            return found; // descendants of running processes are found without it
        }
        return found;
    }

    /** Empty for a process without the variable. A process that has ended has no environment. */
    private static String markOf(ProcessHandle process) {
        String variables = '\0' + (process.isAlive() ? file(process, "environ") : "") + '\0';
        String before = '\0' + MARK + '=';
        int at = variables.indexOf(before);
        return at < 0 ? "" : variables.substring(at + before.length(), variables.indexOf('\0', at + 1));
    }

    /** Whether a process runs. A zombie, whose parent has not yet asked for its exit status, does not. */
    static boolean isRunning(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        String state = afterName(process);
        return state.isEmpty() || "ZX".indexOf(state.charAt(0)) < 0;
    }

    /** The fields of {@code /proc/PID/stat} from the state on; empty if they cannot be read. */
    private static String afterName(ProcessHandle process) {
        // The fields follow the name of the program in parentheses, and the name may contain parentheses.
        String stat = file(process, "stat");
        int name = stat.lastIndexOf(") ");
        return name < 0 ? "" : stat.substring(name + 2);
    }

    /**
     * A file of the process in {@code /proc}; empty if the process has ended or belongs to another user, or
     * if this is not Linux.
     */
    private static String file(ProcessHandle process, String name) {
        try {
            Path file = PROCESSES.resolve(Long.toString(process.pid())).resolve(name);
            return Files.isReadable(file)
                    ? new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1)
                    : "";
        } catch (IOException e) {
            return "";
        }
    }
}
