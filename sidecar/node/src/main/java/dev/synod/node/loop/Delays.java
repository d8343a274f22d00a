package dev.synod.node.loop;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether the disk or the processor makes this member slow, and says so for people. The member
 * itself decides nothing by it. Thread-safe.
 *
 * <p>A single long sync or pause is not reported. The operator copies the message into the status of the
 * cluster, so its figure changes only when it has doubled or halved.
 */
public final class Delays {
    private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A disk is slow if this number of syncs within a minute were slow. */
    private static final int SLOW_SYNCS = 3;
    private static final long SLOW_SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** An election and the move of a session then take most of the default TTL. */
    private static final long RISKY_SYNC_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SYNCS_COUNT_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** A CPU limit stops a process for the rest of a period of 100 ms. */
    private static final long STARVED_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** The samples of the lateness are random, so that they do not follow the periods of a CPU limit. */
    private static final long SAMPLE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long SAMPLE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(600);
    static final int SAMPLES = 41;

    /**
     * What makes a member slow.
     *
     * @param message the cause, a figure and the remedy; empty if the member is not slow
     * @param diskHangs whether its disk finishes nothing
     * @param diskSlow whether its syncs take so long that a restart of a member could cost locks
     */
    public record Finding(String message, boolean diskHangs, boolean diskSlow) {
        static final Finding NONE = new Finding("", false, false);
    }

    private record Sync(long endedNanos, long nanos) {}

    private final ArrayDeque<Sync> slowSyncs = new ArrayDeque<>();
    private final long[] lateNanos = new long[SAMPLES];
    private int nextSample;
    private boolean diskBusy;
    private long diskBusySinceNanos;
    private long shownSyncNanos;
    private long shownLateNanos;

    /** Samples how late {@code loop} runs its timers, until it ends. */
    public void watch(EventLoop loop) {
        long delayNanos = ThreadLocalRandom.current().nextLong(SAMPLE_NANOS_MIN, SAMPLE_NANOS_MAX);
        long dueNanos = System.nanoTime() + delayNanos;
        loop.schedule(() -> {
            late(System.nanoTime() - dueNanos);
            watch(loop);
        }, delayNanos, TimeUnit.NANOSECONDS);
    }

    synchronized void late(long nanos) {
        lateNanos[nextSample] = nanos;
        nextSample = (nextSample + 1) % SAMPLES;
        long median = latenessNanos();
        boolean starved = median >= (shownLateNanos == 0 ? STARVED_NANOS : STARVED_NANOS / 2);
        shownLateNanos = starved ? steady(shownLateNanos, median) : 0;
    }

    /** The median of the last 20 s. */
    synchronized long latenessNanos() {
        long[] sorted = lateNanos.clone();
        Arrays.sort(sorted);
        return sorted[SAMPLES / 2];
    }

    /** The thread of the volume begins some work. */
    synchronized void diskBegins(long nowNanos) {
        diskBusy = true;
        diskBusySinceNanos = nowNanos;
    }

    synchronized void diskRests() {
        diskBusy = false;
    }

    /** How long the current work on the volume has taken; 0 if there is none. */
    synchronized long unfinishedNanos(long nowNanos) {
        return diskBusy ? Math.max(0, nowNanos - diskBusySinceNanos) : 0;
    }

    synchronized void synced(long nowNanos, long nanos) {
        if (nanos < SLOW_SYNC_NANOS) {
            return;
        }
        slowSyncs.addLast(new Sync(nowNanos, nanos));
        if (slowSyncs.size() > SLOW_SYNCS) {
            slowSyncs.removeFirst();
        }
        shownSyncNanos =
                steady(shownSyncNanos, slowSyncs.stream().mapToLong(Sync::nanos).min().orElseThrow());
    }

    private static long steady(long shown, long now) {
        return now >= 2 * shown || 2 * now <= shown ? now : shown;
    }

    /** Starvation comes before a slow disk, because it also delays the thread that measures the syncs. */
    public synchronized Finding finding(long nowNanos) {
        long hung = Long.highestOneBit(unfinishedNanos(nowNanos) / HUNG_NANOS) * HUNG_NANOS;
        if (hung > 0) {
            return new Finding("""
                    the disk hangs: a sync has not finished for more than %d s. Check the volume and its \
                    node, or replace the member""".formatted(TimeUnit.NANOSECONDS.toSeconds(hung)), true,
                    false);
        }
        if (shownLateNanos > 0) {
            return new Finding("""
                    the member lacks processor time: its work starts about %d ms late. Remove its CPU limit, \
                    or raise its CPU request""".formatted(TimeUnit.NANOSECONDS.toMillis(shownLateNanos)),
                    false, false);
        }
        if (slowSyncs.size() == SLOW_SYNCS
                && nowNanos - slowSyncs.getFirst().endedNanos() < SYNCS_COUNT_NANOS) {
            return new Finding(String.format(Locale.ROOT, """
                    the disk is slow: syncs take about %.1f s. Give the member a faster volume, or one that \
                    it does not share""", shownSyncNanos / 1e9), false,
                    slowSyncs.stream().allMatch(sync -> sync.nanos() >= RISKY_SYNC_NANOS));
        }
        return Finding.NONE;
    }
}
