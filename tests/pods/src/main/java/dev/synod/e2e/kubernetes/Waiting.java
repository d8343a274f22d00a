package dev.synod.e2e.kubernetes;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Waits for conditions, and prints the progress. */
public final class Waiting {
    /** The accuracy of the measured times. More frequent checks would put load on the API server. */
    private static final long LOOK_MILLIS = 500;
    private static final long TELL_NANOS = Duration.ofSeconds(10).toNanos();

    private Waiting() {}

    /**
     * Waits for a condition. If checking it fails, for example because the API server is down, it is checked
     * again.
     *
     * @param seen describes the current state, for the progress and the error
     * @return how long it took
     */
    public static Duration until(String what, Duration patience, Callable<Boolean> condition,
            Supplier<String> seen) {
        long began = System.nanoTime();
        long told = began;
        Exception last = null;
        while (true) {
            try {
                if (condition.call()) {
                    return Duration.ofNanos(System.nanoTime() - began);
                }
                last = null;
            } catch (Exception passing) {
                last = passing;
            }
            long now = System.nanoTime();
            if (now - began > patience.toNanos()) {
                throw new AssertionError("timed out after " + patience.toSeconds() + " s while waiting for "
                        + what + "; last state: "
                        + described(seen), last);
            }
            if (now - told > TELL_NANOS) {
                told = now;
                long left = (patience.toNanos() - (now - began)) / 1_000_000_000;
                Progress.say("    waiting for " + what + " (" + left + " s left): " + described(seen));
            }
            pause();
        }
    }

    private static String described(Supplier<String> seen) {
        try {
            return seen.get();
        } catch (RuntimeException e) {
            return "nothing, for " + e;
        }
    }

    private static void pause() {
        try {
            Thread.sleep(LOOK_MILLIS);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting", ended);
        }
    }
}
