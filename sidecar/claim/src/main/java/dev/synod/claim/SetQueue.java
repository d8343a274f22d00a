package dev.synod.claim;

import java.util.Map;
import java.util.TreeMap;

/**
 * The sets of one session for which the sidecar had no room. They hold nothing while they wait here.
 *
 * <p>If each of them asked again by itself, a crowd would take every place that becomes free, and no set
 * could ask for its second lock. So they take turns:
 *
 * <ol>
 *   <li>When another set stops waiting at the sidecar, the oldest one gets its place.
 *   <li>Other clients free places without a notice, so one set after the other tries again after a pause.
 *   <li>The number of sets that try doubles after each pause without a refusal.
 * </ol>
 *
 * <p>All methods run on the event loop of the session.
 */
public final class SetQueue {
    private static final long PAUSE_NANOS_MIN = 50_000_000;

    private final ClaimSession session;
    /** What starts each set again, by its number. */
    private final TreeMap<Long, Runnable> waiting = new TreeMap<>();
    private long lastNumber;
    /** The number of the last set that has tried after a pause. */
    private long tried;
    private int tries = 1;
    private boolean isPausing;

    /** Creates the empty queue of a session. */
    public SetQueue(ClaimSession session) {
        this.session = session;
    }

    /** Returns the number of a new set, which it keeps for all its attempts. */
    long nextNumber() {
        return ++lastNumber;
    }

    /** The sidecar has refused a request of this set. */
    void add(long number, Runnable start) {
        waiting.put(number, start);
        tries = 1;
        pause();
    }

    /** A set has got all its locks, or wants them no longer. */
    void ended(long number) {
        if (waiting.remove(number) == null && !waiting.isEmpty()) {
            // Later, because a set that fails at once would start the next one from within.
            session.schedule(0, () -> {
                if (!waiting.isEmpty()) {
                    waiting.pollFirstEntry().getValue().run();
                }
            });
        }
    }

    private void pause() {
        if (!isPausing && !waiting.isEmpty()) {
            isPausing = true;
            session.schedule(PAUSE_NANOS_MIN + Math.floorMod(session.random(), PAUSE_NANOS_MIN),
                    this::tryNext);
        }
    }

    private void tryNext() {
        isPausing = false;
        int count = Math.min(tries, waiting.size());
        tries = Math.max(1, 2 * count);
        for (int i = 0; i < count && !waiting.isEmpty(); i++) {
            Map.Entry<Long, Runnable> later = waiting.higherEntry(tried);
            Map.Entry<Long, Runnable> next = later == null ? waiting.firstEntry() : later;
            tried = next.getKey();
            waiting.remove(tried);
            next.getValue().run();
        }
        pause();
    }
}
