package dev.synod.job;

/** The planned times of a job, in seconds since 1970. */
sealed interface Schedule permits Cron, Interval {
    /** Returns the first planned time above {@code after}. */
    long next(long after);

    /** Returns the last planned time above {@code after} and up to {@code until}, or else {@code after}. */
    default long latest(long after, long until) {
        long found = next(after);
        if (found > until) {
            return after;
        }
        // A bisection, because years may have passed.
        for (long end = until; next(found) <= end;) {
            long middle = found + (end - found) / 2;
            long later = next(middle);
            if (later <= end) {
                found = later;
            } else {
                end = middle;
            }
        }
        return found;
    }
}
