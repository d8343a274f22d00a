package dev.synod.simulation.port;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Observes a run and reports errors by throwing a {@link dev.synod.simulation.check.Violation}. One instance
 * observes one run. An oracle can read everything but changes nothing. It is called only for the machine on
 * which something happened, and must be fast.
 */
public interface Oracle {
    /** The run begins. */
    default void begin(WorldFacts facts) {}

    /**
     * A process has sent a frame.
     *
     * @param from index of the machine
     * @param sender identity of its volume, as far as the simulation knows it
     */
    default void onFrameSent(int from, @Nullable UUID sender, UUID to, byte[] frame) {}

    /**
     * A frame is about to be delivered to a process.
     *
     * @param damaged whether the network has damaged it
     */
    default void onFrameDelivered(int from, int to, byte[] frame, boolean damaged) {}

    /** A fault has begun. */
    default void onFault(Fault fault) {}

    /** A disk operation of {@code machine} is complete, and the program has processed the result. */
    default void onDurable(int machine, ProgramView view) {}

    /** The program on {@code machine} was called and has returned. */
    default void afterStep(int machine, ProgramView view) {}

    /**
     * The process on {@code machine} has ended. {@code view} is its last state, possibly in the middle of a
     * step.
     *
     * @param powerLost whether data that was not durable may be lost
     */
    default void onCrash(int machine, ProgramView view, boolean powerLost) {}

    /** A process has started on {@code machine} and recovered its volume. */
    default void onStart(int machine, ProgramView view) {}

    /** The first phase is over, and the core works without faults from now on. */
    default void onHealed() {}

    /** The run has ended. */
    default void atEnd(History history) {}
}
