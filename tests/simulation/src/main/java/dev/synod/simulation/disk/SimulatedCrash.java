package dev.synod.simulation.disk;

/**
 * The process ends here. The caller that runs the process catches this and discards the process. It has no
 * stack trace.
 */
public final class SimulatedCrash extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates a crash at a given place.
     *
     * @param where the operation that the crash prevents
     */
    public SimulatedCrash(String where) {
        super(where, null, false, false);
    }
}
