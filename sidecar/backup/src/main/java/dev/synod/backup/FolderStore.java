package dev.synod.backup;

import dev.synod.cli.backup.BackupFolder;
import dev.synod.storage.FileDiskRights;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A folder, such as a mounted claim. */
final class FolderStore implements Store {
    private final Path root;

    FolderStore(Path root) {
        this.root = root.toAbsolutePath();
    }

    @Override
    public List<String> list(String folder) throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException(root + " is not a folder");
        }
        if (Files.notExists(root.resolve(folder))) {
            // synodctl backup --into writes here. The folder must not look as if it had no backups.
            try (Stream<Path> files = Files.list(root)) {
                return files.map(file -> root.relativize(file).toString())
                        .filter(name -> name.endsWith(".backup")).sorted().toList();
            }
        }
        try (Stream<Path> files = Files.walk(root.resolve(folder))) {
            return files.filter(file -> !Files.isDirectory(file))
                    .map(file -> root.relativize(file).toString()).toList();
        } catch (UncheckedIOException e) {
            throw new IOException(root + " cannot be listed: " + e.getCause(), e);
        }
    }

    @Override
    public void write(String name, Content content) throws IOException {
        Path writing = root.resolve(name + BackupFolder.WRITING);
        Path parent = Objects.requireNonNull(writing.getParent());
        FileDiskRights.createFolders(parent);
        try (FileChannel channel =
                FileDiskRights.open(writing, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            content.writeTo(Channels.newOutputStream(channel));
            channel.force(true);
            Files.move(writing, root.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(writing);
        }
        for (Path folder = parent; folder != null && folder.startsWith(root); folder = folder.getParent()) {
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    @Override
    public InputStream read(String name) throws IOException {
        return Files.newInputStream(root.resolve(name));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
