package dev.synod.job;

import dev.synod.claim.Standing;
import java.util.function.LongSupplier;

/**
 * How long a client leaves a run that is due to the other replicas. Healthy replicas come first, then those
 * whose last run has failed, and then the pods that are not ready.
 */
final class Yield {
    private static final long MILLISECOND_NANOS = 1_000_000;
    /** A ready pod notices a run within a second. Those with their own scheduler ask at the same time. */
    private static final long UNREADY_SECONDS = 3;
    private static final long UNREADY_SECONDS_WITH_SCHEDULER = 1;
    /** Twice the longest wait after a failure, because the delays of retries take up to half of a period. */
    private static final long SECONDS_PER_START = 4;
    /** More than the clocks and the distances in a usual cluster differ. */
    private static final long TURN_MILLIS_MAX = 25;

    private Yield() {}

    /**
     * How long after a planned time a client that waits for it begins. Each of its recorded runs adds to the
     * time, and counts twice as much as the run before it. So replicas take turns, they begin with different
     * jobs, and the one with the earliest clock or the nearest member does not get all runs.
     */
    static long turnMillis(JobRecord record, JobRecord.Client client) {
        double share = 0;
        for (Run run : record.runs().reversed()) {
            if (run.attempt() > 0) {
                share = (share + (run.identity().equals(client.identity()) ? 1 : 0)) / 2;
            }
        }
        return client.hasOwnScheduler() ? 0 : Math.round(TURN_MILLIS_MAX * share);
    }

    /**
     * Returns 0 if the client can start the run at once.
     *
     * @param wanted the record after that start
     */
    static long nanos(JobRecord record, JobRecord wanted, JobRecord.Client client, Standing standing,
            LongSupplier random) {
        JobSettings.Stored settings = client.settings().stored;
        long seconds = client.hasOwnScheduler() ? UNREADY_SECONDS_WITH_SCHEDULER : UNREADY_SECONDS;
        long usualNanos = seconds * 1_000 * MILLISECOND_NANOS;
        boolean isUnready = standing == Standing.NOT_READY;
        // The run must still be due afterwards, so it waits for at most 3/4 of the catch-up.
        long unreadyNanos = isUnready
                ? Math.min(usualNanos, Math.min(settings.catchUpSeconds(), 60) * 750 * MILLISECOND_NANOS)
                : 0;
        // A wait after a failure must cost neither the run nor one of its retries.
        long dueUntil =
                Math.min(wanted.next(), wanted.runs().getFirst().planned() + settings.catchUpSeconds());
        long runSeconds = record.runs().stream().mapToLong(Run::durationMillis).max().orElse(0) / 1_000;
        long neededSeconds = (SECONDS_PER_START + runSeconds) * (1 + settings.retries())
                + (isUnready ? seconds : 0);
        if (!record.heldWith(client.token()).hasFailedAt(client.identity())
                || dueUntil - client.nowMillis() / 1_000 < neededSeconds) {
            return unreadyNanos;
        }
        // The time is random, because otherwise the same one of several such replicas would always be first.
        long longestNanos = usualNanos * 2 / 3;
        return unreadyNanos + longestNanos - Math.floorMod(random.getAsLong(), longestNanos * 2 / 5);
    }
}
