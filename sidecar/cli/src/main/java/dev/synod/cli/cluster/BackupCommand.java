package dev.synod.cli.cluster;

import dev.synod.admin.backup.BackupFolder;
import dev.synod.admin.backup.BackupKeyOption;
import dev.synod.admin.backup.Encryption;
import dev.synod.admin.backup.EncryptionOptions;
import dev.synod.admin.backup.IncomingBackup;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.port.AdminOptions;
import dev.synod.admin.port.AdminPort;
import dev.synod.storage.FileDiskRights;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Writes a backup of a cluster. */
@Command(name = "backup",
        description = {"Write a backup of the whole state to a file.",
            "",
            """
                    The backup contains the state at one revision, which a quorum confirmed. synodctl \
                    volume restore reads it. The file exists only once it is complete. What was written to \
                    standard output is complete only if the exit status is 0.""",
            "",
            """
                    The backup is encrypted with the key of --key, or else with the key of the volume, which \
                    is known in the pod of a member. It cannot be restored without that key.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the backup is complete, and its digest is correct",
            "65:the data arrived damaged",
            "69:the member does not answer, or has no quorum",
            "73:the file exists, or cannot be written",
            "74:standard output cannot be written; discard the partial output",
            "78:the volume of the member is encrypted, and no key was given"},
        footer = {"", "Examples:",
            "  synodctl backup -f monday.backup",
            "  synodctl backup --into /backups --keep 14",
            "  kubectl exec db-0 -c synod -- synodctl backup -f - > monday.backup"})
public final class BackupCommand implements Callable<Integer> {
    private static final int KEEP_MAX = 10_000;

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private AdminOptions options = new AdminOptions();

    @Mixin private BackupKeyOption key = new BackupKeyOption();

    @Mixin private EncryptionOptions encryption = new EncryptionOptions();

    @ArgGroup(multiplicity = "1") private Place place = new Place();

    // spotless:off
    @Option(names = "--keep", paramLabel = "N",
            description = """
                    With --into, delete the oldest backups of this cluster in the folder, so that N remain, \
                    including this one. By default all remain.""")
    private @Nullable Integer keep;
    // spotless:on

    /** The place for the backup. */
    private static final class Place {
        // spotless:off
        @Option(names = {"-f", "--file"}, paramLabel = "FILE",
                description = """
                        The file to write. It must not exist yet, but its folder must; - for standard \
                        output.""")
        private @Nullable Path file;

        @Option(names = "--into", paramLabel = "DIR",
                description = """
                        The folder to write to. The file is named after the time and the id of the cluster, \
                        such as 20261123T030000Z-7d4cbe29.backup.""")
        private @Nullable Path folder;
        // spotless:on
    }

    /** A backup with the keys that encrypt it. */
    private record Backup(IncomingBackup incoming, VolumeKeys keys) {
        void writeTo(OutputStream out) throws IOException {
            Encryption.write(incoming::writeTo, keys, out);
        }

        @Override
        public String toString() {
            return keys.encrypt() ? incoming + ", " + EncryptionOptions.describe(keys) : incoming.toString();
        }
    }

    @Override
    public Integer call() throws IOException {
        checkKeep();
        Path folder = place.folder;
        Path file = place.file == null || place.file.toString().equals("-") ? null : place.file;
        if (folder != null) {
            refuseFolder(folder, folder.toAbsolutePath());
        } else if (file != null) {
            refuseExisting(file);
            refuseFolder(file, file.toAbsolutePath().getParent());
        }
        VolumeKeys own = key.keys();
        try (AdminPort port = options.open()) {
            IncomingBackup incoming = new IncomingBackup(port.backup());
            Backup backup = new Backup(incoming, encryption.keysFor(incoming, own));
            if (folder != null) {
                writeInto(backup, new BackupFolder(folder));
            } else if (file != null) {
                write(backup, file);
            } else {
                backup.writeTo(Output.bytes(spec.commandLine()));
                Output.note(spec, "standard output: " + backup);
            }
        }
        return ExitStatus.OK.status();
    }

    private void writeInto(Backup backup, BackupFolder backups) throws IOException {
        Path target = backups.file(Instant.now(), backup.incoming().cluster());
        write(backup, target);
        if (keep != null) {
            backups.prune(target, keep).forEach(old -> Output.line(spec, old + ": deleted"));
        }
    }

    private void checkKeep() {
        if (keep == null) {
            return;
        }
        if (place.folder == null) {
            throw new CommandException(ExitStatus.USAGE,
                    "--keep needs --into: only backups that synodctl has named are deleted");
        }
        if (keep < 1 || keep > KEEP_MAX) {
            throw new CommandException(ExitStatus.USAGE,
                    "--keep is %s; allowed: 1 to %s".formatted(keep, KEEP_MAX));
        }
    }

    private static void refuseExisting(Path file) {
        if (Files.exists(file)) {
            throw new CommandException(ExitStatus.CANNOT_CREATE,
                    file + " already exists, and backups are not overwritten; choose another file");
        }
    }

    private static void refuseFolder(Path asked, @Nullable Path folder) {
        if (folder == null || !Files.isDirectory(folder)) {
            throw new CommandException(ExitStatus.CANNOT_CREATE,
                    "%s cannot be written: %s is not a folder; create it, or choose another one"
                            .formatted(asked, folder));
        }
        if (!Files.isWritable(folder)) {
            throw new CommandException(ExitStatus.CANNOT_CREATE, asked
                    + " cannot be written: this user has no write permission for " + folder);
        }
    }

    /**
     * Writes a temporary file and renames it once it is durable. The temporary file also excludes other
     * writers.
     */
    private void write(Backup backup, Path target) throws IOException {
        Path writing = target.resolveSibling(target.getFileName() + BackupFolder.WRITING);
        try (FileChannel channel = FileDiskRights.open(writing,
                StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            try {
                backup.writeTo(Channels.newOutputStream(channel));
                channel.force(true);
                refuseExisting(target); // again: another program may have created it meanwhile
                Files.move(writing, target, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException | RuntimeException e) {
                Files.deleteIfExists(writing);
                throw e;
            }
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(ExitStatus.CANNOT_CREATE, """
                    %s exists: another synodctl is writing it, or was killed; wait for it or delete the \
                    file, then run the command again"""
                    .formatted(writing));
        } catch (IOException e) {
            throw new CommandException(ExitStatus.CANNOT_CREATE, """
                    %s cannot be written: %s; free some space, for example by deleting old backups, or \
                    choose another folder"""
                    .formatted(target, e.getMessage()));
        }
        Path folder = target.toAbsolutePath().getParent();
        if (folder != null) {
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
        Output.line(spec, target + ": " + backup + ", " + Files.size(target) + " bytes");
    }
}
