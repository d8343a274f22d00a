package dev.synod.simulation.disk;

/**
 * Called before every operation that changes a disk. It may throw {@link SimulatedCrash} to prevent the
 * operation.
 */
@FunctionalInterface
public interface OperationHook {
    /** A hook that does nothing. */
    OperationHook NONE = (number, operation, name) -> {};

    /**
     * The operation is about to begin.
     *
     * @param number number of the operation on this disk, from 1
     * @param name the name of the file; empty for the folder
     */
    void before(long number, DiskOperation operation, String name);
}
