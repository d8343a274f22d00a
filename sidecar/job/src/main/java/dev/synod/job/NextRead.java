package dev.synod.job;

import dev.synod.claim.ClaimSession;
import dev.synod.claim.KeyWatches;

/**
 * Decides when a {@link JobClaim} reads its record again.
 *
 * <p>A sleeping claim reads when a time is due, when its watch has reported a change, and once a minute. It
 * does so only at a sign of life of its client, so that a frozen client claims nothing. It wakes the client
 * to get that sign at once. It polls only without a watch, or while the record has other settings than it
 * would store.
 */
final class NextRead {
    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long REFRESH_NANOS = JobRecord.REFRESH_SECONDS * 1_000 * MILLISECOND_NANOS;
    /** A little less than the time between two pings. */
    private static final long POLL_NANOS = 900 * MILLISECOND_NANOS;
    /** The jobs of one session together poll at most 20 times a second. */
    private static final long POLL_NANOS_PER_JOB = 50 * MILLISECOND_NANOS;
    /** A ping sets the alarm this long before its time, so the time of day cannot drift away from it. */
    private static final long ALARM_MILLIS_MAX = 2_000;

    private final ClaimSession session;
    private final JobOwner owner;
    private final KeyWatches.Follower follower;
    private Runnable cancelAlarm = () -> {};
    /** The next planned time or repetition, as a time of day. */
    private long dueMillis;
    /** False for a time that had already passed at the last read. The alarm would ring without an end. */
    private boolean hasAlarm;
    private boolean isSettled;
    private long readNanos;
    private long refreshedNanos;
    private long knownRevision;
    /** The last change that the watch has reported since the last read was sent; 0 for none. */
    private long changedRevision;

    /** @param changed is called when the record may have changed */
    NextRead(ClaimSession session, JobOwner owner, KeyWatches watches, Runnable changed) {
        this.session = session;
        this.owner = owner;
        this.follower = watches.follower(owner, revision -> {
            changedRevision = Math.max(changedRevision, revision);
            changed.run();
        });
    }

    /** Watches the record from now on, if that is possible. */
    void watch() {
        follower.renew();
    }

    /** A read is sent. It is linearizable, so it sees all changes that were reported. */
    void sent() {
        changedRevision = 0;
    }

    /** The claim knows the record of this revision. */
    void knows(long revision) {
        knownRevision = revision;
    }

    /** A read has ended, and needs no further step. */
    void finished(boolean wasPoll) {
        readNanos = session.nowNanos();
        refreshedNanos = wasPoll ? refreshedNanos : readNanos;
    }

    /**
     * Finds the next time of a record.
     *
     * @param client as it was when it found that nothing is due
     * @param isAsWanted whether the client would store the same record
     */
    void plan(JobRecord record, JobRecord.Client client, boolean isAsWanted) {
        long repeatMillis = record.repeatMillis(client.nowMillis() / 1_000);
        long nextMillis = Math.min(client.settings().schedule.next(record.mark()) * 1_000,
                repeatMillis > client.nowMillis() ? repeatMillis : Long.MAX_VALUE);
        hasAlarm = nextMillis > client.nowMillis() && owner.canWake();
        long turnMillis = hasAlarm ? Yield.turnMillis(record, client) : 0;
        dueMillis = record.requests().isPaused() ? Long.MAX_VALUE : nextMillis + turnMillis;
        isSettled = isAsWanted && record.settings().equals(client.settings().stored);
    }

    /** The claim must read at the next ping. */
    void forget() {
        dueMillis = 0;
        hasAlarm = false;
    }

    /** Whether a sleeping claim must read, and store its own settings if the record has others. */
    boolean isDue(long nowMillis) {
        return nowMillis >= dueMillis || session.nowNanos() - refreshedNanos >= REFRESH_NANOS;
    }

    /** Whether a sleeping claim must read for another reason. Its session has this number of claims. */
    boolean needsPoll(int jobs) {
        return isChanged() || !(isSettled && follower.isWatching())
                && session.nowNanos() - readNanos >= Math.max(POLL_NANOS, jobs * POLL_NANOS_PER_JOB);
    }

    /** A run also reads every second, because only a read shows in time that its member lags. */
    boolean needsCheck() {
        return isChanged() || session.nowNanos() - readNanos >= POLL_NANOS;
    }

    boolean isChanged() {
        return changedRevision > knownRevision;
    }

    /** Whether a working watch has reported no change of the known record. */
    boolean isCurrent() {
        return follower.isWatching() && !isChanged();
    }

    /** Wakes the client of a sleeping claim after a change, and otherwise when its time comes. */
    void setAlarm() {
        clearAlarm();
        long leftMillis = dueMillis - owner.nowMillis();
        if (isChanged() && owner.canWake()) {
            owner.wake();
        } else if (hasAlarm && leftMillis <= ALARM_MILLIS_MAX) {
            cancelAlarm = session.schedule(Math.max(0, leftMillis) * MILLISECOND_NANOS, owner::wake);
        }
    }

    void clearAlarm() {
        cancelAlarm.run();
        cancelAlarm = () -> {};
    }

    void stop() {
        clearAlarm();
        follower.leave();
    }
}
