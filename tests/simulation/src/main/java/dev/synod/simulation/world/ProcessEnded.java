package dev.synod.simulation.world;

/**
 * Leaves a program whose process ends in the middle of a call. This is not an exception, because no program
 * may catch it.
 */
final class ProcessEnded extends Error {
    private static final long serialVersionUID = 1L;

    /** The reason, for the trace. */
    private final String why;

    /** Whether the program ended itself. */
    private final boolean own;

    ProcessEnded(String why, boolean own) {
        super(why, null, false, false);
        this.why = why;
        this.own = own;
    }

    String why() {
        return why;
    }

    boolean isOwn() {
        return own;
    }
}
