package dev.synod.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The lock that prevents a second process from using a volume: the file {@code lock}, which contains the
 * process id and stays locked while the process runs. The operating system releases the lock when the process
 * dies; the file remains.
 *
 * <p>This class lists the folders that this process has locked, and never opens the lock file of such a
 * folder again: closing any handle of the file would release the lock (POSIX, fcntl).
 */
final class FileDiskLock implements AutoCloseable {
    static final String NAME = "lock";

    private static final int PID_BYTES = 20;
    private static final TreeSet<String> HELD = new TreeSet<>();

    private final String folder;
    private final FileChannel channel;

    private FileDiskLock(String folder, FileChannel channel) {
        this.folder = folder;
        this.channel = channel;
    }

    /**
     * Takes the lock, or fails at once; never waits.
     *
     * @throws FolderRefusedException when another process has the lock, or it cannot be taken
     */
    static FileDiskLock take(Path folder) throws FolderRefusedException {
        try {
            String key = key(folder);
            synchronized (HELD) {
                if (!HELD.add(key)) {
                    throw inUse(folder, "this process, " + ProcessHandle.current().pid());
                }
            }
            FileDiskLock taken = null;
            try {
                taken = new FileDiskLock(key, lock(folder));
                return taken;
            } finally {
                if (taken == null) {
                    release(key);
                }
            }
        } catch (FolderRefusedException e) {
            throw e;
        } catch (IOException e) {
            IOException told = FileDiskErrors.growing("lock", folder.resolve(NAME), 1, e);
            throw new FolderRefusedException("cannot take the volume: " + told.getMessage(), told);
        }
    }

    private static FileChannel lock(Path folder) throws IOException {
        FileChannel channel = FileDiskRights.open(folder.resolve(NAME), StandardOpenOption.CREATE,
                StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        boolean locked = false;
        try {
            FileLock lock = channel.tryLock();
            if (lock == null) {
                throw inUse(folder, "process " + holder(channel));
            }
            sign(folder, channel);
            locked = true;
            return channel;
        } catch (OverlappingFileLockException e) {
            throw inUse(folder, "this process, " + ProcessHandle.current().pid());
        } finally {
            if (!locked) {
                channel.close();
            }
        }
    }

    /**
     * Writes the process id into the file, always with the same length, so that a later start needs no more
     * space.
     */
    private static void sign(Path folder, FileChannel channel) throws IOException {
        String number = Long.toString(ProcessHandle.current().pid());
        String pid = number + " ".repeat(PID_BYTES - 1 - number.length()) + "\n";
        try {
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
        } catch (IOException e) {
            IOException told = FileDiskErrors.growing("write", folder.resolve(NAME), PID_BYTES, e);
            if (!(told instanceof DiskFullException)) {
                throw told;
            }
            // The process id is only information for people, so a full disk must not prevent the start.
        }
    }

    private static String holder(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(PID_BYTES);
        channel.read(bytes, 0);
        String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII).strip();
        return text.isEmpty() ? "unknown" : text;
    }

    private static FolderRefusedException inUse(Path folder, String holder) {
        return new FolderRefusedException("""
                the volume %s is in use by %s: two members on one volume would destroy it; stop that one \
                first, or give this one a folder of its own"""
                .formatted(folder, holder));
    }

    /**
     * The process that uses the volume; null when there is none or it cannot be determined. Changes nothing.
     */
    static @Nullable String holderOf(Path folder) {
        try {
            synchronized (HELD) {
                if (HELD.contains(key(folder))) {
                    return "this process, " + ProcessHandle.current().pid();
                }
                try (FileChannel channel = FileChannel.open(folder.resolve(NAME), StandardOpenOption.READ);
                        FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
                    return lock == null ? "process " + holder(channel) : null;
                }
            }
        } catch (IOException | OverlappingFileLockException e) {
            return null;
        }
    }

    /** The same key for every path to a folder. */
    private static String key(Path folder) throws IOException {
        Object key = Files.readAttributes(folder, BasicFileAttributes.class).fileKey();
        return key == null ? folder.toRealPath().toString() : key.toString();
    }

    private static void release(String key) {
        synchronized (HELD) {
            HELD.remove(key);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            release(folder);
        }
    }
}
