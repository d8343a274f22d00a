package dev.synod.agent;

import dev.synod.member.Moment;

/**
 * Decides when an agent campaigns for its application, and when its gate may forward.
 *
 * <ol>
 *   <li>The agent joins the election with a new session after two successful checks of the application.
 *   <li>The gate forwards while the agent has the grant and a guarantee.
 *   <li>The agent wants to leave after three failed checks, when the server has stopped, and when it is asked
 *   to. A leader first drains: its gate takes no new connection, and running requests may end.
 *   <li>The agent leaves at once when it loses the session, the grant or the guarantee of the grant. A loss
 *   is final, because a later guarantee may overtake the notice that the grant was taken away.
 *   <li>After it has left, it joins again only after another check, which limits the rate of its attempts.
 *   <li>A pod that is not ready passes its grant on. If the grant soon comes back, no other pod can lead, and
 *   it accepts. So an outdated report about its readiness cannot leave the election without a leader.
 * </ol>
 *
 * <p>Call {@link #advance} after each event, and regularly. Not thread-safe.
 */
public final class CampaignRules {
    private static final int SUCCESSES_TO_JOIN = 2;
    private static final int FAILURES_TO_LEAVE = 3;
    private static final int CHECKS_TO_PASS_AGAIN = 5;
    /** The gate subtracts this part of the TTL; see {@code tests/clients/guarantee-cases.txt}. */
    private static final int MARGIN_PART = 20;

    /** What the agent must do next. */
    public enum Step {
        NONE,
        /** Open a session, and campaign. */
        JOIN,
        /** Let the connections of the gate end, and then call {@link #drained}. */
        DRAIN,
        /** Close all connections of the gate, then close the session, and then call {@link #left}. */
        LEAVE
    }

    /** Whether the agent leads, or why it does not. */
    public enum Status {
        LEADING, STANDBY, UNHEALTHY, UNAVAILABLE, RESIGNED
    }

    /**
     * The time in which the gate may forward. It ends by itself, so that a gate on another thread stops even
     * if the agent hangs.
     *
     * @param since when the guarantee was requested
     * @param untilNanos its end on the monotonic clock, unless the machine sleeps
     */
    public record Permit(Moment since, long untilNanos) {
        /** Allows nothing. */
        public static final Permit NONE = new Permit(new Moment(0, Moment.UNKNOWN), Long.MIN_VALUE);

        /** Whether the gate may forward at this moment. */
        public boolean allows(Moment now) {
            return now.nanos() + now.sleptNanosSince(since) < untilNanos;
        }
    }

    private enum Stage {
        OUTSIDE, JOINED, DRAINING, DRAINED, LEAVING
    }

    private final long marginNanos;
    private Stage stage = Stage.OUTSIDE;
    private Permit guarantee = Permit.NONE;
    /** The latest checks in a row whose result differs from {@link #isHealthy}. */
    private int contraryChecks;
    private boolean isHealthy;
    private boolean wasChecked;
    private boolean isEligible = true;
    private boolean isReady = true;
    /** How many more checks the agent must wait in the queue until it may pass a grant on. */
    private int checksUntilPass;
    private boolean passes;
    private boolean handsOver;
    private boolean hasResigned;
    private boolean isGranted;
    private boolean isLeading;
    private boolean isLost;

    /** Creates a candidate whose sessions have this TTL. */
    public CampaignRules(long ttlNanos) {
        marginNanos = ttlNanos / MARGIN_PART;
    }

    /** A check of the application has ended. */
    public void checked(boolean succeeded) {
        wasChecked = true;
        if (checksUntilPass > 0 && stage == Stage.JOINED && !guarantee.equals(Permit.NONE)) {
            checksUntilPass--;
        }
        contraryChecks = succeeded == isHealthy ? 0 : contraryChecks + 1;
        if (contraryChecks == (isHealthy ? FAILURES_TO_LEAVE : SUCCESSES_TO_JOIN)) {
            isHealthy = succeeded;
            contraryChecks = 0;
        }
    }

