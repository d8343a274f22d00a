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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;

/**
 * A command and all processes that it started, at any depth. On Linux, a process whose parent has ended is
 * found by the {@link Mark} that it inherited. On other systems, a process is found only while its parents
 * run.
 *
 * <p>A <i>stray</i> is a process without a mark that this process has adopted. Its origin is unknown, so it
 * belongs to each command that has started before it, unless it may be the orphan of another program.
 * Thread-safe.
 */
public final class ProcessFamily implements AutoCloseable {
    private static final Duration INTERRUPTED_MAX = Duration.ofSeconds(5);

    /** The first process of a container, or one that has inherited children, also adopts their orphans. */
    private static final boolean ADOPTS_STRANGERS =
            ProcessHandle.current().pid() == 1 || ProcessHandle.current().children().findAny().isPresent();

    private static final SharedSearch<Map<Long, List<ProcessHandle>>> BY_MARK =
            new SharedSearch<>(ProcessFamily::byMark);
    private static final SharedSearch<List<ProcessHandle>> STRAYS = new SharedSearch<>(ProcessFamily::strays);
    private static final SharedSearch<Map<ProcessHandle, List<ProcessHandle>>> BY_PARENT =
            new SharedSearch<>(ProcessFamily::byParent);
    private static final SharedSearch<Boolean> IS_INTERRUPTED =
            new SharedSearch<>(ProcessFamily::isInterrupted);

    private static final Set<ProcessFamily> OPEN = ConcurrentHashMap.newKeySet();

    private final Process command;
    private final long number;
    private final long startTicks;

    /**
     * The command, and every process that was asked to end, until they have ended. Parents come first. It is
     * also used without the monitor, which a search holds.
     */
    private final Set<ProcessHandle> known = new CopyOnWriteArraySet<>();

    /** The processes without a running parent that the last search found. */
    private volatile List<ProcessHandle> orphans = List.of();

    private boolean asked;

    private ProcessFamily(Process command, long number, long startTicks) {
        this.command = command;
        this.number = number;
        this.startTicks = startTicks;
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
        long number = Mark.next();
        Map<String, String> all = new HashMap<>(variables);
        all.put(Mark.VARIABLE, Long.toString(number));
        Watchdog.watch(number);
        long startTicks = ProcessFiles.nowTicks();
        Process started;
        try {
            started = Children.startMarked(number, () -> UserCommand.start(command, all));
        } catch (RuntimeException e) {
            Watchdog.forget(number);
            throw e;
        }
        Watchdog.watch(started);
        var family = new ProcessFamily(started, number, startTicks);
        OPEN.add(family);
        return family;
    }

    /** Names the strays to the watchdog, which could not find them after the death of this process. */
    static void watchStrays() {
        List<ProcessHandle> strays = OPEN.isEmpty() ? List.of() : strays();
        Watchdog.watchStrays(strays.stream()
                .filter(stray -> OPEN.stream().anyMatch(family -> family.mayHaveStarted(stray))).toList());
    }

    /** Lets the processes that remain outlive this one. */
    @Override
    public void close() {
        OPEN.remove(this);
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

    /** Whether this process ends because of a Ctrl-C in its terminal, which has also reached its commands. */
    static boolean hasCtrlC() {
        return IS_INTERRUPTED.result() && !ProcessFiles.foreground(ProcessHandle.current()).isEmpty();
    }

    /** Asks every process to end (TERM), or kills it (KILL). */
    public void end(boolean force) {
        if (force) {
            suspend();
            kill();
        } else {
            terminate();
        }
    }

    /**
     * Stops the work at once, because with little processor time a search can outlast the guarantee. Unlike
     * a killed process, a suspended one remains the parent of its children, so that the search finds them.
     */
    private void suspend() {
        Set<ProcessHandle> seen = new LinkedHashSet<>();
        var next = new ArrayDeque<>(known);
        next.addAll(orphans);
        while (!next.isEmpty()) {
            ProcessHandle process = next.remove();
            if (seen.add(process) && Kernel.suspend(process)) {
                next.addAll(ProcessFiles.children(process));
            }
        }
        known.addAll(seen);
    }

    /**
     * Sends TERM only once. All processes are found before the first one is signalled: a process may start
     * others to clean up, and these must not be signalled.
     */
    private synchronized void terminate() {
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
        known.addAll(orphans);
        known.addAll(findOrphans());
        known.addAll(below(known));
    }

    /** Searches twice, because a process may start another one during the first search. */
    private synchronized void kill() {
        known.addAll(orphans);
        known.addAll(below(known));
        known.forEach(ProcessHandle::destroyForcibly); // this finds most processes, and quickly
        known.addAll(findOrphans());
        known.addAll(below(known));
        known.forEach(ProcessHandle::destroyForcibly);
        known.removeIf(each -> !ProcessFiles.isRunning(each));
    }

    /** Some of the processes that still run; empty if all have ended. */
    public List<ProcessHandle> running() {
        List<ProcessHandle> found = runningOfKnown();
        return found.isEmpty() ? searchRunning() : found;
    }

    private List<ProcessHandle> runningOfKnown() {
        known.removeIf(each -> !ProcessFiles.isRunning(each));
        return List.copyOf(known);
    }

    private synchronized List<ProcessHandle> searchRunning() {
        List<ProcessHandle> found = runningOfKnown(); // another thread may just have found more
        if (!found.isEmpty()) {
            return found;
        }
        orphans = orphans.stream().filter(ProcessFiles::isRunning).toList();
        // A process that starts another one and ends may be missed while the list is read, but not twice in a
        // row.
        for (int i = 0; i < 2 && orphans.isEmpty(); i++) {
            orphans = findOrphans();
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

    private List<ProcessHandle> findOrphans() {
        return Stream.concat(BY_MARK.result().getOrDefault(number, List.of()).stream(),
                STRAYS.result().stream().filter(this::mayHaveStarted)).filter(ProcessFiles::isRunning)
                .toList();
    }

    private boolean mayHaveStarted(ProcessHandle stray) {
        return ProcessFiles.startTicks(stray) >= startTicks;
    }

    private static List<ProcessHandle> strays() {
        return ADOPTS_STRANGERS
                ? List.of()
                : Children.adopted().stream().filter(each -> Mark.of(each).isEmpty()).toList();
    }

    private static Map<Long, List<ProcessHandle>> byMark() {
        Map<Long, List<ProcessHandle>> found = new HashMap<>();
        if (!Files.isDirectory(ProcessFiles.FOLDER)) {
            return found;
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(ProcessFiles.FOLDER, "[0-9]*")) {
            for (Path each : processes) {
                ProcessHandle.of(Long.parseLong(each.getFileName().toString()))
                        .ifPresent(process -> Mark.of(process).stream()
                                .filter(_ -> !Children.isOwn(process)).forEach(mark -> found
                                        .computeIfAbsent(mark, _ -> new ArrayList<>()).add(process)));
            }
        } catch (IOException e) {
            return found; // descendants of running processes are found without it
        }
        return found;
    }
}
