package dev.synod.simulation.port;

import dev.synod.bytes.SeededRandom;
import java.util.function.Supplier;

/**
 * The functions of the world for processes that run outside the machines of the members. These processes run
 * until they have finished their work in the second phase, so that the cluster can come to rest.
 */
public interface Outside {
    /** The facts of the run. */
    WorldFacts facts();

    /** The random numbers of everything outside. */
    SeededRandom random();

    /** Whether the first phase, with its faults, has ended. */
    boolean isHealed();

    /** Runs {@code event} at a true time. */
    void at(long nanos, Runnable event);

    /** A random machine that was not deleted; -1 if there is none. */
    int anyMachine();

    /** Runs {@code call} as a part of the current process of a machine: later if that is paused, or never. */
    void enter(int machine, Runnable call);

    /** Pauses the process of a machine. */
    void pause(int machine, long nanos);

    /** Records an event: {@code value} for the hash of the run, and {@code text} for the trace. */
    void note(long value, Supplier<String> text);
}
