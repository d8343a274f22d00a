package dev.synod.simulation.check;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * Everything known about one ballot: the process that uses it, its only log (I7), and the voters that have
 * this log on disk.
 */
final class BallotRecord {
    /** No leader of the ballot has been seen. */
    static final long NONE = -1;

    final Ballot ballot;
    /** The voters of its epoch. Only they count. */
    final Configuration voters;
    /** The log is chosen up to this index, whatever its ballot. The later entries are in {@link #entries}. */
    final long start;

    private final List<Entry> entries = new ArrayList<>();
    private final long[] votes;
    /** The voters whose durable promise was sent to the owner of the ballot, by slot. */
    private int promises;
    /** Every entry up to this index is chosen at this ballot. */
    private long chosen;
    /** The run of the process that uses the ballot (I3). */
    long ownerRun = NONE;
    /** The machine of that run; undefined if there is none. */
    int ownerMachine;
    /**
     * The last index of the log with which its leader began, without its own entries; {@link #NONE} if no
     * leader was seen.
     */
    long adoptedLast = NONE;

    BallotRecord(Ballot ballot, Configuration voters, long start) {
        this.ballot = ballot;
        this.voters = voters;
        this.start = start;
        votes = new long[voters.voters().size()];
    }

    /** The last index of the longest log with this ballot. */
    long last() {
        return start + entries.size();
    }

    /** The entry at {@code index}, for {@code start < index <= last()}. */
    Entry entry(long index) {
        return entries.get((int) (index - start - 1));
    }

    void append(Entry entry) {
        entries.add(entry);
    }

    long chosen() {
        return chosen;
    }

    void chosenUpTo(long index) {
        chosen = index;
    }

    /**
     * Voter {@code slot} has the log of the ballot up to {@code upTo} on disk. Returns whether this is new.
     */
    boolean vote(int slot, long upTo) {
        if (upTo <= votes[slot]) {
            return false;
        }
        votes[slot] = upTo;
        return true;
    }

    /** The promise of voter {@code slot} is on disk. */
    void promised(int slot) {
        promises |= 1 << slot;
    }

    /** The number of voters that promised. */
    int promises() {
        return Integer.bitCount(promises);
    }

    /** The highest index that q2 voters have on disk. */
    long vouchedByQuorum() {
        int needed = voters.quorums().accept();
        long highest = 0;
        for (long candidate : votes) {
            int reached = 0;
            for (long vote : votes) {
                if (vote >= candidate) {
                    reached++;
                }
            }
            if (reached >= needed && candidate > highest) {
                highest = candidate;
            }
        }
        return highest;
    }
}
