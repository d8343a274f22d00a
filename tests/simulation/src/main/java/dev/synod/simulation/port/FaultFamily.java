package dev.synod.simulation.port;

/**
 * Families of faults. A third of the seeds disable whole families, because a frequent fault can hide the
 * effects of others (swarm testing).
 */
public enum FaultFamily {
    /** Killed processes and power failures. */
    CRASH,
    /** Machines that delay events while their clocks run. */
    PAUSE,
    /** Some machines cannot reach some others. */
    PARTITION,
    /** A link delays all frames for a while. */
    CLOG,
    /** Connections closed. */
    CLOSE,
    /** Clocks that run fast or slow, or jump ahead. */
    CLOCK,
    /** Slow and stuck disks. */
    SLOW_DISK,
    /** Full disks. */
    FULL_DISK,
    /** Errors of the disk. */
    DISK_ERROR,
    /** Damaged data on a disk. */
    ROT,
    /** Volumes that are deleted, rolled back, or belong to another cluster. */
    VOLUME,
    /** Two processes with the same identity. */
    IDENTITY,
    /** An operator that is interrupted or loses its latch. */
    OPERATOR,
    /** Changes of voters and observers. */
    MEMBERSHIP,
    /** Leadership transfers. */
    TRANSFER,
    /** More requests than the members can serve. */
    OVERLOAD,
    /**
     * Loss, duplication, reordering, very long delays and damaged bytes. Knobs set them, not single faults.
     */
    NOISE
}
