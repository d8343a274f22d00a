package dev.synod.agent;

/**
 * Decides how long the route of a stopping pod takes new clients.
 *
 * <ol>
 *   <li>Every route stays open for three seconds, in which a Service of all pods drops this one.
 *   <li>The pod with the leader's label is the only endpoint of its Service. Its route stays open until the
 *   label is gone, and then until clients have stopped coming, because proxies learn that later.
 *   <li>It also waits for a successor that is still starting. The operator's notice ends that wait if no pod
 *   is left: the workload is deleted, or its next pod starts only after this one.
 *   <li>It never waits beyond its limit.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public final class Departure {
    private static final long QUIET_NANOS = 3_000_000_000L;
    /** How long a busy Kubernetes may take to show a changed label to the agent, or to the proxies. */
    private static final long LABEL_NANOS = 10_000_000_000L;

    /** How long it waits while no pod leads, because an operator that is down sends no notice. */
    private static final long SUCCESSOR_NANOS = 30_000_000_000L;

    private final long limitNanos;
    private final Time elected = new Time();
    private final Time begun = new Time();
    private final Time unlisted = new Time();
    private final Time led = new Time();
    private final Time visited = new Time();
    private boolean hasLabel;
    private boolean isEndpoint;
    private long clients;

    /** When something has happened last. */
    private static final class Time {
        private boolean isSet;
        private long atNanos;

        void set(long nowNanos) {
            isSet = true;
            atNanos = nowNanos;
        }

        boolean isWithin(long nanos, long nowNanos) {
            return isSet && nowNanos - atNanos < nanos;
        }
    }

    /** The route waits for its label to move for at most this time. */
    public Departure(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    /** The pod was elected, so it may soon get the label. */
    public void elected(long nowNanos) {
        elected.set(nowNanos);
    }

    /** What the downward API shows. A kubelet stops updating that when the pod is deleted. */
    public void labelled(boolean isLabelled, long nowNanos) {
        if (hasLabel && !isLabelled) {
            unlisted(nowNanos);
        }
        hasLabel = isLabelled;
    }

    /** The pod or its agent is stopping. */
    public void begin(long nowNanos) {
        if (!begun.isSet) {
            begun.set(nowNanos);
            isEndpoint = hasLabel || elected.isWithin(LABEL_NANOS, nowNanos);
        }
    }

    /** The Service no longer needs this pod. Any pod can claim that, so it counts only while stopping. */
    public void unlisted(long nowNanos) {
        if (begun.isSet && !unlisted.isSet) {
            unlisted.set(nowNanos);
        }
    }

    /**
     * Returns whether the route may close. Call it at least every second.
     *
     * @param hasLeader whether any pod leads, as far as the agent knows
     * @param allClients the number of connections that the route has ever accepted
     */
    public boolean advance(boolean hasLeader, long allClients, long nowNanos) {
        if (hasLeader) {
            led.set(nowNanos);
        }
        if (allClients != clients) {
            clients = allClients;
            visited.set(nowNanos);
        }
        boolean expectsClients = !unlisted.isSet || unlisted.isWithin(QUIET_NANOS, nowNanos)
                || unlisted.isWithin(LABEL_NANOS, nowNanos) && visited.isWithin(QUIET_NANOS, nowNanos);
        boolean expectsLeader = led.isWithin(unlisted.isSet ? QUIET_NANOS : SUCCESSOR_NANOS, nowNanos);
        boolean isNeeded =
                isEndpoint && expectsClients && expectsLeader && begun.isWithin(limitNanos, nowNanos);
        return begun.isSet && !begun.isWithin(QUIET_NANOS, nowNanos) && !isNeeded;
    }
}
