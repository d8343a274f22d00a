package dev.synod.cli.volume;

import dev.synod.admin.backup.BackupFolder;
import dev.synod.admin.backup.BackupKeyOption;
import dev.synod.admin.backup.Encryption;
import dev.synod.admin.backup.PlainTextCheck;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.volume.Target;
import dev.synod.cli.command.Input;
import dev.synod.storage.KeyMissingException;
import dev.synod.storage.LostCluster;
import dev.synod.storage.NotRecoverableException;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Starts a new cluster from a backup. */
@Command(name = "restore",
        description = {"Start a new cluster from a backup.",
            "",
            """
                    Use this if no volume survived, or to return to an earlier state. The new volume \
                    contains the state in the backup, and belongs to the only voter of a cluster with a new \
                    id. Everything that was written after the backup is lost.""",
            "",
            """
                    An encrypted backup is read with the keys of --volume-key and --key. Only --volume-key \
                    encrypts the new volume.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the new volume was written",
            "64:--yes is missing: the plan was printed, and nothing was written",
            "65:the file is damaged, incomplete, no backup, or not encrypted although a key is set",
            "73:the new folder cannot be used",
            "78:the backup is encrypted, and its key is missing"},
        footer = {"", "Examples:",
            "  synodctl volume restore monday.backup --into /mnt/new-member --address db-0.db:7401 --yes",
            "  synodctl volume restore /backups --into /var/lib/synod --address db-0.db:7401 --yes",
            "  ssh store cat backup | synodctl volume restore - --into new --address db-0.db:7401 --yes"})
final class RestoreCommand implements Callable<Integer> {
    private static final byte[] UTF_16_MARK = {(byte) 0xFF, (byte) 0xFE};

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private Target target = new Target();

    @Mixin private BackupKeyOption key = new BackupKeyOption();

    @Mixin private PlainTextCheck plainText = new PlainTextCheck();

    // spotless:off
    @ArgGroup(multiplicity = "1")
    private Destination destination = new Destination();

    @Parameters(paramLabel = "FILE", description = """
            The file that synodctl backup wrote; - for standard input. For a folder that synodctl backup \
            --into wrote to, the newest backup is used; all backups in it must be of one cluster.""")
    private String file = "-";
    // spotless:on

    /** The location of the new volume. */
    private static final class Destination {
        // spotless:off
        @Option(names = "--into", paramLabel = "DIR", description = Target.INTO)
        private @Nullable Path into;

        @SuppressWarnings("UnusedVariable") // accepted only so that the error can say what to use instead
        @Option(names = "--in-place", hidden = true)
        private boolean inPlace;
        // spotless:on
    }

    @Override
    public Integer call() throws Exception {
        if (file.equals("-")) {
            return restore(System.in);
        }
        try (InputStream in = Files.newInputStream(backup(Path.of(file)))) {
            return restore(in);
        }
    }

    private int restore(InputStream backup) throws IOException, NotRecoverableException {
        PushbackInputStream in = new PushbackInputStream(backup, UTF_16_MARK.length);
        byte[] first = in.readNBytes(UTF_16_MARK.length);
        if (Arrays.equals(first, UTF_16_MARK)) {
            throw new CommandException(ExitStatus.DATA, """
                    %s is a backup that was converted to text, as PowerShell's > does, and cannot be \
                    restored; write backups with synodctl backup -f FILE"""
                    .formatted(Input.name(file)));
        }
        in.unread(first);
        return target.begin(read(in), destination.into);
    }

    private LostCluster read(InputStream stored) throws IOException, NotRecoverableException {
        VolumeKeys ofVolume = target.keys();
        try {
            VolumeKeys own = key.keys();
            InputStream plain = Encryption.decrypted(stored, own.alsoReading(ofVolume));
            LostCluster lost =
                    LostCluster.ofBackup(plainText.checked(plain, Input.name(file), own, ofVolume));
            if (Encryption.decrypts(plain) && !ofVolume.encrypt()) {
                Output.note(spec, """
                        warning: the backup is encrypted, but the new volume is not; to encrypt it, set \
                        --volume-key to a file that begins with a key""");
            }
            return lost;
        } catch (KeyMissingException e) {
            throw new CommandException(ExitStatus.CONFIGURATION, """
                    %s cannot be restored: %s; set --volume-key or --key to a file that contains this key"""
                    .formatted(Input.name(file), e.getMessage()), e);
        } catch (Encryption.DamagedSegmentException e) {
            throw new CommandException(ExitStatus.DATA,
                    "%s is incomplete or damaged; copy the backup again, or use another one"
                            .formatted(Input.name(file)),
                    e);
        }
    }

    private Path backup(Path asked) throws IOException {
        if (!Files.isDirectory(asked)) {
            return asked;
        }
        SortedMap<String, Path> newest = new BackupFolder(asked).newest();
        if (newest.isEmpty()) {
            throw new CommandException(ExitStatus.DATA,
                    "the folder %s contains no file with a name like %s; give the backup file itself"
                            .formatted(asked, BackupFolder.FORM));
        }
        if (newest.size() > 1) {
            throw new CommandException(ExitStatus.DATA, """
                    the folder %s contains backups of %s clusters; give the backup file itself. The newest \
                    backups are %s"""
                    .formatted(asked, newest.size(),
                            String.join(", ", newest.values().stream().map(Path::toString).toList())));
        }
        Path file = newest.values().iterator().next();
        Output.note(spec, "the newest backup in " + asked + " is " + file.getFileName());
        return file;
    }
}
