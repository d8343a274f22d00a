package dev.synod.simulation.disk;

/** Operations that change a disk or make a change durable. Reads change nothing and are not counted. */
public enum DiskOperation {
    /** A file is created. */
    CREATE,
    /** Bytes are written. */
    WRITE,
    /** A file is truncated. */
    TRUNCATE,
    /** The content and the size of a file are made durable. */
    SYNC,
    /** A file is renamed. */
    RENAME,
    /** A file is removed. */
    DELETE,
    /** The names of all files are made durable. */
    SYNC_DIRECTORY
}
