package dev.synod.claim;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * The standing of the pod of a sidecar. Every kind of work asks here before it starts.
 *
 * <ol>
 *   <li>A pod is ready until the sidecar observes something else. So work goes on without an operator.
 *   <li>A pod that has not been ready since its application started is on trial after a minute, because its
 *   readiness may wait for its first work. A pod that its liveness probe restarts sooner disturbs no other
 *   one.
 *   <li>A pod that waits for the {@link WorkProbe} is on trial at once, for the work that the probe checks.
 *   After a restart it waits 10 s, so that a crash loop does not take work from others each time.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public final class PodStanding {
    /** How long a pod is not ready before its trial. */
    public static final long TRIAL_AFTER_NANOS = 60_000_000_000L;
    /** What a copy tells its user. */
    public static final String OF_COPY = """
            this pod gets no leadership, run or shard, because it lacks the labels of Synod, as a copy from \
            kubectl debug does. To allow that, give it the labels synod.dev/agent-of and \
            synod.dev/candidate of its original, as far as that has them""";

    private static final long RESTART_NANOS = 10_000_000_000L;
    private static final int TRIED_MAX = 256;

    private final LongSupplier clock;
    private final WorkProbe probe = new WorkProbe();
    /** The jobs that have had their trial since the pod was last ready. */
    private final Set<String> tried = new TreeSet<>();
    private boolean isCopy;
    private boolean hasLeftWorkload;
    private boolean isReady = true;
    private boolean hasBeenReady;
    /** When its readiness last changed, or its application started. */
    private long changedNanos;
    private boolean hasStarted;
    private boolean hasRestarted;

    /** Creates the standing of a pod that has just started, on a monotonic clock. */
    public PodStanding(LongSupplier clock) {
        this.clock = clock;
        this.changedNanos = clock.getAsLong();
    }

    /** Takes what Kubernetes shows of the pod. */
    public void observe(boolean copy, boolean ready) {
        isCopy = copy;
        if (ready != isReady) {
            // A new pod looks ready until the operator's report arrives, so a short time does not count.
            hasBeenReady |= isReady && hasLasted();
            isReady = ready;
            changedNanos = clock.getAsLong();
            tried.clear();
        }
    }

    /**
     * Takes whether the pod has left its workload while other pods remain there. Such a pod has the standing
     * of a copy: it hands all its work over, and takes none.
     */
    public void leftWorkload(boolean hasLeft) {
        hasLeftWorkload = hasLeft;
    }

    /** A new client asks for work. The sidecar outlives the application, so this is how it sees a restart. */
    public void clientStarted() {
        hasRestarted = hasStarted;
        hasStarted = true;
        hasBeenReady = false;
        changedNanos = clock.getAsLong();
    }

    private boolean hasLasted() {
        return clock.getAsLong() - changedNanos >= TRIAL_AFTER_NANOS;
    }

    /** The standing for work without a trial, such as a leadership. */
    public Standing current() {
        if (isCopy || hasLeftWorkload) {
            return Standing.COPY;
        }
        return isReady ? Standing.READY : Standing.NOT_READY;
    }

    /** The standing for work that lasts, such as shards. */
    public Standing forLastingWork() {
        boolean hasSurvived = !hasRestarted || clock.getAsLong() - changedNanos >= RESTART_NANOS;
        return withTrial(probe.isWaiting() && hasSurvived || mayAwaitWork());
    }

    /** The standing for work that ends, such as the runs of a job. Its trial ends with {@link #started}. */
    public Standing forSingleWork(String name) {
        return withTrial(mayAwaitWork() && !tried.contains(name) && tried.size() < TRIED_MAX);
    }

    /** A run of the job with this name has started. */
    public void started(String name) {
        if (!isReady && tried.size() < TRIED_MAX) {
            tried.add(name);
        }
    }

    private boolean mayAwaitWork() {
        return !hasBeenReady && hasLasted();
    }

    private Standing withTrial(boolean deservesTrial) {
        return deservesTrial && current() == Standing.NOT_READY ? Standing.ON_TRIAL : current();
    }

    /** The readiness probe that waits for the work of this pod. */
    public WorkProbe probe() {
        return probe;
    }
}
