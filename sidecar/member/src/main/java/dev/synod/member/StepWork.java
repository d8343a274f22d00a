package dev.synod.member;

import dev.synod.paxos.Options;
import dev.synod.state.Applied;
import dev.synod.state.Outcome;
import dev.synod.state.Reply;

/**
 * Counts the work on commands in one step. A command is atomic, but clients decide how large their commands
 * are, and how many watches they concern. When a step has done enough, the other commands wait for the next
 * one, which follows at once. So heartbeats pass between large commands, and these cause no election.
 *
 * <p>The unit is one key, claim or notice, which takes a few microseconds.
 */
final class StepWork {
    private static final int COMMAND_UNITS = 4;
    /** A whole window of usual commands, with a few watches, fits into one step. */
    private static final int UNITS_PER_WINDOW_ENTRY = 16;
    /** The keys after the page of a range are only counted, a page of the state at a time. */
    private static final int COUNTED_KEYS_PER_UNIT = 1_024;
    private static final int READ_BYTES_PER_UNIT = 128;

    private final long unitsMax;
    private long units;

    StepWork(Options options) {
        unitsMax = (long) UNITS_PER_WINDOW_ENTRY * options.windowEntries();
    }

    void begin() {
        units = 0;
    }

    boolean isEnough() {
        return units >= unitsMax;
    }

    void applied(Applied applied) {
        units += COMMAND_UNITS + applied.events().size();
        if (applied.reply() instanceof Reply.Committed committed) {
            for (Outcome outcome : committed.outcomes()) {
                if (outcome instanceof Outcome.Found found) {
                    units += 1 + found.values().size() + found.count() / COUNTED_KEYS_PER_UNIT;
                }
            }
        }
    }

    /** The leader has read this much of the state, to learn the size of a reply. */
    void read(long bytes) {
        units += Math.max(0, bytes) / READ_BYTES_PER_UNIT;
    }

    /** A compaction reports no events, and is usually as large as a step may be. */
    void compacted() {
        units += unitsMax;
    }

    void notified() {
        units++;
    }
}
