package dev.synod.cli.child;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets this process release its locks and leaderships when it receives TERM or Ctrl-C. Otherwise the JVM
 * would end at once, and a lock, or a place in its queue, would remain until the TTL of the session runs out.
 *
 * <p>Open it before the session, on the thread that acquires and releases, so that it is closed last. When
 * this process is asked to end, it also asks a running command to end, and kills the command if that takes
 * too long. If the thread is waiting for a lock, it is interrupted.
 */
public final class ReleaseOnExit implements AutoCloseable {
    private static final Duration COMMAND_MAX = Duration.ofSeconds(10);
    private static final Duration REST_MAX = Duration.ofSeconds(2);

    private final Thread holder = Thread.currentThread();
    private final Thread hook = new Thread(this::end, "release-on-exit");
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Duration finishWithin;
    private @Nullable ProcessFamily running;
    private boolean releases;
    private boolean asked;
    private boolean signalled;

    /** From now on, the process ends only after this is closed. */
    public ReleaseOnExit() {
        this(Duration.ZERO);
    }

    /** The same, but a running command may continue for this time before it is asked to end. */
    public ReleaseOnExit(Duration finishWithin) {
        this.finishWithin = finishWithin;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /**
     * Starts a command, which must end before this process. If this process was already asked to end, the
     * command is not started. If it is asked later, it also asks the command.
     *
     * @throws InterruptedException if this process was asked to end
     */
    synchronized ProcessFamily begin(Supplier<ProcessFamily> start) throws InterruptedException {
        if (asked) {
            throw new InterruptedException("this process was asked to end");
        }
        ProcessFamily command = start.get();
        running = command;
        return command;
    }

    /**
     * Reports that the command has ended.
    *
     * @param all whether this process now releases everything, so that it must not be interrupted
    */
    synchronized void finished(boolean all) {
        running = null;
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
    public synchronized boolean isAsked() {
        return asked;
    }

    /** Whether the command was asked to end with this process. */
    public synchronized boolean hasSignalled() {
        return signalled;
    }

    private synchronized boolean letsFinish() {
        asked = true;
        return finishWithin.isPositive() && (running != null || releases);
    }

    private synchronized @Nullable ProcessFamily ask() {
        if (running != null) {
            signalled = true;
            running.endWithThisProcess();
        } else if (!releases) {
            holder.interrupt();
        }
        return running;
    }

    private void end() {
        try {
            if (letsFinish() && isClosedWithin(finishWithin)) {
                return;
            }
            ProcessFamily command = ask();
            if (command != null && !command.awaitEnd(COMMAND_MAX, this::isClosedWithin)) {
                command.end(true);
            }
            // If the sidecar does not answer, nothing can be released, so do not wait long.
            var _ = isClosedWithin(REST_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the JVM is ending
        }
    }

    private boolean isClosedWithin(Duration patience) throws InterruptedException {
        return closed.await(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // the hook is running: the process is ending
        }
    }
}
