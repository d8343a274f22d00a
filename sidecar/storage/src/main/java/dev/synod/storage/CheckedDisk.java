package dev.synod.storage;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The disk as used by this package. After the first failed write or sync the disk is no longer used, a failed
 * read is reported as damage, and missing space is reported separately.
 */
final class CheckedDisk {
    private static final int ALL_BYTES_MAX = 1 << 30;

    private final Disk disk;
    /** Shared by the thread of the log and that of the snapshots. */
    private volatile @Nullable IOException failure;

    CheckedDisk(Disk disk) {
        this.disk = disk;
    }

    /** A change of the disk that may fail because there is no space. */
    @FunctionalInterface
    interface Change {
        void run() throws IOException;
    }

    void alive() {
        if (failure != null) {
            throw new DiskFailedException("the disk failed before; restart the process to use it again",
                    failure);
        }
    }

    DiskFailedException failed(String what, IOException cause) {
        failure = cause;
        return new DiskFailedException("cannot " + what + ": " + cause.getMessage(), cause);
    }

    CheckedFile create(String name) throws DiskFullException {
        alive();
        try {
            return new CheckedFile(this, name, disk.create(name));
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            throw failed("create " + name, e);
        }
    }

    CheckedFile open(String name) throws DamagedException {
        alive();
        try {
            return new CheckedFile(this, name, disk.open(name));
        } catch (IOException e) {
            throw new DamagedException("cannot open " + name + ": " + e.getMessage(), e);
        }
    }

    /**
     * Opens a file that this process created or has just read: an error is a failure of the disk, not damage.
     */
    CheckedFile reopen(String name) {
        alive();
        try {
            return new CheckedFile(this, name, disk.open(name));
        } catch (IOException e) {
            throw failed("open " + name, e);
        }
    }

    List<String> list() throws DamagedException {
        alive();
        try {
            return disk.list();
        } catch (IOException e) {
            throw new DamagedException("cannot list the volume: " + e.getMessage(), e);
        }
    }

    /**
     * Like {@link #list}, but an error is a failure of the disk, because the files were intact a moment ago.
     */
    List<String> relist() {
        alive();
        try {
            return disk.list();
        } catch (IOException e) {
            throw failed("list the volume", e);
        }
    }

    byte[] readAll(String name) throws DamagedException {
        try (CheckedFile file = open(name)) {
            long size = file.size();
            if (size > ALL_BYTES_MAX) {
                throw new DamagedException(
                        name + " has " + size + " bytes, which is more than this program writes");
            }
            byte[] bytes = new byte[(int) size];
            file.readFully(0, bytes);
            return bytes;
        }
    }

    void rename(String from, String to) {
        alive();
        try {
            disk.rename(from, to);
        } catch (IOException e) {
            throw failed("rename " + from + " to " + to, e);
        }
    }

    void delete(String name) {
        alive();
        try {
            disk.delete(name);
        } catch (IOException e) {
            throw failed("delete " + name, e);
        }
    }

    void syncDirectory() {
        alive();
        try {
            disk.syncDirectory();
        } catch (IOException e) {
            throw failed("sync the folder", e);
        }
    }

    /** Runs a change that makes a file larger. */
    void grow(String name, Change change) throws DiskFullException {
        alive();
        try {
            change.run();
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            throw failed("write " + name, e);
        }
    }

    /** Waits for some time; returns whether to try again. */
    boolean awaitSpace(DiskFullException cause) {
        return disk.awaitSpace(String.valueOf(cause.getMessage()));
    }

    /**
     * Makes a file durable. A failed sync alone is never retried: the pages then look clean although they
     * never reached the disk.
     *
     * @return false after a wait for space; the caller must repeat its writes and the sync
     */
    boolean sync(String name, DiskFile file) {
        alive();
        try {
            file.sync();
            return true;
        } catch (DiskFullException e) {
            if (awaitSpace(e)) {
                return false;
            }
            throw failed("sync " + name, e);
        } catch (IOException e) {
            throw failed("sync " + name, e);
        }
    }
}
