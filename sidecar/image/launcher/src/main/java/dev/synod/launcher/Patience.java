package dev.synod.launcher;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits until other processes have done something. */
public final class Patience {
    /** Much longer than any step takes, even for a JVM that records its start on a busy machine. */
    public static final Duration LONG = Duration.ofMinutes(2);

    private static final Duration LOOK = Duration.ofMillis(2);

    private Patience() {}

    /** Checks a condition every 2 ms. Fails after {@link #LONG} with a message that contains {@code what}. */
    public static void await(String what, BooleanSupplier condition) {
        await(what, LOOK, condition);
    }

    /** Checks a condition after each {@code pause}, for a check that slows down what it waits for. */
    public static void await(String what, Duration pause, BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - began > LONG.toNanos()) {
                throw new IllegalStateException(
                        "timed out after %s s while waiting for %s".formatted(LONG.toSeconds(), what));
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }
}
