package dev.synod.cli.child;

import dev.synod.client.LockLostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A child process that is stopped before another client can get the lock or leadership under which it runs.
 * While it runs, the remaining guarantee is checked continuously:
 *
 * <ol>
 *   <li>If the guarantee is not renewed and is about to end, the child and all processes that it started are
 *   asked to end (TERM) once, and are killed (KILL) before the guarantee ends.
 *   <li>If the guarantee is taken away, they are killed at once, because the next holder may already be
 *   working.
 * </ol>
 *
 * If the guarantee is renewed after TERM was sent, the child is stopped all the same. If this process itself
 * is killed, a {@link Watchdog} kills the child.
 */
public final class GuardedChild {
    static final long POLL_MILLIS = 20;
    private static final long RARE_POLL_MILLIS = 500;
    private static final Duration TERM_BEFORE_MAX = Duration.ofSeconds(2);
    private static final Duration KILL_BEFORE_MAX = Duration.ofMillis(300);
    /** A process that reads the output of the command, such as tee, ends a moment after it. */
    private static final Duration LEFTOVERS_TERM_AFTER = Duration.ofSeconds(1);
    private static final Duration LEFTOVERS_KILL_AFTER = Duration.ofSeconds(10);

    /** The exit status after a signal is this plus its number. */
    private static final int SIGNALLED = 128;
    private static final int SIGNAL_MAX = 64;
    private static final int SIGPIPE = 13;

    private final List<String> command;
    private final Map<String, String> variables;
    private final Duration termBefore;
    private final Duration killBefore;
    private final Consumer<String> notices;
    private final Supplier<Duration> guaranteedFor;
    private @Nullable ToBeEnded running;
    private boolean stopped;
    private boolean asked;
    private boolean started;
    private boolean pollsRarely;
    private boolean allowsDaemons;
    private OptionalLong killAtNanos = OptionalLong.empty();
    private OptionalInt exitStatus = OptionalInt.empty();

    /**
     * The reason why a guarantee ended, for messages. It comes from the lock or leadership itself, because
     * the child may be stopped before a listener is notified.
     *
     * @param ensureHeld throws an exception if the lock or leadership is no longer held
     */
    public static String whyEnded(Runnable ensureHeld) {
        try {
            ensureHeld.run();
            return "it was not renewed in time";
        } catch (LockLostException e) {
            return e.loss().text();
        }
    }

    /** A child process and all its descendants. */
    interface ToBeEnded {
        /** Asks the processes to end, or kills them. */
        void end(boolean force);
    }

    /**
     * Does not start the command yet.
     *
     * @param command the command and its arguments
     * @param variables the variables to add to its environment
     * @param ttl how long a renewal guarantees the lock or leadership
     * @param guaranteedFor returns how long the lock or leadership is still guaranteed; zero if it is lost
     * @param notices receives messages for the user
     */
    public GuardedChild(List<String> command, Map<String, String> variables, Duration ttl,
            Supplier<Duration> guaranteedFor, Consumer<String> notices) {
        this.command = List.copyOf(command);
        this.variables = Map.copyOf(variables);
        this.guaranteedFor = guaranteedFor;
        this.notices = notices;
        termBefore = least(ttl.dividedBy(3), TERM_BEFORE_MAX);
        killBefore = least(ttl.dividedBy(10), KILL_BEFORE_MAX);
    }

    /**
     * Saves processor time for many children: the guarantee is checked rarely while its end is far away. The
     * caller must then report each loss with {@link #stop}. Call this before {@link #run}.
     */
    public GuardedChild pollingRarely() {
        pollsRarely = true;
        return this;
    }

    /**
     * Chooses whether the processes that the command has started continue unguarded if it ends without a
     * signal. By default, they are ended. Call this before {@link #run}.
     */
    public GuardedChild allowingDaemons(boolean allowed) {
        allowsDaemons = allowed;
        return this;
    }

    private long pollMillis() {
        return pollsRarely
                ? Math.clamp(guaranteedFor.get().minus(termBefore).toMillis(), POLL_MILLIS, RARE_POLL_MILLIS)
                : POLL_MILLIS;
    }

