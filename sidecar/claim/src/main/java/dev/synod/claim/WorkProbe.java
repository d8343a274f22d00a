package dev.synod.claim;

import java.util.ArrayList;
import java.util.List;

/**
 * A readiness probe that passes when the work of a pod has succeeded, so that a broken version stops its
 * rollout. It never fails after that, because an outage would make all pods unready. Not thread-safe.
 */
public final class WorkProbe {
    /** Work that the probe waits for. */
    public interface Work {
        /** Why the work has not succeeded yet; empty if it has, or if there is none to do. */
        String problem();
    }

    private final List<Work> all = new ArrayList<>();
    private boolean wasAsked;
    private boolean hasPassed;
    private long askedNanos;

    WorkProbe() {}

    /** Lets the probe wait for this work, and returns an action that ends this. */
    public Runnable add(Work work) {
        all.add(work);
        return () -> all.remove(work);
    }

    /** Returns why the probe fails, if it asks for success during this time; empty if it passes. */
    public String ask(long nanos) {
        wasAsked = true;
        askedNanos = nanos;
        if (hasPassed) {
            return "";
        }
        // All are asked, because each remembers that it has passed.
        List<String> problems = all.stream().map(Work::problem).toList();
        String problem = all.isEmpty()
                ? "the application has not joined a group yet"
                : problems.stream().filter(text -> !text.isEmpty()).findFirst().orElse("");
        hasPassed = problem.isEmpty();
        return problem;
    }

    /** How long work must run to count as successful, according to the last request. */
    public long askedNanos() {
        return askedNanos;
    }

    /** Whether the readiness of the pod waits for this probe. */
    public boolean isWaiting() {
        return wasAsked && !hasPassed;
    }
}
