package dev.synod.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The real disk: a folder that is locked for this process until {@link #close}.
 *
 * <p>Bytes go to the operating system with each write; {@link DiskFile#sync} is an {@code fdatasync}, an
 * {@code fsync} where the size has changed, and {@link #syncDirectory} an {@code fsync} of the folder.
 * {@link Volume} reserves space in advance by writing zeros. Errors name the file and say what to do; missing
 * space (ENOSPC, EDQUOT, EFBIG) is reported as {@link DiskFullException}. Only the owner may read the files
 * ({@link FileDiskRights}).
 *
 * <p>For one thread at a time. That thread must not be interrupted: an interrupt closes the file in use,
 * which is then treated as a failure of the disk.
 */
public final class FileDisk implements Disk, AutoCloseable {
    private static final int NAMES_SHOWN = 3;

    /** Decides what happens when there is no space for an operation that cannot be given up. */
    @FunctionalInterface
    public interface WhenFull {
        /**
         * Waits for some time, on the thread that uses the disk.
         *
         * @param what the failed change and its cause
         * @return whether to try again; if false, the disk is treated as failed
         */
        boolean tryAgain(String what);
    }

    private final FileDiskSpaceWait space = new FileDiskSpaceWait();
    private final FileDiskFolder folder;
    private final FileDiskLock lock;
    private final FileChannel directory;

    private FileDisk(FileDiskFolder folder, FileDiskLock lock, FileChannel directory) {
        this.folder = folder;
        this.lock = lock;
        this.directory = directory;
    }

    /**
     * Locks a folder, and creates it when it is missing. It must contain a volume or only hidden files.
     *
     * @throws FolderRefusedException when another process uses it, it contains other files, or it cannot be
     *     used
     */
    public static FileDisk open(Path folder) throws FolderRefusedException {
        return open(folder, FileDiskChannels.REAL);
    }

    /** Like {@link #open(Path)}, with a reaction to missing space that also applies to this call. */
    public static FileDisk openWaiting(Path folder, WhenFull whenFull) throws FolderRefusedException {
        return openWaiting(folder, FileDiskChannels.REAL, whenFull);
    }

    static FileDisk openWaiting(Path folder, FileDiskChannels channels, WhenFull whenFull)
            throws FolderRefusedException {
        while (true) {
            try {
                FileDisk disk = open(folder, channels);
                disk.whenFull(whenFull);
                return disk;
            } catch (FolderRefusedException e) {
                if (!FileDiskErrors.isCausedByFullDisk(e)
                        || !whenFull.tryAgain(String.valueOf(e.getMessage()))) {
                    throw e;
                }
            }
        }
    }

    /**
     * Sets the reaction to missing space for an operation that cannot be given up; by default the disk fails.
     */
    public void whenFull(WhenFull asked) {
        space.whenFull(asked);
    }

    static FileDisk open(Path path, FileDiskChannels channels) throws FolderRefusedException {
        Path absolute = path.toAbsolutePath().normalize();
        FileDiskFolder folder = new FileDiskFolder(absolute, channels);
        try {
            create(absolute, channels);
            refuseForeign(folder);
        } catch (IOException e) {
            throw refused(absolute, e);
        }
        FileDiskLock lock = FileDiskLock.take(absolute);
        FileChannel directory = null;
        try {
            FileDiskRights.restrict(folder.entries());
            directory = channels.open(absolute, StandardOpenOption.READ);
            directory.force(true);
            return new FileDisk(folder, lock, directory);
        } catch (IOException e) {
            closeAll(directory, lock, e);
            throw refused(absolute, FileDiskErrors.growing("sync", absolute, 1, e));
        }
    }

    private static void closeAll(@Nullable FileChannel directory, FileDiskLock lock, IOException reason) {
        try (lock) {
            if (directory != null) {
                directory.close();
            }
        } catch (IOException e) {
            reason.addSuppressed(e);
        }
    }

    private static FolderRefusedException refused(Path folder, IOException cause) {
        return cause instanceof FolderRefusedException refused
                ? refused
                : new FolderRefusedException(
                        folder + " cannot be a volume: " + cause.getMessage(), cause);
    }

    /** Creates the missing folders of the path, and makes each one durable in its parent folder. */
    private static void create(Path path, FileDiskChannels channels) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        Path above = path.getParent();
        if (above != null) {
            create(above, channels);
        }
        try {
            FileDiskRights.createFolder(path);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(path)) {
                throw new FolderRefusedException(
                        path + " is not a folder: name a folder that only the volume uses", e);
            }
        } catch (IOException e) {
            throw FileDiskErrors.growing("create", path, 1, e);
        }
        if (above != null) {
            try (FileChannel names = channels.open(above, StandardOpenOption.READ)) {
                names.force(true);
            } catch (IOException e) {
                Files.delete(path); // the next attempt would treat the folder as durable
                throw FileDiskErrors.growing("sync", above, 1, e);
            }
        }
    }

    /** Refuses a folder with other files, which was probably named by mistake. */
    private static void refuseForeign(FileDiskFolder folder) throws IOException {
        List<String> foreign = new ArrayList<>();
        for (Path entry : folder.entries()) {
            String name = String.valueOf(entry.getFileName());
            if (VolumeFiles.isOwn(name)) {
                return;
            }
            if (!name.startsWith(".") && !name.equals("lost+found") && !name.equals(FileDiskLock.NAME)) {
                foreign.add(name);
            }
        }
        if (!foreign.isEmpty()) {
            foreign.sort(null);
            throw new FolderRefusedException(folder.path() + " contains no volume, but " + foreign.size()
                    + " other files (" + String.join(", ", foreign.subList(0, Math.min(NAMES_SHOWN,
                            foreign.size())))
                    + (foreign.size() > NAMES_SHOWN ? ", ..." : "")
                    + "): name an empty folder, or one that does not exist yet");
        }
    }

    @Override
    public DiskFile create(String name) throws IOException {
        Path file = folder.file(name);
        try {
            FileChannel channel = folder.channels().open(
                    file,
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE);
            return new FileDiskFile(file, channel, true, space);
        } catch (IOException e) {
            throw FileDiskErrors.growing("create", file, 1, e);
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        while (true) {
            try {
                FileChannel channel = folder.open(
                        name, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
                return new FileDiskFile(folder.file(name), channel, false, space);
            } catch (DiskFullException e) {
                // An overlay copies the file now. If this failed, the file would be reported as damaged.
                if (!space.await(String.valueOf(e.getMessage()))) {
                    throw e;
                }
            }
        }
    }

    /** The names of all regular files except the lock. */
    @Override
    public List<String> list() throws IOException {
        return folder.list();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Path source = folder.file(from);
        Path target = folder.file(to);
        space.run("rename", source, 1, () -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = folder.file(name);
        space.run("delete", file, 1, () -> Files.delete(file));
    }

    /**
     * Unlike the sync of a file, this one can be repeated: a file system that loses a change of names stops
     * its journal, and then reports another error.
     */
    @Override
    public void syncDirectory() throws IOException {
        space.run("sync", folder.path(), 1, () -> directory.force(true));
    }

    @Override
    public boolean awaitSpace(String what) {
        return space.await(what);
    }

    /** Releases the lock of the folder; does not make anything durable or close files. */
    @Override
    public void close() throws IOException {
        try (lock) {
            directory.close();
        }
    }
}