    /** The server has stopped or restarted. It may have lost its state, so it must pass the checks again. */
    public void serverChanged() {
        isHealthy = false;
        contraryChecks = 0;
    }

    /** Whether the pod may be a candidate at all. */
    public void eligible(boolean isAllowed) {
        isEligible = isAllowed;
    }

    /** False while the pod is not ready, so that the others lead first. */
    public void ready(boolean isPodReady) {
        isReady = isPodReady;
    }

    /** If the agent leads, it leaves, and then joins at the end of the queue. */
    public void handOver() {
        handsOver = isLeading;
    }

    /** The pod is stopping, so the agent leaves and never joins again. */
    public void resign() {
        hasResigned = true;
    }

    /** The session is guaranteed for this time after {@code sent}. */
    public void guaranteed(Moment sent, long nanos, Moment now) {
        isLost |= isLeading && !guarantee.allows(now);
        guarantee = new Permit(sent, sent.nanos() + nanos - marginNanos);
    }

    /** The session was elected. */
    public void granted() {
        isGranted = true;
    }

    /** The session or its campaign has ended. */
    public void lost() {
        isLost = true;
    }

    /** The step {@link Step#DRAIN} is complete. */
    public void drained() {
        if (stage == Stage.DRAINING) {
            stage = Stage.DRAINED;
        }
    }

    /** The step {@link Step#LEAVE} is complete. */
    public void left() {
        stage = Stage.OUTSIDE;
        wasChecked = passes; // clients are waiting, and the other pods may pass too
        passes = false;
        handsOver = false;
    }

    /** Returns the next step. The gate must get the new {@link #permit} before the step begins. */
    public Step advance(Moment now) {
        boolean wantsToLead = isHealthy && isEligible && !handsOver && !hasResigned;
        if (stage == Stage.OUTSIDE && wantsToLead && wasChecked) {
            stage = Stage.JOINED;
            guarantee = Permit.NONE;
            isGranted = false;
            isLost = false;
            return Step.JOIN;
        }
        if (stage == Stage.OUTSIDE || stage == Stage.LEAVING) {
            return Step.NONE;
        }
        if (isGranted && !isLeading && !isReady && checksUntilPass == 0) {
            checksUntilPass = CHECKS_TO_PASS_AGAIN;
            passes = true;
        }
        if (isLost || passes || stage == Stage.DRAINED
                || (isLeading ? !guarantee.allows(now) : !wantsToLead)) {
            stage = Stage.LEAVING;
            isLeading = false;
            return Step.LEAVE;
        }
        if (!wantsToLead && stage == Stage.JOINED) {
            stage = Stage.DRAINING;
            return Step.DRAIN;
        }
        isLeading = isGranted && guarantee.allows(now);
        return Step.NONE;
    }

    /** Until when the gate may forward. */
    public Permit permit() {
        return isLeading ? guarantee : Permit.NONE;
    }

    /** Whether the gate takes new connections, while it has a permit. */
    public boolean admits() {
        return isLeading && stage == Stage.JOINED;
    }

    /** Whether the gate waits for its connections to end. */
    public boolean isDraining() {
        return stage == Stage.DRAINING;
    }

    /** Whether the agent has no session and is not closing one. */
    public boolean isOutside() {
        return stage == Stage.OUTSIDE;
    }

    /** Whether the agent leads at this moment, or why it does not. */
    public Status status(Moment now) {
        if (permit().allows(now)) {
            return Status.LEADING;
        }
        if (hasResigned) {
            return Status.RESIGNED;
        }
        if (!isHealthy) {
            return Status.UNHEALTHY;
        }
        return stage == Stage.JOINED && guarantee.allows(now) ? Status.STANDBY : Status.UNAVAILABLE;
    }
}
