package dev.synod.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private volatile boolean canPause = true;
    private final Work work;
    private final AtomicBoolean isDeposed = new AtomicBoolean();
    private final Object interruptLock = new Object();
    /** The thread of a callback that starts the work. */
    private @Nullable Thread starting;
    private boolean isInterrupted;

    Leadership(Candidacy candidacy, Work work) {
        this.candidacy = candidacy;
        this.work = work;
        token = work.token;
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
     * {@link LeadershipListener#onRestored}. A listener that cannot pause is deposed before the transfer, and
     * campaigns again if that fails.
     *
     * @param otherCandidate the name of the candidate; if several have this name, the one that has waited
     *     longest
     * @return a future that fails with {@link CoordinationException} CANDIDATE_NOT_FOUND if no candidate of
     *     that name waits
     */
    public CompletableFuture<Void> transferTo(String otherCandidate) {
        return candidacy.transfer(this, Names.checked("candidate", otherCandidate));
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
        synchronized (interruptLock) {
            isInterrupted &= jeopardy;
        }
    }

    Work work() {
        return work;
    }

    void cannotPause() {
        canPause = false;
    }

    boolean canPause() {
        return canPause;
    }

    /** Returns true once, for the one call of {@link LeadershipListener#onDeposed}. */
    boolean markDeposed() {
        return isDeposed.compareAndSet(false, true);
    }

    boolean isDeposed() {
        return isDeposed.get();
    }

    /** Runs a callback that starts the work. It may do the work itself, and then delays all other signals. */
    void runInterruptibly(Runnable callback) {
        synchronized (interruptLock) {
            starting = Thread.currentThread();
            if (isInterrupted) {
                starting.interrupt();
            }
        }
        try {
            callback.run();
        } finally {
            synchronized (interruptLock) {
                starting = null;
            }
            Thread.interrupted(); // it is not meant for the next callback
        }
    }

    void interrupt() {
        synchronized (interruptLock) {
            isInterrupted = true;
            if (starting != null) {
                starting.interrupt();
            }
        }
    }

    void end(Loss why) {
        if (loss == null) {
            loss = why;
        }
        work.signal();
    }

    boolean isOver() {
        return loss != null;
    }
}
