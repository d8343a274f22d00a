package dev.synod.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/**
 * Lets only their owner read files with data of a cluster. Files have mode 0600, folders 0700, whatever the
 * umask is; file systems without such modes are left as they are.
 *
 * <p><b>The group gets no rights here.</b> Where Kubernetes gives a volume to a group (fsGroup), the kubelet
 * adds the group's rights when it mounts the volume, either each time or when the volume's own folder does
 * not have them. That folder is never changed here, so the kubelet does for a volume what it always did. A
 * member under another user id could not write to files of mode 0644 either, unless the kubelet had done so.
 */
public final class FileDiskRights {
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> FOLDER = PosixFilePermissions.fromString("rwx------");

    private FileDiskRights() {}

    /**
     * Opens a file. With {@link StandardOpenOption#CREATE} or {@link StandardOpenOption#CREATE_NEW} only the
     * owner may read it afterwards, also if it was there before.
     */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        Set<OpenOption> asked = Set.of(options);
        FileChannel channel = FileChannel.open(file, asked, attributes(file, FILE));
        if (asked.contains(StandardOpenOption.CREATE)) {
            restrict(file, FILE);
        }
        return channel;
    }

    /** Creates a folder that is its owner's alone; the one above it must exist. */
    public static void createFolder(Path folder) throws IOException {
        Files.createDirectory(folder, attributes(folder, FOLDER));
    }

    /** Creates a folder and all that is missing above it, as {@link #createFolder} does. */
    public static void createFolders(Path folder) throws IOException {
        Files.createDirectories(folder, attributes(folder, FOLDER));
    }

    /** Takes the rights of all others from a folder that exists. */
    public static void restrictFolder(Path folder) {
        restrict(folder, FOLDER);
    }

    private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> mode) {
        return hasModes(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(mode)}
                : new FileAttribute<?>[0];
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Takes the rights of all others from files and folders that an earlier release made. */
    static void restrict(List<Path> entries) {
        for (Path entry : entries) {
            String name = String.valueOf(entry.getFileName());
            if (VolumeFiles.isOwn(name)) {
                restrict(entry, FILE);
            } else if (FileDiskRenewal.isOwn(name)) {
                restrict(entry, Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) ? FOLDER : FILE);
            }
        }
    }

    private static void restrict(Path path, Set<PosixFilePermission> mode) {
        try {
            if (hasModes(path) && !Files.isSymbolicLink(path)
                    && !mode.containsAll(Files.getPosixFilePermissions(path))) {
                Files.setPosixFilePermissions(path, mode);
            }
        } catch (IOException e) {
            // Another user's file, or a file system that keeps no modes: a member that can use it goes on.
            return;
        }
    }
}
