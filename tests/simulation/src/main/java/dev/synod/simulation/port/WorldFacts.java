package dev.synod.simulation.port;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Facts about the simulated world, for oracles. No member can know them. */
public interface WorldFacts {
    /** The seed of the run. */
    long seed();

    /** The knobs of the run. */
    Knobs knobs();

    /** The true time since the start of the run. */
    long nowNanos();

    /** The number of events so far. */
    long step();

    /** The identity of the cluster. */
    UUID cluster();

    /** The number of machines that have ever existed. Their indexes are {@code 0..machines()-1}. */
    int machines();

    /** The process that runs on the machine; null if there is none. */
    @Nullable
    ProgramView running(int machine);

    /** The identity that the operator gave to the volume of the machine; null if it has none. */
    @Nullable
    UUID identity(int machine);

    /**
     * Whether something made this volume lose or change durable data: a changed bit, a misdirected write, a
     * deletion, or an old or foreign copy. Only such a member, or one whose identity another process has
     * taken over, may become FAULTY.
     */
    boolean damaged(int machine);

    /** Whether that damage is an old copy of the volume, which the member cannot notice by itself. */
    boolean rolledBack(int machine);

    /** Whether another process has taken over the identity of this machine while this one still runs. */
    boolean superseded(int machine);

    /** The current monotonic time of the machine, also if no process runs there. */
    long localNanos(int machine);

    /** Counts something that an oracle has seen, for the table of a batch. */
    void count(String effect);
}
