package dev.synod.simulation.check;

/** The result of a checker of histories. Anything but {@link Accepted} fails a run. */
public sealed interface Verdict {
    /**
     * There is an order that explains every answer and respects real time. The search took {@code steps}
     * steps.
     */
    record Accepted(long steps) implements Verdict {}

    /** There is no such order. */
    record Rejected(String why) implements Verdict {}

    /** The search reached its limit. This counts as a failure, because nothing was shown. */
    record NotChecked(String why) implements Verdict {}
}
