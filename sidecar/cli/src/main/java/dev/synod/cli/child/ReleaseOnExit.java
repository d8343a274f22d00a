package dev.synod.cli.child;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets this process release its locks and leaderships when it receives TERM or Ctrl-C. Otherwise the JVM
 * would end at once, and a lock, or a place in its queue, would remain until the TTL of the session runs out.
 *
 * <p>Open it before the session, on the thread that acquires and releases, so that it is closed last. When
 * this process is asked to end, it also asks the running commands to end, and kills those that take too
 * long. If the thread is waiting for a lock, it is interrupted.
 */
public final class ReleaseOnExit implements AutoCloseable {
    private static final Duration COMMAND_MAX = Duration.ofSeconds(10);
    private static final Duration REST_MAX = Duration.ofSeconds(2);
    private static final Duration HANDOVER_MAX = Duration.ofSeconds(2);

    private final Thread holder = Thread.currentThread();
    private final Thread hook = new Thread(this::end, "release-on-exit");
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Duration finishWithin;
    private final Duration commandMax;
    private final boolean handsOver;
    private final Set<ProcessFamily> running = new HashSet<>();
    private boolean releases;
    /** Is read without the monitor, so that the signal for one command does not wait for many starts. */
    private volatile boolean asked;
    private boolean signalled;

    /** From now on, the process ends only after this is closed. */
    public ReleaseOnExit() {
        this(Duration.ZERO);
    }

    /** The same, but a running command may continue for this time before it is asked to end. */
    public ReleaseOnExit(Duration finishWithin) {
        this(finishWithin, COMMAND_MAX, false);
    }

    private ReleaseOnExit(Duration finishWithin, Duration commandMax, boolean handsOver) {
        this.commandMax = commandMax;
        this.finishWithin = finishWithin;
        this.handsOver = handsOver;
        Runtime.getRuntime().addShutdownHook(hook);
        Children.adopt();
    }

    /**
     * For a replica of a group, whose commands run on other threads. This thread is interrupted at once, and
     * leaves the group. The sidecar then stops each command when the next owner is ready. Commands that it
     * has not stopped within 2 s are asked to end as usual.
     *
     * @param commandMax how long they may then take, if that is longer than usual
     */
    public static ReleaseOnExit withHandover(Duration commandMax) {
        return new ReleaseOnExit(HANDOVER_MAX,
                commandMax.compareTo(COMMAND_MAX) > 0 ? commandMax : COMMAND_MAX,
                true);
    }

    /**
     * Starts a command, which must end before this process. If this process was already asked to end, the
     * command is not started. If it is asked later, it also asks the command.
     *
     * @param isWanted is checked just before the start, which may have waited for many others
     * @return null if the command is no longer wanted
     * @throws InterruptedException if this process was asked to end
     */
    synchronized @Nullable ProcessFamily begin(BooleanSupplier isWanted, Supplier<ProcessFamily> start)
            throws InterruptedException {
        if (asked) {
            throw new InterruptedException("this process was asked to end");
        }
        if (!isWanted.getAsBoolean()) {
            return null;
        }
        ProcessFamily command = start.get();
        running.add(command);
        return command;
    }

    /**
     * Kills a command, or asks it to end. Asking begins with a search of all processes, so it has its own
     * thread, and cannot delay a kill. A handover after a Ctrl-C must not interrupt the cleanup of a command.
     */
    void stop(ProcessFamily command, boolean force) {
        if (force) {
            command.end(true);
            return;
        }
        Runnable ask = handsOver && isAsked() ? command::endWithThisProcess : () -> command.end(false);
        try {
            Thread.ofPlatform().daemon().name("end-command").start(ask);
        } catch (OutOfMemoryError e) {
            ask.run(); // the container has reached its limit of processes and threads
        }
    }

    /**
     * Reports that the command has ended.
     *
     * @param all whether this process now releases everything, so that it must not be interrupted
     */
    synchronized void finished(ProcessFamily command, boolean all) {
        running.remove(command);
        releases = all;
    }

    /**
     * Reports that the thread waits for a lock again after a command, so that it must be interrupted.
     *
     * @throws InterruptedException if this process was asked to end
     */
    public synchronized void waitsAgain() throws InterruptedException {
        releases = false;
        if (asked) {
            throw new InterruptedException("this process was asked to end");
        }
    }

    /** Whether this process was asked to end. */
    public boolean isAsked() {
        return asked;
    }

    /** Whether the command was asked to end with this process. */
    public synchronized boolean hasSignalled() {
        return signalled;
    }

    private synchronized boolean letsFinish() {
        asked = true;
        if (handsOver) {
            holder.interrupt();
            return true;
        }
        return finishWithin.isPositive() && (!running.isEmpty() || releases) && !ProcessFamily.hasCtrlC();
    }

    private synchronized boolean hasCommands() {
        return !running.isEmpty();
    }

    private synchronized List<ProcessFamily> commandsToEnd() {
        signalled = !running.isEmpty();
        if (running.isEmpty() && !releases && !handsOver) {
            holder.interrupt();
        }
        return List.copyOf(running);
    }

    private void end() {
        try {
            if (letsFinish() && isClosedWithin(finishWithin)) {
                return;
            }
            // All at once, so that they share the searches for their processes.
            for (Thread ending : commandsToEnd().stream()
                    .map(command -> Thread.ofPlatform().name("end-command").start(() -> end(command)))
                    .toList()) {
                ending.join();
            }
            while (hasCommands()) { // a process of another user survives KILL, and still needs the lock
                Thread.sleep(GuardedChild.POLL_MILLIS);
            }
            // If the sidecar does not answer, nothing can be released, so do not wait long.
            var _ = isClosedWithin(REST_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the JVM is ending
        }
    }

    private void end(ProcessFamily command) {
        command.endWithThisProcess();
        try {
            if (!command.awaitEnd(commandMax, this::isClosedWithin)) {
                command.end(true);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the JVM is ending
        }
    }

    private boolean isClosedWithin(Duration patience) throws InterruptedException {
        return closed.await(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        boolean isInterrupted = Thread.interrupted(); // by the hook, which now waits for this method
        try {
            Children.awaitEnding();
        } catch (InterruptedException e) {
            isInterrupted = true;
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // the hook is running: the process is ending
        }
    }
}
