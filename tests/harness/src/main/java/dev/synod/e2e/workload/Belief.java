package dev.synod.e2e.workload;

/**
 * A granted claim, and the last recorded time at which its holder believed that it held the claim. Not
 * thread-safe.
 */
final class Belief {
    private static final long REPORT_NANOS = 500_000_000;

    private final Journal journal;
    private final long operation;
    private final String name;
    private final long token;
    private final Guarantee guarantee;
    private final long fromNanos;
    private long untilNanos;
    private long reportedNanos;

    Belief(Journal journal, long operation, String name, long token, Guarantee guarantee) {
        this.journal = journal;
        this.operation = operation;
        this.name = name;
        this.token = token;
        this.guarantee = guarantee;
        fromNanos = System.nanoTime();
        untilNanos = fromNanos;
        guarantee.look();
        report(false);
    }

    /** Checks whether the claim is still held, according to the clock of this process. */
    boolean look() {
        long now = System.nanoTime(); // taken before the check, because the claim is held at least until then
        if (!guarantee.look()) {
            return false;
        }
        untilNanos = now;
        if (now - reportedNanos > REPORT_NANOS) {
            report(false);
        }
        return true;
    }

    /** Records that the holder releases the claim now, or has lost it. */
    void end() {
        look();
        report(true);
        journal.write(new Entry.Guaranteed(name, token, fromNanos, guarantee.end()));
    }

    private void report(boolean over) {
        reportedNanos = untilNanos;
        journal.write(new Entry.Held(operation, name, token, fromNanos, untilNanos, over));
    }
}
