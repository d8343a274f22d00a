package dev.synod.storage;

import java.io.Closeable;
import java.io.IOException;

/** An open file of a {@link Disk}. */
public interface DiskFile extends Closeable {
    /** Size in bytes. */
    long size() throws IOException;

    /**
     * Writes {@code length} bytes of {@code source} from {@code from} to {@code offsetBytes}; the file grows
     * as needed, and a hole reads as zeros.
     *
     * @throws DiskFullException when there is no space; part of the bytes may have been written. Never thrown
     *     for bytes within the previous size of the file: a disk that needs space for those waits for it
     */
    void write(long offsetBytes, byte[] source, int from, int length) throws IOException;

    /**
     * Reads up to {@code length} bytes from {@code offsetBytes}, fewer only at the end of the file; returns
     * how many.
     */
    int read(long offsetBytes, byte[] target, int from, int length) throws IOException;

    /** Cuts the file to {@code sizeBytes}, which is at most its size. */
    void truncate(long sizeBytes) throws IOException;

    /**
     * Makes content and size durable. After a failure, the state of all writes since the last success is
     * unknown. A second attempt proves nothing, because the operating system may have discarded the data that
     * it failed to write (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020).
     *
     * @throws DiskFullException when there is no space; the file must then be removed, or all writes since
     *     the last success must be repeated
     */
    void sync() throws IOException;

    /** Closes the file; does not make anything durable. */
    @Override
    void close() throws IOException;
}
