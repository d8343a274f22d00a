package dev.synod.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The leadership of a candidate, from its election until it is deposed. All methods may be called on any
 * thread.
 */
public final class Leadership {
    private final Candidacy candidacy;
    private final long token;
    private volatile @Nullable Loss loss;
    private volatile boolean inJeopardy;

    Leadership(Candidacy candidacy, long token) {
        this.candidacy = candidacy;
        this.token = token;
    }

    /**
     * Returns the {@link FencingToken} of this leadership. It is larger than the tokens of all earlier
     * leaders.
     */
    public FencingToken fencingToken() {
        return new FencingToken(token);
    }

    /** Returns the name of the election. */
    public String election() {
        return candidacy.election();
    }

    /** Returns the name of the candidate that leads. */
    public String candidate() {
        return candidacy.candidate();
    }

    /**
     * Returns whether the candidate leads and this is guaranteed, by the clock of this process; see
     * {@link LockHandle#isHeld}.
     */
    public boolean isHeld() {
        return loss == null && !inJeopardy && candidacy.session().isGuaranteed();
    }

    /** Throws a {@link LockLostException} unless {@link #isHeld} is true. */
    public void ensureHeld() {
        Loss over = loss;
        if (over != null || !isHeld()) {
            throw new LockLostException(toString(), over == null ? Loss.GUARANTEE_ENDED : over);
        }
    }

    /** Returns how long the leadership is still guaranteed; zero if it is not. */
    public Duration guaranteedFor() {
        return isHeld() ? candidacy.session().guaranteedFor() : Duration.ZERO;
    }

    /**
     * Changes the value that observers read.
     *
     * @throws CoordinationException NOT_LEADER if the candidate no longer leads
     */
    public void proclaim(Value value) {
        Client.awaitBriefly(candidacy.proclaim(token, value), true);
    }

    /** Withdraws the candidate from the election, without waiting; see {@link Candidacy#resign}. */
    public CompletableFuture<Void> resign() {
        return candidacy.resign();
    }

    /**
     * Transfers the leadership to another candidate. The client first calls
     * {@link LeadershipListener#onJeopardy}, and after the transfer {@link LeadershipListener#onDeposed};
     * this candidate is then the last in the queue. If the transfer fails, the client calls
     * {@link LeadershipListener#onRestored}.
     *
     * @param otherCandidate the name of the candidate; if several have this name, the one that has waited
     *     longest
     * @return a future that fails with {@link CoordinationException} CANDIDATE_NOT_FOUND if no candidate of
     *     that name waits
     */
    public CompletableFuture<Void> transferTo(String otherCandidate) {
        return candidacy.transfer(this, Names.checked("candidate", otherCandidate, ""));
    }

    @Override
    public String toString() {
        return candidacy + ", token " + token;
    }

    long token() {
        return token;
    }

    boolean inJeopardy() {
        return inJeopardy;
    }

    void setInJeopardy(boolean jeopardy) {
        inJeopardy = jeopardy;
    }

    void end(Loss why) {
        loss = why;
    }

    boolean isOver() {
        return loss != null;
    }
}
