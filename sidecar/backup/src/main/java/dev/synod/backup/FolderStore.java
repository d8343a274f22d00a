package dev.synod.backup;

import dev.synod.admin.backup.BackupFolder;
import dev.synod.storage.FileDiskRights;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.FileVisitor;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** A folder, such as a mounted claim. */
final class FolderStore implements Store {
    private final Path root;

    FolderStore(Path root) {
        this.root = root.toAbsolutePath();
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return search(root.resolve(folder), name -> true, Integer.MAX_VALUE);
    }

    @Override
    public Optional<String> find(Predicate<String> wanted) throws IOException {
        return search(root, wanted, 1).stream().findFirst();
    }

    /** Follows links. A link without a target counts as a file, because its disk may not be mounted. */
    private List<String> search(Path start, Predicate<String> wanted, int namesMax) throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException(root + " is not a folder");
        }
        List<String> names = new ArrayList<>();
        FileVisitor<Path> visitor = new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String name = root.relativize(file).toString();
                if (wanted.test(name)) {
                    names.add(name);
                }
                return names.size() < namesMax ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                // A new file system has lost+found, which only root may read.
                if (e instanceof NoSuchFileException || file.endsWith("lost+found")) {
                    return FileVisitResult.CONTINUE;
                }
                throw new IOException(root + " cannot be listed: " + e, e);
            }
        };
        Files.walkFileTree(start, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, visitor);
        return names;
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
