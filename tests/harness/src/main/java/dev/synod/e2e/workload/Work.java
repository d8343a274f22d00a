package dev.synod.e2e.workload;

import dev.synod.client.Coordination;

/** The repeated work of one thread of the workload. */
interface Work {
    /** Reports that a session was opened. */
    default void begin(Coordination coordination) {}

    /**
     * Does the work once.
     *
     * @return the pause before the next time, in milliseconds
     */
    long once(Coordination coordination) throws InterruptedException;
}
