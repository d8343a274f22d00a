package dev.synod.operator.health;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Decides whether the operator is ready. It first becomes ready when all parts work, so that a rollout does
 * not stop the active operator before the next one can move labels. From then on it stays ready while it can
 * admit pods. An API server that fills its own cache refuses the watches of all operators at once, and
 * without a ready one, no pod with an agent could start. Thread-safe.
 */
public final class Readiness {
    private final Supplier<String> ofLabels;
    private final Supplier<String> ofSources;
    private final BooleanSupplier readsWork;
    private volatile boolean wasReady;

    /**
     * Each problem is empty if there is none.
     *
     * @param ofLabels why this operator could not move labels
     * @param ofSources why the webhook cannot answer from its caches
     * @param readsWork whether the webhook can read from the API server instead
     */
    public Readiness(Supplier<String> ofLabels, Supplier<String> ofSources, BooleanSupplier readsWork) {
        this.ofLabels = ofLabels;
        this.ofSources = ofSources;
        this.readsWork = readsWork;
    }

    /** Why the operator is not ready; empty if it is. */
    public String problem() {
        String sources = ofSources.get();
        if (wasReady) {
            return readsWork.getAsBoolean() ? "" : sources;
        }
        String problem = sources.isEmpty() ? ofLabels.get() : sources;
        if (problem.isEmpty()) {
            wasReady = true;
        }
        return problem;
    }
}
