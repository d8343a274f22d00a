package dev.synod.claim;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * The standing of the pod of a sidecar. Every kind of work asks here before it starts.
 *
 * <ol>
 *   <li>A pod is ready until the sidecar observes something else. So work goes on without an operator.
 *   <li>A pod that has been unready for a minute is on trial, because its readiness may wait for work. A pod
 *   that waits for the {@link WorkProbe} is on trial at once.
 *   <li>Restarts of the application do not reset that minute, so a crash loop gets its trials too.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public final class PodStanding {
    /** How long a pod is not ready before its first trial. */
    public static final long TRIAL_AFTER_NANOS = 60_000_000_000L;
    /** What a copy, or a pod that has left its workload, tells its user. */
    public static final String OF_COPY = """
            this pod gets no leadership, run or shard, because it has left its workload, or lacks the \
            labels of Synod, as a copy from kubectl debug does. To allow that, give it the labels that its \
            workload selects; a copy needs synod.dev/agent-of and synod.dev/candidate of its original, as \
            far as that has them""";

    private static final int TRIED_MAX = 256;

    private enum Readiness {
        /** It looks ready, but its application has just started, and the operator's report may be late. */
        ASSUMED,
        /** It has not been ready since its application started. */
        STARTING,
        READY,
        /** It has been ready, and no longer is. */
        LOST
    }

    private final LongSupplier clock;
    private final WorkProbe probe = new WorkProbe();
    /** The jobs that have had their trial since the pod was last ready. */
    private final Set<String> tried = new TreeSet<>();
    private boolean isCopy;
    private boolean hasLeftWorkload;
    private Readiness readiness = Readiness.ASSUMED;
    /** When it entered that state. */
    private long enteredNanos;
    private String version = "";

    /** Creates the standing of a pod that has just started, on a monotonic clock. */
    public PodStanding(LongSupplier clock) {
        this.clock = clock;
        this.enteredNanos = clock.getAsLong();
    }

    /** Takes what Kubernetes shows of the pod. */
    public void observe(boolean copy, boolean ready) {
        isCopy = copy;
        if (ready == isReady()) {
            return;
        }
        tried.clear();
        enter(switch (readiness) {
            case ASSUMED -> hasLasted() ? Readiness.LOST : Readiness.STARTING;
            case READY -> Readiness.LOST;
            case STARTING, LOST -> Readiness.READY;
        });
    }

    /**
     * Takes whether the pod has left its workload, and another pod could take over. Such a pod has the
     * standing of a copy: it hands all its work over, and takes none.
     */
    public void leftWorkload(boolean hasLeft) {
        hasLeftWorkload = hasLeft;
    }

    /** A new client asks for work. The sidecar outlives the application, so this is how it sees a restart. */
    public void clientStarted() {
        if (readiness != Readiness.STARTING) {
            enter(isReady() ? Readiness.ASSUMED : Readiness.STARTING);
        }
    }

    private void enter(Readiness next) {
        readiness = next;
        enteredNanos = clock.getAsLong();
    }

    private boolean isReady() {
        return readiness == Readiness.ASSUMED || readiness == Readiness.READY;
    }

    private boolean hasLasted() {
        return clock.getAsLong() - enteredNanos >= TRIAL_AFTER_NANOS;
    }

    /** Whether the pod has been ready with its current application, and no longer is. */
    public boolean hasLostReadiness() {
        return readiness == Readiness.LOST;
    }

    /** The standing for work without a trial, such as a leadership. */
    public Standing current() {
        if (isCopy || hasLeftWorkload) {
            return Standing.COPY;
        }
        return isReady() ? Standing.READY : Standing.NOT_READY;
    }

    /** The standing for work that lasts, such as shards. The plan of their group decides on the trials. */
    public Standing forLastingWork() {
        return withTrial(probe.isWaiting() || hasLasted());
    }

    /**
     * The standing for work that ends, such as the runs of a job. Its trial ends with {@link #started}. A
     * run that fails on trial is lost, so only a pod that is starting gets one, and it is not repeated.
     */
    public Standing forSingleWork(String name) {
        return withTrial(readiness == Readiness.STARTING && hasLasted() && !tried.contains(name)
                && tried.size() < TRIED_MAX);
    }

    /** A run of the job with this name has started. */
    public void started(String name) {
        if (!isReady() && tried.size() < TRIED_MAX) {
            tried.add(name);
        }
    }

    private Standing withTrial(boolean deservesTrial) {
        return deservesTrial && current() == Standing.NOT_READY ? Standing.ON_TRIAL : current();
    }

    /** The readiness probe that waits for the work of this pod. */
    public WorkProbe probe() {
        return probe;
    }

    /** Takes the version of the pod, which is the same for all pods from one template. */
    public void observeVersion(String ofPod) {
        version = ofPod;
    }

    /** The version of the pod; empty if it is unknown. */
    public String version() {
        return version;
    }
}
