package dev.synod.claim;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The claim of one owner to a lock or a leadership. It makes one call at a time, until the cluster has what
 * the owner wants. All methods run on the event loop of the session.
 *
 * <ol>
 *   <li>It claims until the request is granted, its time is over, or an error is final. A repeated claim
 *   keeps its place or its grant, so each call has a new request id. A campaign stays open after the grant.
 *   <li>It keeps a grant until the owner releases it. After a new attachment it checks the grant, because the
 *   notice of a loss may be missing.
 *   <li>When the owner wants nothing, it withdraws what may be left, until the cluster confirms that. A new
 *   request waits for this, because a late withdrawal would remove its grant.
 *   <li>A call with an unknown outcome could take effect after the withdrawal, and block others for as long
 *   as the session lives. So the withdrawal acknowledges that call, and the cluster refuses it from then on.
 *   <li>If the withdrawal is denied, it gives up the session.
 * </ol>
 */
public final class Claim {
    /** A wait without a limit. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** The calls of the native API that a claim makes. */
    public enum Step {
        ACQUIRE,
        CHECK,
        CANCEL,
        RELEASE,
        CAMPAIGN,
        RESIGN;

        private boolean withdraws() {
            return this == CANCEL || this == RELEASE || this == RESIGN;
        }
    }

    private final boolean isElection;
    private final ClaimSession session;
    private final ClaimOwner owner;
    private final Backoff backoff = new Backoff();
    private final Refusals refusals;
    private final EventQueue events = new EventQueue(this::advance);

    // What the owner wants.

    private boolean isRequested;
    private long requestedNanos;
    private long waitNanos;
    private Runnable cancelDeadline = () -> {};
    /** Whether the owner has received the grant, and has neither released nor lost it. */
    private boolean isInUse;

    // What the cluster may have.

    /** The token of the last known grant; 0 for none. */
    private long token;
    /** The largest token that was lost. The notice can arrive before the grant. */
    private long lostToken;
    private boolean isCandidate;
    /** Whether a command with an unknown outcome was not yet followed by a withdrawal. */
    private boolean isUncertain;
    private boolean needsCheck;

    private @Nullable Call call;
    private boolean isWithdrawing;

    private Claim(boolean isElection, ClaimSession session, ClaimOwner owner) {
        this.isElection = isElection;
        this.session = session;
        this.owner = owner;
        this.refusals = new Refusals(session);
    }

    /** Returns an idle claim to a lock. */
    public static Claim toLock(ClaimSession session, ClaimOwner owner) {
        return new Claim(false, session, owner);
    }

    /** Returns an idle claim to a leadership. */
    public static Claim toLead(ClaimSession session, ClaimOwner owner) {
        return new Claim(true, session, owner);
    }

    // ---- from the owner and the session -------------------------------------------------------------------

    /**
     * Asks for a grant. The previous request must have ended.
     *
     * @param nanos how long to wait for other clients: 0, less than 146 years, or {@link #UNLIMITED}
     */
    public void request(long nanos) {
        handle(() -> {
            isRequested = true;
            requestedNanos = session.nowNanos();
            waitNanos = nanos;
            if (nanos != UNLIMITED) {
                endRequestAfter(nanos + answerNanos(), () -> owner.unanswered(null));
            }
        });
    }

    /** Ends the request. A grant that the owner has received stays. */
    public void cancel() {
        handle(this::endRequest);
    }

    /** Gives the grant back, unless a request still needs it. */
    public void release() {
        handle(() -> isInUse = false);
    }

    /** Ends the request, and gives the grant back. */
    public void withdraw() {
        handle(() -> {
            endRequest();
            isInUse = false;
        });
    }

    /** The session has reported the loss of a grant. The claim does not report it to the owner again. */
    public void lost(long ofToken) {
        handle(() -> forget(ofToken));
    }

    /** The session was attached again, so the notice of a loss may be missing. */
    public void reattached() {
        handle(() -> {
            needsCheck = true;
            backoff.reset();
            if (call != null && (!call.isSent || isInUse && call.step != Step.ACQUIRE)) {
                abandonCall();
            }
        });
    }

    /** Stops a claim that is idle, or whose session ends. This releases nothing. */
    public void stop() {
        handle(() -> {
            events.stop();
            endRequest();
            abandonCall();
        });
    }

    // ---- the next call ------------------------------------------------------------------------------------

    private void handle(Runnable event) {
        events.handle(event);
    }

    private void advance() {
        if (call != null && !call.step.withdraws() && call.step != nextStep()) {
            abandonCall();
        }
        if (call != null) {
            return;
        }
        isWithdrawing = mayRemain() && (isWithdrawing || !isRequested && !isInUse);
        Step step = nextStep();
        if (step != null) {
            call = new Call(step);
            call.begin();
        } else if (!isInUse && !events.hasWaiting()) {
            backoff.reset();
            owner.idle();
        }
    }

    private boolean mayRemain() {
        return token != 0 || isCandidate || isUncertain;
    }

