package dev.synod.state;

import dev.synod.state.pages.PagePool;
import java.util.List;

/**
 * The common data of all parts of the state: the index of the current command, the revision, the events of
 * that command, and the size and digest of the state.
 */
final class Ledger {
    /** The revision before the first grant or change of a value. 0 means "none" or "current" elsewhere. */
    private static final long FIRST_REVISION = 1;

    private final Tally tally = new Tally();
    private final PagePool pages;
    private final int levelMax;
    private long index;
    private long revision = FIRST_REVISION;
    private int level = Level.FIRST;
    private long stateBytesMax = Limits.STATE_BYTES_MAX;
    private EventList events = new EventList();

    Ledger(PagePool pages, int levelMax) {
        this.pages = pages;
        this.levelMax = levelMax;
    }

    PagePool pages() {
        return pages;
    }

    /** Index of the current or last applied command. */
    long index() {
        return index;
    }

    /** The revision of the last grant or change of a value. */
    long revision() {
        return revision;
    }

    /** The revision that {@link #advance()} would return. */
    long nextRevision() {
        return revision + 1;
    }

    /** Increases and returns the revision, for a grant or for a commit that changes something. */
    long advance() {
        revision++;
        return revision;
    }

    /**
     * Increases the revision by a large number, so that no token from a lost end of the log is granted again.
     */
    void leap(long by) {
        revision += by;
    }

    /** Level of the formats of state, commands and frames. */
    int level() {
        return level;
    }

    /** Maximum size of the state. */
    long stateBytesMax() {
        return stateBytesMax;
    }

    /**
     * Applies a level and a size that members agreed on. The level is never lowered, because data of the
     * higher level could then not be read.
     */
    void agree(int nextLevel, long nextStateBytesMax) {
        if (nextLevel > levelMax) {
            throw new IllegalArgumentException("level " + nextLevel + " is not known, " + levelMax + " is");
        }
        level = Math.max(level, nextLevel);
        stateBytesMax =
                Math.clamp(nextStateBytesMax, Limits.STATE_BYTES_LEAST, Limits.stateBytesLargest(level));
    }

    /** Goes to the next entry. */
    void begin(long entry) {
        if (entry != index + 1) {
            throw new IllegalArgumentException("entry " + entry + " after " + index
                    + ": every entry is applied once, in order; one that holds no command is skipped");
        }
        index = entry;
    }

    /** Restores the numbers of a snapshot. */
    void restore(Element.Header header) {
        index = header.index();
        revision = header.revision();
        level = header.level();
        stateBytesMax = header.stateBytesMax();
    }

    void report(StateEvent event) {
        events.append(event);
    }

    /** Returns the effects of the command, with all events that were reported since the last call. */
    Applied applied(Reply reply) {
        List<StateEvent> reported = events.isEmpty() ? List.of() : events;
        if (!reported.isEmpty()) {
            events = new EventList();
        }
        return new Applied(index, revision, reply, reported);
    }

    Tally tally() {
        return tally;
    }

    void add(Element element) {
        tally.add(element);
    }

    void remove(Element element) {
        tally.remove(element);
    }
}
