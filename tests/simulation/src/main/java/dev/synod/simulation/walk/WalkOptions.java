package dev.synod.simulation.walk;

import java.util.List;

/**
 * The limits of a search. Numbers apply to the whole group, unless "each" says otherwise. Loss, duplication
 * and reordering are unlimited. Immutable: methods that begin with {@code with} return a copy.
 */
public final class WalkOptions implements Cloneable {
    /** The number of crashes of one member; the reductions depend on it. */
    static final int CRASHES_EACH_MAX = 1;
    /** The number of Syncs that a leader begins with one follower; the reductions depend on it. */
    static final int STREAMS_MAX = 1;

    private final String name;
    private int voters = 3;
    private int observers;
    private int ballotsMax = 1;
    private int commandsMax;
    private int crashesMax;
    private List<List<Integer>> changes = List.of();
    private int readsMax;
    private boolean newIncarnations;
    private boolean atomicWrites;
    private boolean reduced = true;
    private boolean outcomesOnly;

    private WalkOptions(String name) {
        this.name = name;
    }

    /** A search with three voters, one campaign and nothing else. */
    public static WalkOptions of(String name) {
        return new WalkOptions(name);
    }

    // ---- copies -------------------------------------------------------------------------------------------

    private WalkOptions copy() {
        try {
            return (WalkOptions) clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** With these numbers of members: voters are numbered from 1, then the observers. */
    public WalkOptions withMembers(int newVoters, int newObservers) {
        WalkOptions copy = copy();
        copy.voters = newVoters;
        copy.observers = newObservers;
        return copy;
    }

    /** With these numbers of campaigns (for any reason), commands (each separately) and crashes. */
    public WalkOptions with(int ballots, int commands, int crashes) {
        WalkOptions copy = copy();
        copy.ballotsMax = ballots;
        copy.commandsMax = commands;
        copy.crashesMax = crashes;
        return copy;
    }

    /** With one StopSign, for any of these next sets of voters, by number. */
    public WalkOptions withChange(List<List<Integer>> next) {
        WalkOptions copy = copy();
        copy.changes = next;
        return copy;
    }

    /** Returns these options with this number of linearizable reads. */
    public WalkOptions withReads(int reads) {
        WalkOptions copy = copy();
        copy.readsMax = reads;
        return copy;
    }

    /**
     * With a new incarnation for each process that starts. Otherwise members cannot distinguish it from the
     * previous one, and accept more.
     */
    public WalkOptions withNewIncarnations() {
        WalkOptions copy = copy();
        copy.newIncarnations = true;
        return copy;
    }

    /** With a follower's write and its durability as one step. */
    public WalkOptions withAtomicWrites() {
        WalkOptions copy = copy();
        copy.atomicWrites = true;
        return copy;
    }

    /** Without the reductions of {@link Expander}, for comparison. */
    public WalkOptions plain() {
        WalkOptions copy = copy();
        copy.atomicWrites = false;
        copy.reduced = false;
        return copy;
    }

    /**
     * With checks of the group's decisions only, and not of the data that must be durable before a frame is
     * sent.
     */
    public WalkOptions withOutcomesOnly() {
        WalkOptions copy = copy();
        copy.outcomesOnly = true;
        return copy;
    }

    // ---- the bounds ---------------------------------------------------------------------------------------

    /** The name of the search in reports. */
    public String name() {
        return name;
    }

    int voters() {
        return voters;
    }

    int members() {
        return voters + observers;
    }

    int ballotsMax() {
        return ballotsMax;
    }

    int commandsMax() {
        return commandsMax;
    }

    int crashesMax() {
        return crashesMax;
    }

    List<List<Integer>> changes() {
        return changes;
    }

    /** The number of proposed StopSigns. */
    int changesMax() {
        return changes.isEmpty() ? 0 : 1;
    }

    int readsMax() {
        return readsMax;
    }

    boolean newIncarnations() {
        return newIncarnations;
    }

    boolean atomicWrites() {
        return atomicWrites;
    }

    boolean reduced() {
        return reduced;
    }

    boolean outcomesOnly() {
        return outcomesOnly;
    }

    @Override
    public String toString() {
        return name + ": " + voters + " voters, " + observers + " observers, " + ballotsMax + " ballots, "
                + commandsMax + " commands, " + crashesMax + " crashes, " + readsMax + " reads, changes "
                + changes + (newIncarnations ? ", new incarnations" : "")
                + (atomicWrites ? ", atomic writes" : "") + (reduced ? "" : ", not reduced");
    }
}