    private static Duration least(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /**
     * Runs the command with the input and output of this process, until it and all processes that it started
     * have ended.
     *
     * @param exit stops the command when this process is asked to end
     * @return the exit status of the command; empty if it was stopped or not started, because of {@link
     *     #stop} or the end of the guarantee
     * @throws InterruptedException also if this process was asked to end
     */
    public OptionalInt run(ReleaseOnExit exit) throws InterruptedException {
        ProcessFamily family = exit.begin(this::mayStart, () -> ProcessFamily.start(command, variables));
        if (family == null) {
            return OptionalInt.empty();
        }
        started = true;
        Process child = family.command();
        runs(force -> exit.stop(family, force));
        try {
            checkGuarantee(); // a stop during the start has found no process
            while (!child.waitFor(pollMillis(), TimeUnit.MILLISECONDS)) {
                checkGuarantee();
            }
            if (!allowsDaemons || isStopped() || exit.hasSignalled() || isSignal(child.exitValue())) {
                awaitOthers(family, exit);
            }
            if (guaranteedFor.get().isZero()) {
                checkGuarantee(); // if this process was paused, the command may have worked without it
            }
            exitStatus = OptionalInt.of(child.exitValue());
        } catch (InterruptedException | RuntimeException e) {
            kill(family);
            throw e;
        } finally {
            runs(null);
            family.close();
            exit.finished(family, !isStopped());
        }
        if (isStopped() && exit.isAsked()) {
            throw new InterruptedException("this process was asked to end");
        }
        return isStopped() ? OptionalInt.empty() : exitStatus;
    }

    /**
     * Whether a signal has ended the command, or the last program of a script. SIGPIPE and 255, as of ssh,
     * are ordinary ways to end.
     */
    private static boolean isSignal(int status) {
        int signal = status - SIGNALLED;
        return signal > 0 && signal <= SIGNAL_MAX && signal != SIGPIPE;
    }

    /** Returns only when all processes have ended, because the caller then releases its lock. */
    private static void kill(ProcessFamily family) {
        family.end(true);
        while (!family.running().isEmpty()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            family.end(true);
        }
    }

    /** The exit status of the command, also if it was stopped. Call it after {@link #run}. */
    public OptionalInt exitStatus() {
        return exitStatus;
    }

    private synchronized boolean mayStart() {
        return !asked && !isGuaranteeShort();
    }

    /** Whether so little of the guarantee remains that a command would be asked to end. Thread-safe. */
    public boolean isGuaranteeShort() {
        return guaranteedFor.get().compareTo(termBefore) <= 0;
    }

    /** Whether {@link #run} has started the command, also if it then failed. Call it after that. */
    public boolean hasStarted() {
        return started;
    }

    /**
     * Waits for processes that the command left in the background, because they also need the guarantee. If
     * the command has ended by itself, nothing else would end them, so this does, as a container would.
     */
    private void awaitOthers(ProcessFamily family, ReleaseOnExit exit) throws InterruptedException {
        long since = System.nanoTime();
        OptionalLong askedNanos = OptionalLong.empty();
        List<ProcessHandle> others = family.running();
        while (!others.isEmpty()) {
            checkGuarantee();
            if (askedNanos.isEmpty() && !isStopped() && !exit.isAsked()
                    && System.nanoTime() - since > LEFTOVERS_TERM_AFTER.toNanos()) {
                askedNanos = OptionalLong.of(System.nanoTime());
                notices.accept("""
                        the command has ended, so what it started is asked to end too, and killed after \
                        %s s: %s; %s""".formatted(LEFTOVERS_KILL_AFTER.toSeconds(), names(others), advice()));
                exit.stop(family, false);
            } else if (askedNanos.isPresent()
                    && System.nanoTime() - askedNanos.getAsLong() > LEFTOVERS_KILL_AFTER.toNanos()) {
                exit.stop(family, true);
            }
            Thread.sleep(POLL_MILLIS);
            others = family.running();
        }
    }

    private String advice() {
        return allowsDaemons
                ? "--allow-daemons does not apply, because a signal has ended the command"
                : "let the command wait for its work, or use --allow-daemons to start a daemon on purpose";
    }

    private static String names(List<ProcessHandle> processes) {
        return processes.stream()
                .map(each -> "process " + each.pid() + each.info().command().map(name -> " (" + name + ")")
                        .orElse(""))
                .collect(Collectors.joining(", "));
    }

    synchronized void runs(@Nullable ToBeEnded child) {
        running = child;
    }

    /** Whether this class has asked the command to end, or has killed it. Thread-safe. */
    public synchronized boolean isStopped() {
        return stopped;
    }

    /** Asks the command to end, or prevents its start. The guarantee still limits it. Thread-safe. */
    public synchronized void stop() {
        asked = true;
        checkGuarantee();
    }

    /** Like {@link #stop}, but also kills the command if it has not ended in time. Thread-safe. */
    public synchronized void stopWithin(Duration patience) {
        if (killAtNanos.isEmpty()) {
            killAtNanos = OptionalLong.of(System.nanoTime() + patience.toNanos());
        }
        stop();
    }

    /**
     * Checks the guarantee, and stops the command if necessary. {@link #run} does this continuously; a
     * listener can call it to react at once. Thread-safe.
     */
    public synchronized void checkGuarantee() {
        ToBeEnded child = running;
        if (child == null) {
            return;
        }
        Duration left = guaranteedFor.get();
        boolean force = left.compareTo(killBefore) <= 0
                || killAtNanos.isPresent() && System.nanoTime() - killAtNanos.getAsLong() >= 0;
        if (force || !stopped && (asked || left.compareTo(termBefore) <= 0)) {
            stopped = true;
            child.end(force);
        }
    }
}
