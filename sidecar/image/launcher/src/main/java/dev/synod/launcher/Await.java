package dev.synod.launcher;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits until other processes have done something. */
public final class Await {
    /** Much longer than any step takes, even for a JVM that records its start on a busy machine. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL = Duration.ofMillis(2);

    private Await() {}

    /**
     * Checks a condition every 2 ms. Fails after {@link #TIMEOUT} with a message that contains {@code what}.
     */
    public static void until(String what, BooleanSupplier condition) {
        until(what, POLL, condition);
    }

    /** Checks a condition after each {@code pause}, for a check that slows down what it waits for. */
    public static void until(String what, Duration pause, BooleanSupplier condition) {
        until(what, pause, TIMEOUT, condition);
    }

    /** Checks a condition after each {@code pause}, for a step that may take longer than {@link #TIMEOUT}. */
    public static void until(String what, Duration pause, Duration timeout, BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - began > timeout.toNanos()) {
                throw new IllegalStateException(
                        "timed out after %s s while waiting for %s".formatted(timeout.toSeconds(), what));
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }
}
