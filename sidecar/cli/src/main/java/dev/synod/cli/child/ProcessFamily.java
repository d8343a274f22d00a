package dev.synod.cli.child;

import dev.synod.admin.failure.CommandException;
import java.io.IOException;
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
import java.util.stream.Stream;

/**
 * A command and all processes that it started, at any depth. On Linux, a process whose parent has ended is
 * found by the {@link Mark} that it inherited, even if it has its own session. On other systems, a process is
 * found only while its parents run.
 *
 * <p>A process without the mark whose parent has ended is not part of the family. Daemons can be started this
 * way. A process with a hidden mark may be such a daemon, which would never end. It is stopped with the
 * family, but is not waited for if the command has ended by itself. Thread-safe.
 */
public final class ProcessFamily implements AutoCloseable {
    /** The exit status after a signal is this plus its number. */
    private static final int SIGNALLED = 128;
    private static final int SIGNAL_MAX = 64;
    private static final int SIGPIPE = 13;
    private static final Duration INTERRUPTED_MAX = Duration.ofSeconds(5);

    private static final SharedSearch<Map<Mark, List<ProcessHandle>>> BY_MARK =
            new SharedSearch<>(ProcessFamily::byMark);
    private static final SharedSearch<Map<ProcessHandle, List<ProcessHandle>>> BY_PARENT =
            new SharedSearch<>(ProcessFamily::byParent);
    private static final SharedSearch<Boolean> IS_INTERRUPTED =
            new SharedSearch<>(ProcessFamily::isInterrupted);

    private final Process command;
    private final long number;
    private final Mark shown;
    private final Mark hidden;

    /** The command, and every process that was asked to end, until they have ended. */
    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** The processes without a running parent that the last search found. */
    private List<ProcessHandle> orphans = List.of();

    /** The processes with a hidden mark that the last search found. */
    private List<ProcessHandle> possibleDaemons = List.of();

    private boolean asked;
    private boolean isStopped;

    private ProcessFamily(Process command, long number) {
        this.command = command;
        this.number = number;
        shown = new Mark(Long.toString(number), false);
        hidden = new Mark(Long.toString(number), true);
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
        long number = Mark.newNumber();
        Map<String, String> all = new HashMap<>(variables);
        all.put(Mark.VARIABLE, Long.toString(number));
        Watchdog.watch(number);
        Process started;
        try {
            started = Kernel.withLimitOfFileLocks(number, () -> UserCommand.start(command, all));
        } catch (RuntimeException e) {
            Watchdog.forget(number);
            throw e;
        }
        Watchdog.watch(started);
        return new ProcessFamily(started, number);
    }

    /** Lets the processes that remain outlive this one. */
    @Override
    public void close() {
        Watchdog.forget(number);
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
        String group = ProcessFiles.foreground(ProcessHandle.current());
        known.stream().filter(each -> group.isEmpty() || !group.equals(ProcessFiles.foreground(each))
                || ProcessFiles.ignoresInterrupts(each)).forEach(ProcessHandle::destroy);
    }

    private void find() {
        isStopped = true;
        known.addAll(orphans);
        known.addAll(marked());
        known.addAll(below(known));
    }

    /** Searches twice, because a process may start another one during the first search. */
    private void kill() {
        isStopped = true;
        known.addAll(orphans);
        known.addAll(below(known));
        known.forEach(ProcessHandle::destroyForcibly); // this finds most processes, and quickly
        known.addAll(marked());
        known.addAll(below(known));
        known.forEach(ProcessHandle::destroyForcibly);
        known.removeIf(each -> !ProcessFiles.isRunning(each));
    }

    /** Some of the processes that still run; empty if all have ended. */
    public synchronized List<ProcessHandle> running() {
        known.removeIf(each -> !ProcessFiles.isRunning(each));
        if (!known.isEmpty()) {
            return List.copyOf(known);
        }
        orphans = orphans.stream().filter(each -> Mark.of(each).filter(this::counts).isPresent()).toList();
        // A process that starts another one and ends may be missed while the list is read, but not twice in a
        // row.
        for (int i = 0; i < 2 && orphans.isEmpty(); i++) {
            orphans = marked();
        }
        return orphans;
    }

    /** The processes that remain, but may be daemons. Call it when {@link #running} has found none. */
    synchronized List<ProcessHandle> possibleDaemons() {
        return possibleDaemons;
    }

    private boolean counts(Mark mark) {
        return mark.equals(shown) || mark.equals(hidden)
                && (isStopped || command.isAlive() || wasKilled());
    }

    /**
     * Whether a signal has ended the command, or the last program of a script. SIGPIPE and 255, as of ssh,
     * are ordinary ways to end.
     */
    private boolean wasKilled() {
        int signal = command.exitValue() - SIGNALLED;
        return signal > 0 && signal <= SIGNAL_MAX && signal != SIGPIPE;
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
        Map<Mark, List<ProcessHandle>> all = BY_MARK.result();
        possibleDaemons = all.getOrDefault(hidden, List.of());
        return Stream.of(shown, hidden).filter(this::counts)
                .flatMap(mark -> all.getOrDefault(mark, List.of()).stream()).toList();
    }

    private static Map<Mark, List<ProcessHandle>> byMark() {
        Map<Mark, List<ProcessHandle>> found = new HashMap<>();
        if (!Files.isDirectory(ProcessFiles.FOLDER)) {
            return found;
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(ProcessFiles.FOLDER, "[0-9]*")) {
            for (Path each : processes) {
                ProcessHandle.of(Long.parseLong(each.getFileName().toString()))
                        .ifPresent(process -> Mark.of(process).ifPresent(
                                mark -> found.computeIfAbsent(mark, _ -> new ArrayList<>()).add(process)));
            }
        } catch (IOException e) {
            return found; // descendants of running processes are found without it
        }
        return found;
    }
}
