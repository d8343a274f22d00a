package dev.synod.storage;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Runs changes that need no space on most file systems: writes to bytes that a file already has, renames,
 * removals. Those that copy on write (btrfs, ZFS) need space for each of them, so such a change waits until
 * there is some. Ending the process would not help: its next start has to write too.
 */
final class FileDiskSpaceWait {
    private volatile FileDisk.WhenFull whenFull = what -> false;

    /** A change that can be run again from its beginning. */
    @FunctionalInterface
    interface Change {
        void run() throws IOException;
    }

    void whenFull(FileDisk.WhenFull asked) {
        whenFull = asked;
    }

    /** Waits for some time; returns whether to try again. */
    boolean await(String what) {
        return whenFull.tryAgain(what);
    }

    /** Runs {@code change}, of up to {@code bytes} bytes, until there is space for it. */
    void run(String what, Path path, long bytes, Change change) throws IOException {
        while (true) {
            try {
                change.run();
                return;
            } catch (IOException e) {
                awaitOrThrow(what, path, bytes, e);
            }
        }
    }

    /** Returns if a change has failed for lack of space, and must be tried again. */
    void awaitOrThrow(String what, Path path, long bytes, IOException cause) throws IOException {
        IOException failed = FileDiskErrors.failed(what, path, cause);
        if (!FileDiskErrors.isFull(path, bytes, cause) || !await(String.valueOf(failed.getMessage()))) {
            throw failed;
        }
    }
}
