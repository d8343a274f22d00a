package dev.synod.simulation.port;

/** The kind of a disk operation, which determines how long it takes. */
public enum DiskWork {
    /** Reads. */
    READ,
    /** Writes that need not be durable. */
    WRITE,
    /** Operations that wait for the device: a sync of a file or of the directory. */
    SYNC
}
