package dev.synod.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The pieces of a log that a candidate fetches. It repeats a request only when the piece is probably lost:
 * each request is answered with a frame full of entries, and on a slow link several would delay each other.
 */
final class LogPieces {
    /**
     * Pieces that an earlier candidacy fetched before it timed out. Two logs with the same accepted ballot
     * agree up to the end of the shorter one (I7), so the pieces can be used with every voter that has
     * accepted this ballot.
     */
    private record Kept(Ballot accepted, List<Entry> entries) {}

    private @Nullable Kept unfinished;
    /** The first entry of the piece that was requested last; 0 for none. */
    private long askedFrom;
    private @Nullable UUID askedOf;
    private long askedNanos;
    private long askAgainNanos;
    private int askedAgain;
    /** Time from the last request to the arrival of its piece. */
    private long pieceNanos;

    LogPieces copy() {
        LogPieces copy = new LogPieces();
        copy.unfinished = unfinished;
        copy.askedFrom = askedFrom;
        copy.askedOf = askedOf;
        copy.askedNanos = askedNanos;
        copy.askAgainNanos = askAgainNanos;
        copy.askedAgain = askedAgain;
        copy.pieceNanos = pieceNanos;
        return copy;
    }

    /** A candidacy ends: keeps the pieces that the next one would otherwise fetch again. */
    void keep(List<Vote> votes) {
        for (Vote vote : votes) {
            Kept kept = unfinished;
            if (vote.isPartial() && (kept == null || !vote.promise.accepted().isBelow(kept.accepted()))) {
                unfinished = new Kept(vote.promise.accepted(), vote.suffix);
            }
        }
        askedFrom = 0;
    }

    void forget() {
        unfinished = null;
    }

    /** The vote of a first promise, with the kept pieces of its log. */
    Vote voteOf(UUID from, Message.Promise promise) {
        Vote vote = new Vote(from, promise);
        Kept kept = unfinished;
        if (kept != null && kept.accepted().equals(promise.accepted())) {
            vote.suffix = new ArrayList<>(kept.entries());
            vote.extend(promise.suffix());
        }
        return vote;
    }

    /** Whether this piece was requested last. */
    boolean isAsked(UUID voter, long first) {
        return first == askedFrom && voter.equals(askedOf);
    }

    /** Returns whether the piece that begins at {@code first} must be requested now, and notes that. */
    boolean ask(UUID voter, long first, Core core) {
        long nowNanos = core.nowNanos;
        if (!isAsked(voter, first)) {
            pieceNanos = askedFrom == 0 ? pieceNanos : nowNanos - askedNanos;
            askedFrom = first;
            askedOf = voter;
            askedNanos = nowNanos;
            askedAgain = 0;
        } else if (nowNanos < askAgainNanos && !core.options.timersOff()) {
            return false;
        } else {
            askedAgain++;
        }
        askAgainNanos = nowNanos + core.timers.pieceRetryNanos(pieceNanos, askedAgain);
        return true;
    }

    long fingerprint(long hash) {
        Kept kept = unfinished;
        return kept == null ? hash : Fingerprint.add(Fingerprint.add(hash, kept.accepted()), kept.entries());
    }
}
