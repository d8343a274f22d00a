package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.api.TextFile;
import dev.synod.node.tls.OwnerFolder;
import dev.synod.storage.FileDiskRights;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data of a local cluster: its members, whether it was created, and the volumes and logs of the members.
 * Only one {@code synodctl} can use a folder at a time.
 */
public final class StateFolder implements AutoCloseable {
    private static final String LATCH = "initialised";
    private static final String PLAN = "cluster";

    private final Path folder;
    private volatile boolean kept;
    private final FileChannel lockFile;

    private StateFolder(Path folder, boolean kept, FileChannel lockFile) {
        this.folder = folder;
        this.kept = kept;
        this.lockFile = lockFile;
    }

    /** A folder that is deleted with the cluster. */
    public static StateFolder temporary() throws IOException {
        Path folder = Files.createTempDirectory("synod-dev-");
        return new StateFolder(folder, false, locked(folder));
    }

    /** A folder that is kept. It is created if it does not exist. */
    static StateFolder kept(Path folder) throws IOException {
        FileDiskRights.createFolders(folder);
        try (Stream<Path> entries = Files.list(folder)) {
            List<String> names = entries.map(entry -> String.valueOf(entry.getFileName()))
                    .filter(name -> !name.startsWith(".")).toList();
            if (!names.isEmpty() && !names.contains(PLAN) && !names.contains("lock")) {
                throw new CommandException(ExitStatus.CANNOT_CREATE, """
                        %s contains other files (%s%s): use an empty folder, or one that synodctl dev \
                        created"""
                        .formatted(folder, names.getFirst(), names.size() > 1 ? ", ..." : ""));
            }
        }
        return new StateFolder(folder, true, locked(folder));
    }

    private static FileChannel locked(Path folder) throws IOException {
        FileChannel channel = FileDiskRights.open(folder.resolve("lock"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null; // this process already has the lock
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
        if (lock == null) {
            throw new CommandException(ExitStatus.CANNOT_CREATE,
                    folder + " is in use by another synodctl dev: stop it, or use another folder");
        }
        return channel;
    }

    /**
     * Takes away the rights of other users, who could otherwise replace the rules and the tokens.
     *
     * @throws CommandException if the folder, or the folder of the rules, belongs to another user
     */
    void makePrivate() throws IOException {
        for (Path each : List.of(folder, access())) {
            if (!Files.exists(each)) {
                continue;
            }
            if (!OwnerFolder.isOwn(each.toRealPath())) {
                throw new CommandException(ExitStatus.CANNOT_CREATE, """
                        %s belongs to another user, who could replace the access rules: use a folder of your \
                        own, or one that does not exist yet""".formatted(each));
            }
            FileDiskRights.restrictFolder(each.toRealPath());
        }
    }

    /** The path of the folder. */
    public Path path() {
        return folder;
    }

    /** Keeps a temporary folder, so that the user can find the cause of a failure. */
    void keep() {
        kept = true;
    }

    boolean isKept() {
        return kept;
    }

    Path volume(MemberPlan member) {
        return folder.resolve(member.name());
    }

    Path log(String name) {
        return folder.resolve(name + ".log");
    }

    /** The folder with the access rules and the tokens of clients. */
    Path access() {
        return folder.resolve("access");
    }

    /** The members of the cluster; null if the folder contains no cluster. */
    @Nullable
    Plan plan() throws IOException {
        Path file = folder.resolve(PLAN);
        return Files.exists(file) ? Plan.read(file) : null;
    }

    void store(Plan plan) throws IOException {
        plan.write(folder.resolve(PLAN));
    }

    /**
     * Whether the cluster was created. After that, an empty volume is never formatted for an initial voter
     * again.
     */
    boolean isInitialised(UUID cluster) throws IOException {
        Path latch = folder.resolve(LATCH);
        if (!Files.exists(latch)) {
            return false;
        }
        String text = TextFile.read(latch).strip();
        if (!text.equals(cluster.toString())) {
            throw new CommandException(ExitStatus.DATA, """
                    %s says that cluster %s was created here, but the file cluster is of cluster %s: the \
                    files of two clusters are mixed; use another folder"""
                    .formatted(latch, text, cluster));
        }
        return true;
    }

    /** Records durably that the cluster is created. */
    void initialise(UUID cluster) throws IOException {
        DurableFile.write(folder.resolve(LATCH), cluster + "\n");
    }

    Path latch() {
        return folder.resolve(LATCH);
    }

    /** Releases the folder, and deletes it unless it is kept. */
    @Override
    public void close() throws IOException {
        lockFile.close();
        if (!kept && Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
