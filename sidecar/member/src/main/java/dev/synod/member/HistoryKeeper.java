package dev.synod.member;

import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Limits;
import dev.synod.state.StateMachine;
import java.util.ArrayDeque;

/**
 * Limits the history of values on the leader. It proposes a compaction when revisions are older than the time
 * or the number that is kept, and earlier when history takes more than a third of the space that current
 * values leave.
 */
final class HistoryKeeper extends Part {
    /** Time between two entries whose only effect is a comparison of digests. */
    private static final long COMPARE_NANOS = 1_000_000_000;

    /** The shares of teams leave at least one part of this many to history, which watches need to resume. */
    private static final int LEAST_PART = 32;

    private record Sample(long atNanos, long revision) {}

    /**
     * History may take one part of this many of the free space. The rest is for writes that arrive before a
     * compaction is decided.
     */
    static final int SPACE_PART = 3;

    /** Samples of the revision within the time that history is kept. */
    private static final int SAMPLES = 32;

    /** A compaction is atomic, so a large one is proposed as several, each of which gets its own step. */
    private static final int PART_CHANGES = 4_096;
    private static final int PARTS_MAX = 64;

    private final MemberContext context;
    private final Proposals proposals;
    private final Leases leases;
    private final Digests digests;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private int underWay;
    private long compareAtNanos = Long.MIN_VALUE;

    HistoryKeeper(MemberContext context, Proposals proposals, Leases leases, Digests digests) {
        this.context = context;
        this.proposals = proposals;
        this.leases = leases;
        this.digests = digests;
    }

    @Override
    public void tick() {
        if (!leases.established()) {
            samples.clear();
            return;
        }
        StateMachine state = context.state();
        MemberOptions options = context.options;
        long step = Math.max(1, options.historyNanos() / SAMPLES);
        if (samples.isEmpty() || context.nowNanos() - samples.getLast().atNanos() >= step) {
            samples.addLast(new Sample(context.nowNanos(), state.revision()));
        }
        long old = 0;
        while (!samples.isEmpty()
                && context.nowNanos() - samples.getFirst().atNanos() >= options.historyNanos()) {
            old = samples.removeFirst().revision();
        }
        long revision = state.revision();
        long target = Math.max(old, revision - options.historyRevisions());
        long kept = context.shares.keptLately();
        long memoryMax = Limits.memoryMax(state.bytesMax());
        if (fills(state.historyBytes(), state.bytes(), TeamShares.dataIn(kept), state.bytesMax())
                || fills(state.historyMemoryBytes(), state.memoryBytes(), kept, memoryMax)) {
            target = Math.max(target, revision - (revision - state.compactedRevision()) / 2);
        }
        // Not one entry for each revision: compacts a tenth at a time, unless time or space requires more.
        boolean urgent = target > revision - options.historyRevisions();
        long least = urgent ? 1 : Math.max(1, options.historyRevisions() / 10);
        if (underWay == 0 && target >= state.compactedRevision() + least) {
            state.compactionParts(target, PART_CHANGES, PARTS_MAX).forEach(this::compact);
        } else if (underWay == 0 && digests.diverged() && context.nowNanos() >= compareAtNanos) {
            compareAtNanos = context.nowNanos() + COMPARE_NANOS;
            compact(state.compactedRevision()); // changes nothing, but the digests are compared after it
        }
    }

    /** Whether history takes more than a third of the space that current values and teams leave free. */
    private static boolean fills(long history, long all, long keptForTeams, long max) {
        long free = Math.max(0, Admission.forValues(max) - (all - history));
        // With teams, a large namespace cannot use the last eighth either.
        long kept = keptForTeams == 0 ? 0 : keptForTeams + Admission.forValues(max) / 8;
        return history > Math.max((free - kept) / SPACE_PART, Math.min(free / SPACE_PART, max / LEAST_PART));
    }

    private void compact(long revision) {
        underWay++;
        proposals.submit(CommandCodec.encode(new Command.Compact(revision)),
                Proposal.Kind.OF_THIS_LEADER, Long.MAX_VALUE, Proposal.Outcome.any(() -> underWay--));
    }
}