    private @Nullable Step nextStep() {
        if (isWithdrawing) {
            return isElection ? Step.RESIGN : token != 0 ? Step.RELEASE : Step.CANCEL;
        }
        if (isRequested) {
            return isElection ? Step.CAMPAIGN : Step.ACQUIRE;
        }
        return isInUse && needsCheck && !isElection ? Step.CHECK : null;
    }

    /** Plans a call after a delay. A request whose time is over by then ends instead. */
    private void repeat(Step step, @Nullable CallError error) {
        long delayNanos = backoff.nanos(session.random());
        if (isRequested && waitNanos != UNLIMITED) {
            long leftNanos = Math.max(waitNanos, answerNanos()) - waitedNanos();
            if (leftNanos <= delayNanos) {
                endRequestAfter(leftNanos, () -> owner.unanswered(error));
            }
        }
        plan(step, delayNanos);
    }

    /** The queue does not take this request, so it asks again until the others have left the lock. */
    private void waitOutsideQueue() {
        long delayNanos = backoff.nanos(session.random());
        if (waitNanos != UNLIMITED && waitNanos - waitedNanos() <= delayNanos) {
            endRequestAfter(waitNanos - waitedNanos(), owner::busy);
        }
        plan(Step.ACQUIRE, delayNanos);
    }

    private void plan(Step step, long delayNanos) {
        Call next = new Call(step);
        call = next;
        next.cancel = session.schedule(delayNanos, () -> next.ifCurrent(next::begin));
    }

    private void abandonCall() {
        Call abandoned = call;
        if (abandoned != null) {
            isUncertain |= abandoned.requestId != 0;
            abandoned.cancel.run();
            abandoned.end();
        }
    }

    // ---- the time of a request ----------------------------------------------------------------------------

    /** How long the answer of the cluster may take after the wait. By default that is 5 s and 2 s. */
    private long answerNanos() {
        return waitNanos == 0 ? session.callNanos() : session.callNanos() / 5 * 2;
    }

    private long waitedNanos() {
        return session.nowNanos() - requestedNanos;
    }

    private void endRequestAfter(long nanos, Runnable report) {
        cancelDeadline.run();
        cancelDeadline = session.schedule(Math.max(0, nanos), () -> handle(() -> {
            endRequest();
            report.run();
        }));
    }

    private void endRequest() {
        isRequested = false;
        removeLimit();
    }

    private void removeLimit() {
        waitNanos = UNLIMITED;
        cancelDeadline.run();
        cancelDeadline = () -> {};
    }

    // ---- results ------------------------------------------------------------------------------------------

    private void acquired(long current) {
        learn(current);
        if (current == 0) {
            endRequest();
            owner.busy();
        } else if (token == 0 || !session.acceptsGrants()) {
            repeat(Step.ACQUIRE, null);
        } else {
            endRequest();
            grant();
        }
    }

    private void campaigned(long current) {
        isCandidate = true;
        backoff.reset();
        learn(current);
        if (token != 0) {
            removeLimit();
            grant();
        } else if (waitNanos != UNLIMITED) {
            endRequestAfter(waitNanos - waitedNanos(), owner::busy);
        }
    }

    private void grant() {
        isInUse = true;
        backoff.reset();
        owner.granted(token);
    }

    /** The cluster has a grant with this token, or none. */
    private void learn(long current) {
        if (isInUse && current != token) {
            forget(token);
            owner.lost("");
        }
        token = current > lostToken ? current : 0;
    }

    private void forget(long lost) {
        lostToken = Math.max(lostToken, lost);
        if (token <= lostToken) {
            token = 0;
            isInUse = false;
        }
    }

    private void claimFailed(Step step, CallError error) {
        if (error.kind() == CallError.Kind.OTHER_KIND && !isInUse && owner.asksForPermit()) {
            waitOutsideQueue();
            return;
        }
        boolean exists = step == Step.CHECK || isCandidate;
        boolean repeats = switch (error.kind()) {
            case TEMPORARY -> true;
            case OVERLOADED -> exists || owner.waitsForRoom();
            case CONNECTION_FULL -> exists || !isElection && owner.waitsForRoom(); // campaigns stay open
            case NEEDS_REPAIR -> exists;
            case UNAUTHENTICATED -> (exists || isUncertain) && refusals.areRecent();
            case TIMED_OUT, OTHER_KIND, ABSENT, DENIED, OTHER -> false;
        };
        if (repeats) {
            repeat(step, error);
            if (error.reason().equals("POD_IS_COPY")) {
                leaveElection(); // otherwise it could be elected without learning of that
            }
            return;
        }
        needsCheck &= step != Step.CHECK;
        endRequest();
        if (error.kind() == CallError.Kind.TIMED_OUT && !error.maybeApplied()) {
            owner.busy();
        } else {
            owner.refused(error);
        }
    }

