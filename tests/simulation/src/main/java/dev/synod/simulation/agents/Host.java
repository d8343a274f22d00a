package dev.synod.simulation.agents;

/** A process at one end of a connection. */
interface Host {
    boolean isAlive();

    /** The true time before which it reads nothing. */
    long pausedUntilNanos();

    /** Runs {@code action} in the process, unless that ends before. */
    void run(Runnable action);
}
