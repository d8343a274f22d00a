package dev.synod.simulation.world;

/**
 * The monotonic clock of a machine. It runs slightly fast or slow, and may jump forward, like that of a
 * virtual machine after a pause. It never goes back.
 */
final class SimClock {
    private static final long PER_MILLION = 1_000_000;

    /** From this point on, {@code local = anchorLocal + (true - anchorTrue) * (1 + rate)}. */
    private long anchorTrueNanos;

    private long anchorLocalNanos;
    private long ratePerMillion;

    /**
     * @param localNanos its time at true time 0
     * @param ratePerMillion how much faster than true time it runs; negative for slower
     */
    SimClock(long localNanos, long ratePerMillion) {
        this.anchorLocalNanos = localNanos;
        this.ratePerMillion = ratePerMillion;
    }

    /** Its time at the true time {@code trueNanos}, which must not decrease from call to call. */
    long localNanos(long trueNanos) {
        long passed = trueNanos - anchorTrueNanos;
        return anchorLocalNanos + passed + scaled(passed);
    }

    private long scaled(long passed) {
        // Whole millions are computed separately, so that hours at a high rate do not overflow.
        return passed / PER_MILLION * ratePerMillion + passed % PER_MILLION * ratePerMillion / PER_MILLION;
    }

    /**
     * The earliest true time at which the clock will show at least {@code localNanos} at its current rate,
     * but not before {@code trueNanos}.
     */
    long trueNanosOf(long localNanos, long trueNanos) {
        long wanted = localNanos - localNanos(trueNanos);
        if (wanted <= 0) {
            return trueNanos;
        }
        if (wanted > Long.MAX_VALUE / 4) {
            return Long.MAX_VALUE;
        }
        long perMillion = PER_MILLION + ratePerMillion;
        long guess = trueNanos + wanted / perMillion * PER_MILLION
                + wanted % perMillion * PER_MILLION / perMillion;
        while (localNanos(guess) < localNanos) {
            guess++;
        }
        return guess;
    }

    /** Changes the rate from the true time {@code trueNanos} on. */
    void run(long perMillion, long trueNanos) {
        anchorLocalNanos = localNanos(trueNanos);
        anchorTrueNanos = trueNanos;
        ratePerMillion = perMillion;
    }

    /** Jumps forward at the true time {@code trueNanos}. */
    void jump(long byNanos, long trueNanos) {
        anchorLocalNanos = localNanos(trueNanos) + byNanos;
        anchorTrueNanos = trueNanos;
    }

    /** How much faster than true time it runs. */
    long ratePerMillion() {
        return ratePerMillion;
    }
}