    /** A leader must end its work first. Another candidate resigns at once, and keeps its request. */
    private void leaveElection() {
        if (isInUse) {
            owner.resignRequested();
        } else {
            isWithdrawing |= mayRemain();
        }
    }

    private void withdrawn(Step step, long grantedMeanwhile) {
        token = grantedMeanwhile;
        isCandidate = false;
        isUncertain &= step == Step.RELEASE;
    }

    private void withdrawalFailed(Step step, CallError error) {
        CallError.Kind kind = error.kind();
        boolean mayLast = kind == CallError.Kind.UNAUTHENTICATED || kind == CallError.Kind.OTHER;
        if (kind == CallError.Kind.ABSENT && !error.maybeApplied()) {
            withdrawn(step, 0);
        } else if (kind == CallError.Kind.DENIED || mayLast && !refusals.areRecent()) {
            events.stop();
            endRequest();
            session.giveUp(error);
        } else {
            token = 0;
            isUncertain = true;
            repeat(isElection ? Step.RESIGN : Step.CANCEL, error);
        }
    }

    /** One call. Results that arrive after the claim has cancelled it are ignored. */
    public final class Call {
        private final Step step;
        /** Cancels the delay, the wait for a request id, or the call. */
        private Runnable cancel = () -> {};
        private boolean isSent;
        /** Not 0 from when a command is sent until its first result. */
        private long requestId;

        private Call(Step step) {
            this.step = step;
        }

        public Step step() {
            return step;
        }

        public long requestId() {
            return requestId;
        }

        public long ackedBelow() {
            return session.window().ackedBelow(requestId);
        }

        /** Returns the token to check or to release. */
        public long token() {
            return token;
        }

        /** Returns how long the call waits for other clients: 0, a time, or {@link #UNLIMITED}. */
        public long waitNanos() {
            if (step != Step.ACQUIRE) {
                return step == Step.CAMPAIGN ? UNLIMITED : 0;
            }
            return waitNanos == 0 || waitNanos == UNLIMITED
                    ? waitNanos
                    : Math.max(1, waitNanos - waitedNanos());
        }

        /**
         * Reports the response, or a message of a campaign.
         *
         * @param current the token of the grant that the owner has in the cluster; 0 for none
         */
        public void answered(long current) {
            ifCurrent(() -> {
                if (step != Step.CANCEL) { // the release that follows may be the call that is refused
                    refusals.reset();
                }
                if (step == Step.CAMPAIGN) {
                    endRequestId();
                } else {
                    end();
                }
                switch (step) {
                    case ACQUIRE -> acquired(current);
                    case CAMPAIGN -> campaigned(current);
                    case CHECK -> {
                        needsCheck = false;
                        learn(current);
                    }
                    case CANCEL, RELEASE, RESIGN -> withdrawn(step, current);
                }
            });
        }

        /** Reports that a candidate was deposed. After a transfer it waits again; otherwise it has left. */
        public void deposed(long ofToken, String cause) {
            ifCurrent(() -> {
                endRequestId();
                forget(Math.max(token, ofToken));
                isCandidate = cause.equals("TRANSFERRED");
                if (!isCandidate) {
                    endRequest();
                }
                owner.lost(cause);
            });
        }

        /** Reports that the sidecar asks a candidate to resign. */
        public void resignRequested() {
            ifCurrent(Claim.this::leaveElection);
        }

        /** Reports that the call has ended with an error. */
        public void failed(CallError error) {
            ifCurrent(() -> {
                isUncertain |= requestId != 0 && error.hasUnknownOutcome();
                end();
                if (step.withdraws()) {
                    withdrawalFailed(step, error);
                } else {
                    claimFailed(step, error);
                }
            });
        }

        private void ifCurrent(Runnable result) {
            if (call == this) {
                handle(() -> {
                    if (call == this) {
                        result.run();
                    }
                });
            }
        }

        private void begin() {
            if (step == Step.CHECK) {
                send(0);
                return;
            }
            boolean acknowledges = isUncertain && (step == Step.CANCEL || step == Step.RESIGN);
            RequestWindow.Kind usual =
                    waitNanos() == 0 ? RequestWindow.Kind.SHORT : RequestWindow.Kind.WAITING;
            LongConsumer start = id -> session.execute(() -> handle(() -> send(id)));
            cancel = () -> session.window().cancel(start);
            session.window().begin(acknowledges ? RequestWindow.Kind.WITHDRAWAL : usual, start);
        }

        private void send(long id) {
            if (call != this) {
                session.window().end(id);
                return;
            }
            requestId = id;
            isSent = true;
            needsCheck &= isInUse;
            cancel = owner.send(this);
        }

        private void endRequestId() {
            long id = requestId;
            requestId = 0;
            if (id != 0 && !events.isStopped()) { // no further call of an ended session should start
                session.window().end(id);
            }
        }

        private void end() {
            call = null;
            endRequestId();
            if (step == Step.CAMPAIGN) {
                owner.interrupted();
            }
        }
    }
}
