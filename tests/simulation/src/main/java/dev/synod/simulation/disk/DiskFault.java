package dev.synod.simulation.disk;

/**
 * The kinds of failures of a {@link SimDisk}. A run of the simulator has tested a kind only if it occurred.
 */
public enum DiskFault {
    /** A process ended, and the disk kept the data in memory. */
    PROCESS_DEATH,
    /** The power failed. */
    POWER_CUT,
    /** Unsynced bytes were lost, at least partially. */
    UNSYNCED_LOST,
    /** Unsynced bytes reached the disk without a sync, at least partially. */
    UNSYNCED_KEPT,
    /** Unsynced bytes were changed. */
    UNSYNCED_GARBLED,
    /** The creation, renaming or removal of a file was undone, because the folder had not been synced. */
    NAME_UNDONE,
    /** A sync failed, and left pages that look clean. */
    SYNC_FAILED,
    /** A write failed. */
    WRITE_FAILED,
    /** A read failed. */
    READ_FAILED,
    /** The disk was full. */
    FULL,
    /** A bit of synced bytes changed. */
    BIT_ROT,
    /** Pages were written to a wrong place. */
    MISDIRECTED,
    /** Pages were not written, although the sync succeeded. */
    WRITE_LOST,
    /** All files were removed. */
    WIPED,
    /** The disk now has the content of an earlier time, or of another disk. */
    REPLACED
}
