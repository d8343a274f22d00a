package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Spans;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A wait that goes on while there is progress, because no fixed time is enough on a busy machine.
 *
 * @param what the awaited event, for the error
 * @param patience how long the wait goes on without progress
 * @param progress a number that grows while the event comes closer. Only a new maximum counts, so that a
 *     process that restarts again and again makes no progress
 */
public record ProgressWait(String what, Duration patience, LongSupplier progress) {
    /** Measuring the progress can be expensive, so it is done only this often within the patience. */
    private static final int MEASUREMENTS = 20;
    private static final long PAUSE_MILLIS_MIN = 10;
    private static final long PAUSE_MILLIS_MAX = 1_000;

    /** A wait for one step, which has no progress that could be measured. */
    public ProgressWait(String what, Duration patience) {
        this(what, patience, () -> 0);
    }

    /**
     * Returns when the condition is true.
     *
     * @param logs where the logs are; called only for the error
     * @throws CommandException if there was no progress for too long
     */
    public void until(BooleanSupplier condition, Supplier<String> logs) throws InterruptedException {
        until(condition, logs, System::nanoTime);
    }

    void until(BooleanSupplier condition, Supplier<String> logs, LongSupplier clockNanos)
            throws InterruptedException {
        long began = clockNanos.getAsLong();
        long measured = began;
        long advanced = began;
        long best = 0;
        while (!condition.getAsBoolean()) {
            long now = clockNanos.getAsLong();
            if (now - measured >= patience.toNanos() / MEASUREMENTS) {
                measured = now;
                long reached = progress.getAsLong();
                if (reached > best) {
                    best = reached;
                    advanced = now;
                } else if (now - advanced >= patience.toNanos()) {
                    throw new CommandException(ExitStatus.UNAVAILABLE,
                            "waited for %s, but there was no progress for %s; the logs are in %s"
                                    .formatted(what, Spans.rough(patience), logs.get()));
                }
            }
            // A long wait asks less often, and leaves the processors to the members.
            long waitedMillis = Duration.ofNanos(now - began).toMillis();
            Thread.sleep(Math.clamp(waitedMillis / 100, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
        }
    }
}
