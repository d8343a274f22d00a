package dev.synod.simulation.walk;

/** A value that exists only once for each key in a search. */
interface Keyed {
    /** A 64-bit hash of the whole value. Values with equal keys are treated as equal. */
    long key();
}
