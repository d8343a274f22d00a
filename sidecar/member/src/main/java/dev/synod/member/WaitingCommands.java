package dev.synod.member;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Commands that wait for the leader or for space in its window, in the order in which they will be proposed:
 * first the urgent ones, which attach or end sessions and release locks and elections, then the others, each
 * group in order of arrival. So a flood of writes delays neither the next holder of a lock nor an application
 * that attaches to its session again. A flood of urgent commands does not stop the others either: only a
 * limited number may overtake them.
 *
 * <p>Commands of one session keep their order: a release must not overtake the request for the same lock.
 * Deletions of values stay among the writes for the same reason, since most clients write without a session.
 */
final class WaitingCommands {
    /**
     * Urgent commands may exceed the limits by one part of this many, so that other commands cannot use up
     * their space.
     */
    private static final int URGENT_PART = 4;

    /**
     * Beyond the limit of their number, one part of this many is left for sessions with few commands. The
     * ports share out calls among clients, but cannot see which requests for locks still wait here.
     */
    private static final int RESERVE_PART = 8;

    /** How many urgent commands may overtake the others while none of the others is removed. */
    private static final int OVERTAKING_MAX = 1_024;

    /** How many more may overtake them for each one that is removed. */
    private static final int OVERTAKING_PER_COMMAND = 4;

    private final ArrayDeque<Proposal> urgent = new ArrayDeque<>();
    private final ArrayDeque<Proposal> others = new ArrayDeque<>();
    /** Number of commands in {@link #others}, by session. */
    private final TreeMap<Long, Integer> othersBySession = new TreeMap<>();
    /** Number of all commands, by session; 0 stands for commands without one. */
    private final TreeMap<Long, Integer> bySession = new TreeMap<>();
    private long bytes;
    /** Urgent commands that overtook the others, less those that the others' progress allows. */
    private int overtaking;

    int count() {
        return urgent.size() + others.size();
    }

    boolean isEmpty() {
        return count() == 0;
    }

    /** Whether the queues are too full to accept {@code proposal}. */
    boolean isCrowdedFor(Proposal proposal, MemberOptions options) {
        long countMax = options.waitingMax();
        long bytesMax = options.waitingBytesMax();
        if (proposal.head.isUrgent()) {
            countMax += countMax / URGENT_PART;
            bytesMax += bytesMax / URGENT_PART;
        }
        long free = countMax + countMax / RESERVE_PART - count();
        return count() >= countMax && bySession.getOrDefault(proposal.head.session(), 0) >= free
                || bytes + proposal.body.length() > bytesMax;
    }

    private boolean goesFirst(Proposal proposal) {
        return proposal.head.isUrgent() && overtaking < OVERTAKING_MAX
                && !othersBySession.containsKey(proposal.head.session());
    }

    void add(Proposal proposal) {
        proposal.goesFirst = goesFirst(proposal);
        if (proposal.goesFirst) {
            urgent.addLast(proposal);
            overtaking += others.isEmpty() ? 0 : 1;
        } else {
            others.addLast(proposal);
            noteOther(proposal, 1);
        }
        note(proposal, 1);
    }

    /** Puts {@code proposal} at the front. */
    void addFirst(Proposal proposal) {
        proposal.goesFirst = true;
        urgent.addFirst(proposal);
        note(proposal, 1);
    }

    void remove(Proposal proposal) {
        if (!(proposal.goesFirst ? urgent : others).remove(proposal)) {
            throw new IllegalArgumentException("the command to remove is not waiting");
        }
        if (!proposal.goesFirst) {
            noteOther(proposal, -1);
            overtaking = others.isEmpty() ? 0 : Math.max(0, overtaking - OVERTAKING_PER_COMMAND);
        }
        note(proposal, -1);
    }

    private void note(Proposal proposal, int more) {
        bytes += (long) more * proposal.body.length();
        bySession.merge(proposal.head.session(), more, (before, by) -> before + by == 0 ? null : before + by);
    }

    private void noteOther(Proposal proposal, int more) {
        long session = proposal.head.session();
        if (session != 0) {
            othersBySession.merge(session, more, (before, by) -> before + by == 0 ? null : before + by);
        }
    }

    /**
     * The first commands in order, which are not removed: at most {@code countMax} commands and
     * {@code bytesMax} bytes, but at least one command if any is waiting.
     */
    List<Proposal> next(int countMax, long bytesMax) {
        List<Proposal> next = new ArrayList<>();
        long left = bytesMax;
        for (ArrayDeque<Proposal> queue : List.of(urgent, others)) {
            for (Proposal proposal : queue) {
                left -= proposal.body.length();
                if (!next.isEmpty() && (next.size() >= countMax || left < 0)) {
                    return next;
                }
                next.add(proposal);
            }
        }
        return next;
    }

    /** All commands, in order. */
    List<Proposal> all() {
        List<Proposal> all = new ArrayList<>(urgent);
        all.addAll(others);
        return all;
    }
}
