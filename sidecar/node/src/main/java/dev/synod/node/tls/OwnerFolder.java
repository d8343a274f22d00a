package dev.synod.node.tls;

import dev.synod.node.core.HostPort;
import dev.synod.storage.FileDiskRights;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The private folder in which the members of one user keep the secrets of their ports. Thread-safe.
 *
 * <p>A member locks its files for as long as it runs. So a client ignores the files of a member that was
 * killed, whose port may now belong to another user.
 */
public final class OwnerFolder {
    /** The folder of this user. It does not depend on variables, which differ between terminals. */
    static final OwnerFolder USUAL = new OwnerFolder(
            Stream.of("/tmp", System.getProperty("java.io.tmpdir", ""), System.getProperty("user.home", ""))
                    .map(parent -> Path.of(parent, ".synod-"
                            + System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9._-]", "_")))
                    .filter(Path::isAbsolute).distinct().toList());

    private static final Logger LOG = LoggerFactory.getLogger(OwnerFolder.class);

    private static final int BYTES_MAX = 256;

    /** The locked byte is behind the content, because a lock prevents reading on some systems. */
    private static final long LOCKED = BYTES_MAX;

    private static final String RULES = " rules";

    private final List<Path> candidates;

    /** The files of this process. It must not open them again: closing any channel would free the lock. */
    private final Map<Path, Locked> own = new HashMap<>();

    /**
     * The content of a file.
     *
     * @param secret opens one port of one process
     * @param hasRules whether that member has access rules
     */
    record Entry(String secret, boolean hasRules) {}

    private record Locked(Entry entry, FileChannel channel) {}

    /** @param candidates the first usable one is written, since another user can create a folder first */
    OwnerFolder(List<Path> candidates) {
        this.candidates = candidates;
    }

    /** Whether a member of this user listens at this address, and has access rules. */
    public static boolean hasRules(InetSocketAddress address) {
        return USUAL.find(address).stream().anyMatch(Entry::hasRules);
    }

    /** Whether this is a folder, and no link, that belongs to the user of this process. */
    public static boolean isOwn(Path folder) {
        try {
            if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
                return false;
            }
            // A user need not have a name, so the owner is compared with that of a new file.
            Path probe = Files.createTempFile(folder, ".owner", "");
            try {
                return Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS)
                        .equals(Files.getOwner(probe, LinkOption.NOFOLLOW_LINKS));
            } finally {
                Files.deleteIfExists(probe);
            }
        } catch (IOException e) {
            return false; // this user cannot write to it
        }
    }

    private static boolean isPrivate(Path folder) {
        try {
            var modes = Files.getFileAttributeView(folder, PosixFileAttributeView.class,
                    LinkOption.NOFOLLOW_LINKS);
            return (modes == null || PosixFilePermissions.fromString("rwx------")
                    .equals(modes.readAttributes().permissions())) && isOwn(folder);
        } catch (IOException e) {
            return false; // it does not exist
        }
    }

    private Path writable() throws IOException {
        for (Path folder : candidates) {
            try {
                FileDiskRights.createFolder(folder);
            } catch (IOException e) {
                LOG.debug("{} is not created: {}", folder, e.toString());
            }
            if (isPrivate(folder)) {
                return folder;
            }
        }
        throw new IOException(
                "none of %s can be used as a folder of this user with mode 0700".formatted(candidates));
    }

    private static String prefix(InetSocketAddress address) {
        return HostPort.text(address).replaceAll("[^0-9a-f.]", "_") + "-";
    }

    /** Writes and locks the file of a port, and deletes the files of members that have ended. */
    synchronized Path publish(InetSocketAddress address, Entry entry) throws IOException {
        Path folder = writable();
        var _ = running(folder, "[!.]*");
        String name = prefix(address) + UUID.randomUUID();
        Path hidden = folder.resolve("." + name); // others would delete a file that is not locked yet
        Path file = folder.resolve(name);
        FileChannel channel =
                FileDiskRights.open(hidden, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            var _ = channel.lock(LOCKED, 1, false);
            Channels.newOutputStream(channel).write(
                    (entry.secret() + (entry.hasRules() ? RULES : "")).getBytes(StandardCharsets.US_ASCII));
            Files.move(hidden, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            channel.close();
            Files.deleteIfExists(hidden);
            throw e;
        }
        own.put(file, new Locked(entry, channel));
        return file;
    }

    /** Deletes a file that {@link #publish} has returned. */
    synchronized void withdraw(Path file) {
        Locked locked = own.remove(file);
        try {
            if (locked != null) {
                locked.channel().close();
            }
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.debug("{} is left for the next member to delete: {}", file, e.toString());
        }
    }

    /** The entries of the running members at an address. Each network namespace can have one. */
    synchronized List<Entry> find(InetSocketAddress address) {
        List<Entry> found = new ArrayList<>();
        for (Path folder : candidates) {
            if (isPrivate(folder)) {
                found.addAll(running(folder, prefix(address) + "*"));
            }
        }
        return found;
    }

    private List<Entry> running(Path folder, String glob) {
        List<Entry> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, glob)) {
            for (Path file : files) {
                Locked locked = own.get(file);
                Entry entry = locked == null ? readOrDelete(file) : locked.entry();
                if (entry != null) {
                    found.add(entry);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("{} cannot be listed: {}", folder, e.toString());
        }
        return found;
    }

    /** Null if the member has ended. */
    private static @Nullable Entry readOrDelete(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            if (!isLocked(channel)) {
                Files.deleteIfExists(file);
                return null;
            }
            String text = new String(Channels.newInputStream(channel).readNBytes(BYTES_MAX),
                    StandardCharsets.US_ASCII);
            return new Entry(text.split(" ", -1)[0], text.endsWith(RULES));
        } catch (IOException e) {
            return null; // its member has just deleted it
        }
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock(LOCKED, 1, true) == null;
        } catch (OverlappingFileLockException e) {
            return true; // by a copy of this class in another class loader
        }
    }
}
