package dev.synod.storage;

import java.io.IOException;

/** An open file whose errors are classified by {@link CheckedDisk}. */
final class CheckedFile implements AutoCloseable {
    private static final byte[] ZEROS = new byte[64 << 10];

    private final CheckedDisk disk;
    private final String name;
    private final DiskFile file;

    CheckedFile(CheckedDisk disk, String name, DiskFile file) {
        this.disk = disk;
        this.name = name;
        this.file = file;
    }

    long size() throws DamagedException {
        try {
            return file.size();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Writes within the current size of the file. */
    void overwrite(long offsetBytes, byte[] source, int from, int length) {
        disk.alive();
        try {
            file.write(offsetBytes, source, from, length);
        } catch (IOException e) {
            throw disk.failed("write " + name, e);
        }
    }

    /** Writes at or beyond the end. */
    void extend(long offsetBytes, byte[] source, int from, int length) throws DiskFullException {
        disk.grow(name, () -> file.write(offsetBytes, source, from, length));
    }

    /** Extends a file of {@code fromBytes} with zeros to {@code sizeBytes}. */
    void fill(int fromBytes, int sizeBytes) throws DiskFullException {
        for (int at = fromBytes; at < sizeBytes; at += ZEROS.length) {
            extend(at, ZEROS, 0, Math.min(ZEROS.length, sizeBytes - at));
        }
    }

    void readFully(long offsetBytes, byte[] target) throws DamagedException {
        int count = read(offsetBytes, target, target.length);
        if (count != target.length) {
            throw new DamagedException(
                    name + " ends " + (target.length - count) + " bytes before "
                            + (offsetBytes + target.length));
        }
    }

    int read(long offsetBytes, byte[] target, int length) throws DamagedException {
        disk.alive();
        try {
            return Math.max(0, file.read(offsetBytes, target, 0, length));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private DamagedException unreadable(IOException cause) {
        return new DamagedException("cannot read " + name + ": " + cause.getMessage(), cause);
    }

    void truncate(long sizeBytes) {
        disk.alive();
        try {
            file.truncate(sizeBytes);
        } catch (IOException e) {
            throw disk.failed("truncate " + name, e);
        }
    }

    /**
     * Makes the file durable, and waits if there is no space for that.
     *
     * @param rewrite repeats all writes since the last sync
     */
    void sync(Runnable rewrite) {
        while (!disk.sync(name, file)) {
            rewrite.run();
        }
    }

    /** Like {@link #sync}, for a file that has grown; the caller removes it when there is no space. */
    void syncGrown() throws DiskFullException {
        disk.grow(name, file::sync);
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            // Errors on close are ignored: everything that must be durable was synced before.
            return;
        }
    }
}
