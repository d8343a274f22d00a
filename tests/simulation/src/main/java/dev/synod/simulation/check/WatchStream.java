package dev.synod.simulation.check;

import java.util.List;
import java.util.NavigableMap;
import java.util.function.Predicate;

/**
 * Compares the notices of one watch of values with all changes: the watch must receive each change once, in
 * order, all changes of a revision together, and none may be missing. No bookmark may come before a change
 * that is still missing. A resumed watch continues where the previous one stopped.
 */
public final class WatchStream {
    /**
     * A change of a key.
     *
     * @param text the new value, as a text that differs for different changes
     */
    public record Change(long revision, String key, String text) {}

    private final String who;
    private final NavigableMap<Long, List<Change>> truth;
    private final Predicate<String> wanted;
    private long position;
    private long bookmark;
    private boolean started;
    private boolean ended;

    /**
     * Creates the check of one watch.
     *
     * @param who the name of the watch in messages
     * @param truth all changes, by revision
     * @param wanted the watched keys
     * @param from the first wanted revision; 0 for new changes only
     */
    public WatchStream(String who, NavigableMap<Long, List<Change>> truth, Predicate<String> wanted,
            long from) {
        this.who = who;
        this.truth = truth;
        this.wanted = wanted;
        this.position = from - 1;
    }

    /** All changes up to here were received, or are older than the watch; -1 before it has begun. */
    public long position() {
        return position;
    }

    /** The watch has begun, and has received nothing above {@code revision}. */
    public void started(long revision) {
        require(!started, "began twice");
        started = true;
        if (position < 0) {
            position = revision;
        }
    }

    /** The watch received changes of complete revisions. Now nothing up to {@code revision} is missing. */
    public void changes(long revision, List<Change> events) {
        requireOpen();
        long last = position;
        int at = 0;
        while (at < events.size()) {
            long of = events.get(at).revision();
            require(of > last, "received revision " + of + " after " + last);
            requireNothingBetween(last, of - 1);
            int end = at;
            while (end < events.size() && events.get(end).revision() == of) {
                end++;
            }
            List<Change> whole = truthAt(of);
            require(whole.equals(events.subList(at, end)), "received for revision " + of + " "
                    + events.subList(at, end) + ", but it was " + whole);
            last = of;
            at = end;
        }
        require(revision >= last, "stands at " + revision + " behind the last revision received, " + last);
        requireNothingBetween(last, revision);
        position = revision;
    }

    /** The watch was notified that it has everything up to {@code revision}. */
    public void bookmark(long revision) {
        requireOpen();
        require(revision >= bookmark, "went back from bookmark " + bookmark + " to " + revision);
        requireNothingBetween(position, revision);
        bookmark = revision;
        position = Math.max(position, revision);
    }

    /** The watch has ended. */
    public void ended() {
        require(!ended, "ended twice");
        ended = true;
    }

    private void requireOpen() {
        require(started && !ended, started ? "received something after its end" : "was notified too early");
    }

    private void requireNothingBetween(long after, long through) {
        if (through <= after) {
            return;
        }
        for (long revision : truth.subMap(after, false, through, true).keySet()) {
            List<Change> missed = truthAt(revision);
            require(missed.isEmpty(), "stands at " + through + " and did not receive " + missed);
        }
    }

    private List<Change> truthAt(long revision) {
        return truth.getOrDefault(revision, List.of()).stream()
                .filter(change -> wanted.test(change.key()))
                .toList();
    }

    private void require(boolean holds, String what) {
        if (!holds) {
            throw new Violation("watch", who + " " + what);
        }
    }
}
