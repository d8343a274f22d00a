package dev.synod.storage;

import java.io.IOException;
import java.util.List;

/**
 * A flat folder of files. The simulator has an implementation in memory; {@link FileDisk} is the only code
 * that accesses real files.
 *
 * <p>Only {@link DiskFile#sync} makes content and size durable, and only {@link #syncDirectory} makes names
 * durable. After a crash, any part of the other changes may be present, in any order.
 */
public interface Disk {
    /**
     * Creates an empty file.
     *
     * @throws DiskFullException when there is no space for it
     * @throws IOException also when the name exists
     */
    DiskFile create(String name) throws IOException;

    /**
     * Opens a file for reading and writing.
     *
     * @throws IOException also when the file does not exist
     */
    DiskFile open(String name) throws IOException;

    /** The names of all files, in ascending order. */
    List<String> list() throws IOException;

    /**
     * Renames a file and replaces an existing file with that name. Atomic, but durable only after
     * {@link #syncDirectory}.
     */
    void rename(String from, String to) throws IOException;

    /** Removes a file. */
    void delete(String name) throws IOException;

    /** Makes all previous creations, renames and removals durable. */
    void syncDirectory() throws IOException;

    /**
     * Waits for some time, because an operation that cannot be given up found no space.
     *
     * @param what the operation and the cause of its failure
     * @return whether to try again
     */
    default boolean awaitSpace(String what) {
        return false;
    }
}
