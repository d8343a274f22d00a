package dev.synod.cli.child;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Starts the children of this process, and removes the zombies of their descendants. A process whose parent
 * has ended would otherwise go to the first process of the container, which often never removes it. That may
 * also be this process. Thread-safe.
 */
public final class Children {
    private static final Duration REAP_INTERVAL = Duration.ofSeconds(1);
    private static final Duration ENDING_MAX = Duration.ofSeconds(2);
    private static final Duration ENDING_POLL = Duration.ofMillis(2);

    /** The JVM removes these itself, and would lose their exit status to anybody else. */
    private static final Map<Long, Process> STARTED = new HashMap<>();
    private static boolean isAllowed;
    private static volatile boolean adopts;

    private Children() {}

    /** Declares that a program that guards commands starts no other processes. A test may start some. */
    public static synchronized void allowAdoption() {
        isAllowed = true;
    }

    /** Adopts orphans from now on, if that is allowed. */
    static synchronized void adopt() {
        if (isAllowed && !adopts && Kernel.adoptOrphans()) {
            adopts = true;
            Thread.ofPlatform().daemon().name("reap-orphans").start(Children::keepReaping);
        }
    }

    static synchronized Process start(ProcessBuilder builder) throws IOException {
        STARTED.values().removeIf(each -> !each.isAlive());
        Process child = builder.start();
        STARTED.put(child.pid(), child);
        return child;
    }

    /** Starts a command with a {@link Mark}, which no other child inherits. */
    static synchronized Process startMarked(long mark, Supplier<Process> start) {
        return Kernel.withLimitOfFileLocks(mark, start);
    }

    /** The children that this process has not started. */
    static List<ProcessHandle> adopted() {
        return !adopts
                ? List.of()
                : ProcessHandle.current().children().filter(child -> !isStarted(child.pid())).toList();
    }

    /**
     * Whether a process is this one, or a child that cannot be adopted. Both can have the mark of a command
     * that other code has started at the same time.
     */
    static boolean isOwn(ProcessHandle process) {
        ProcessHandle self = ProcessHandle.current();
        return process.equals(self) || !adopts && process.parent().equals(Optional.of(self));
    }

    /** It polls, because a thread that blocks in native code delays the end of the JVM. */
    private static void keepReaping() {
        try {
            while (true) {
                Thread.sleep(REAP_INTERVAL);
                var _ = reap();
                ProcessFamily.watchStrays();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the JVM is ending
        }
    }

    /** Removes the orphans that have ended, and returns whether children remain. */
    private static synchronized boolean reap() {
        long pid = adopts ? Kernel.endedChild() : -1;
        while (pid > 0 && !isStarted(pid) && Kernel.reap(pid)) {
            pid = Kernel.endedChild();
        }
        return pid >= 0;
    }

    private static synchronized boolean isStarted(long pid) {
        Process child = STARTED.get(pid);
        return child != null && child.isAlive();
    }

    /** Removes the last zombies before this process ends. It does not wait for daemons. */
    static void awaitEnding() throws InterruptedException {
        long began = System.nanoTime();
        while (reap() && System.nanoTime() - began < ENDING_MAX.toNanos()
                && ProcessHandle.current().children()
                        .anyMatch(child -> isStarted(child.pid()) || ProcessFiles.isEnding(child))) {
            Thread.sleep(ENDING_POLL);
        }
    }
}
