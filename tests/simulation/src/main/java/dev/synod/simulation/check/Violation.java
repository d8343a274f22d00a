package dev.synod.simulation.check;

/** A violated invariant of the whole cluster. The simulator searches for these. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String invariant;

    /**
     * @param invariant short name that distinguishes kinds of errors, such as {@code I4} or {@code slot}
     * @param what description with values
     */
    public Violation(String invariant, String what) {
        super(invariant + " broken: " + what);
        this.invariant = invariant;
    }

    /** The short name of the violated invariant. The shrinker keeps only runs that violate the same one. */
    public String invariant() {
        return invariant;
    }
}
