package dev.synod.storage;

import dev.synod.storage.LostCluster.Damage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the volume of a member into the volume of the only member of a new cluster, in the same folder. This
 * is needed where a volume cannot be replaced by another one, as with a PersistentVolumeClaim. It can be
 * interrupted at any point, and repeated with the same identity any number of times:
 *
 * <ol>
 *   <li>The new volume is written into a hidden folder beside the old files, as {@link LostCluster#begin}
 *   does.
 *   <li>A marker file records that it is complete. From now on the old volume is no longer read.
 *   <li>The old files are moved to another hidden folder and kept there.
 *   <li>The marker file records that they were moved.
 *   <li>The new files are moved to the place of the old ones. Their hidden folder and the marker file are
 *   deleted.
 * </ol>
 *
 * <p>A member that is started in between finds an empty volume, or one that it refuses. For one thread; the
 * folder stays locked until {@link #close}.
 */
public final class FileDiskRenewal implements AutoCloseable {
    private static final String NEXT = ".recovery-";
    private static final String BEFORE = ".before-";
    private static final String WHOLE = ".whole";
    private static final String MOVING = ".moving";

    private final Path folder;
    private final FileDisk held;
    private final VolumeKeys keys;
    private final Disk disk;
    private final UUID cluster;
    private final Path next;
    private final Path before;
    private final Path whole;
    private final Path moving;
    private final Runnable step;

    private FileDiskRenewal(Path folder, FileDisk held, VolumeKeys keys, UUID cluster, Runnable step)
            throws FolderRefusedException {
        this.folder = folder;
        this.held = held;
        this.keys = keys;
        this.disk = EncryptedDisk.of(held, keys);
        this.cluster = cluster;
        this.step = step;
        this.next = folder.resolve(NEXT + cluster);
        this.before = folder.resolve(BEFORE + cluster);
        this.whole = folder.resolve(NEXT + cluster + WHOLE);
        this.moving = folder.resolve(NEXT + cluster + MOVING);
    }

    /**
     * Takes the folder.
     *
     * @param keys the keys of the old and the new volume
     * @param cluster identity of the new cluster
     * @throws FolderRefusedException when another process uses it, it contains something else, or a renewal
     *     for another cluster was interrupted in it
     */
    public static FileDiskRenewal open(Path folder, VolumeKeys keys, UUID cluster)
            throws FolderRefusedException {
        return open(folder, keys, cluster, () -> {});
    }

    /** Opens the folder, and calls {@code step} before each change, so that a test can stop there. */
    static FileDiskRenewal open(Path folder, VolumeKeys keys, UUID cluster, Runnable step)
            throws FolderRefusedException {
        Path absolute = folder.toAbsolutePath().normalize();
        FileDisk held = FileDisk.open(absolute);
        try {
            refuseUnfinished(absolute, cluster);
            return new FileDiskRenewal(absolute, held, keys, cluster, step);
        } catch (FolderRefusedException e) {
            closeAfter(held, e);
            throw e;
        }
    }

    /**
     * Refuses a folder in which a renewal for another cluster was interrupted. Some old files may have been
     * moved already, so that the volume would look empty or damaged.
     */
    private static void refuseUnfinished(Path folder, UUID cluster) throws FolderRefusedException {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                String name = String.valueOf(entry.getFileName());
                if (name.startsWith(NEXT) && (name.endsWith(WHOLE) || name.endsWith(MOVING))
                        && !name.startsWith(NEXT + cluster)) {
                    throw new FolderRefusedException("""
                            an earlier recovery of %s was interrupted: finish it first, by repeating it with \
                            the cluster id %s"""
                            .formatted(folder, name.substring(NEXT.length(), name.lastIndexOf('.'))));
                }
            }
        } catch (FolderRefusedException e) {
            throw e;
        } catch (IOException e) {
            throw new FolderRefusedException(folder + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static void closeAfter(FileDisk held, IOException reason) {
        try {
            held.close();
        } catch (IOException e) {
            reason.addSuppressed(e);
        }
    }

    /** Whether a renewal made the file or folder of this name. */
    static boolean isOwn(String name) {
        return name.startsWith(NEXT) || name.startsWith(BEFORE);
    }

    /** Whether the volume already belongs to the new cluster. */
    public boolean isDone() {
        return !isWritten() && cluster.equals(identity());
    }

    private @Nullable UUID identity() {
        try (Volume volume = Volume.open(disk, VolumeLimits.DEFAULT)) {
            Identity found = volume.identity();
            return found == null ? null : found.cluster();
        }
    }

    /** Whether the new volume is complete, and only {@link #finish} remains to be done. */
    public boolean isWritten() {
        return Files.exists(whole) || Files.exists(moving);
    }

    /**
     * The state that the old cluster left on this volume.
     *
     * @throws NotRecoverableException as of {@link LostCluster#ofVolume}
     */
    public LostCluster lostCluster(Damage damage) throws NotRecoverableException {
        return LostCluster.ofVolume(disk, damage);
    }

    /**
     * Writes the new volume beside the old one, after deleting the files of an earlier attempt.
     *
     * @throws NotRecoverableException as of {@link LostCluster#begin}
     */
    public void write(LostCluster lost, UUID member, String address, InitialContent content)
            throws IOException, NotRecoverableException {
        step.run();
        remove(next);
        try (FileDisk beside = FileDisk.open(next)) {
            lost.begin(EncryptedDisk.of(beside, keys), VolumeLimits.DEFAULT, cluster, member, address,
                    content);
        }
        step.run();
        Files.createFile(whole);
        sync(folder);
    }

    /** Replaces the old volume by the new one. */
    public void finish() throws IOException {
        if (Files.exists(whole)) {
            step.run();
            if (!Files.isDirectory(before)) {
                FileDiskRights.createFolder(before);
            }
            moveAll(folder, before);
            step.run();
            Files.move(whole, moving, StandardCopyOption.ATOMIC_MOVE);
            sync(folder);
        }
        if (Files.exists(next)) {
            moveAll(next, folder);
            step.run();
            remove(next);
        }
        sync(folder);
        step.run();
        Files.deleteIfExists(moving);
        sync(folder);
    }

    /** Moves all files, and makes their new names durable before the removal of the old ones. */
    private void moveAll(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            step.run();
            Files.move(file, to.resolve(String.valueOf(file.getFileName())),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        sync(to);
        sync(from);
    }

    private static List<Path> files(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                String name = String.valueOf(entry.getFileName());
                if (!name.startsWith(".") && !name.equals(FileDiskLock.NAME)
                        && Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
                    found.add(entry);
                }
            }
        }
        found.sort(null);
        return found;
    }

    private static void remove(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                Files.delete(entry);
            }
        }
        Files.delete(folder);
    }

    private static void sync(Path folder) throws IOException {
        try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
            names.force(true);
        } catch (IOException e) {
            throw FileDiskErrors.failed("sync", folder, e);
        }
    }

    @Override
    public void close() throws IOException {
        held.close();
    }
}
