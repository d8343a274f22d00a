package dev.synod.backup;

import dev.synod.admin.backup.PlainTextCheck;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.volume.Target;
import dev.synod.bytes.Bytes;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Seal;
import dev.synod.state.InitialState;
import dev.synod.state.StateMachine;
import dev.synod.state.StateSnapshot;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.BackupFile;
import dev.synod.storage.FileDiskRights;
import dev.synod.storage.KeyMissingException;
import dev.synod.storage.LostCluster;
import dev.synod.storage.NotRecoverableException;
import dev.synod.storage.VolumeKeys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the volume of a new cluster's only voter. */
@Command(name = "restore", description = """
        Start a new cluster from a backup in the store, as synodctl volume restore does from a file. With \
        the same --cluster-id, it can be repeated. It never overwrites a volume.""")
final class RestoreCommand implements Callable<Result> {
    private static final String LATEST = "Latest";

    @Mixin private StoreOptions store = new StoreOptions();

    @Mixin private Target target = new Target();

    @Mixin private PlainTextCheck plainText = new PlainTextCheck();

    // spotless:off
    @Parameters(paramLabel = "Latest|BACKUP", description = "The newest backup, or one that list prints.")
    private String backup = LATEST;

    @Option(names = "--into", paramLabel = "DIR", required = true,
            description = "The folder for the new volume.")
    private Path into = Path.of("");

    @Option(names = "--or-empty",
            description = "With Latest, start an empty cluster if the store certainly has no backup.")
    private boolean orEmpty;
    // spotless:on

    @Override
    public Result call() throws IOException, NotRecoverableException {
        if (target.isWritten(into)) {
            return ofEarlierAttempt();
        }
        target.runsUnattended();
        try (Backups backups = store.open()) {
            if (!backup.equals(LATEST)) {
                return restore(backups, backup, "");
            }
            List<String> names = backups.names();
            if (!names.isEmpty()) {
                Optional<String> conflict = backups.conflict();
                if (conflict.isPresent()) {
                    throw new CommandException(ExitStatus.DATA, conflict.get());
                }
                return restore(backups, names.getLast(),
                        names.size() == 1 ? "" : "; the backup before it is " + names.get(names.size() - 2));
            }
            if (!orEmpty) {
                throw new CommandException(ExitStatus.NO,
                        "there is no backup in %s; check the store and its prefix".formatted(backups));
            }
            target.begin(LostCluster.ofBackup(emptyBackup(InitialState.FROM_ONE)), into);
            return startsEmpty("there is no backup in " + backups + ", so");
        }
    }

    private Result ofEarlierAttempt() {
        if (mark().filter(Files::exists).isPresent()) {
            return new Result("an earlier attempt has restored a backup", true);
        }
        if (!orEmpty) {
            throw new CommandException(ExitStatus.DATA, """
                    an earlier attempt wrote the volume, but did not record that it has the data of a \
                    backup. Delete the volume, or on Kubernetes its claim, and restore again""");
        }
        // In doubt, the cluster is empty, so that its backups cannot hide earlier ones.
        return startsEmpty("an earlier attempt has recorded no backup, so it is assumed that");
    }

    /**
     * Tells a repeated attempt that the volume has the data of a backup. It is created after the volume, so
     * it is never wrong. It is a hidden folder, because members of all releases ignore those.
     */
    private Optional<Path> mark() {
        return target.repeatableId().map(id -> into.resolve(".restored-" + id));
    }

    private static Result startsEmpty(String reason) {
        return new Result(reason + " the cluster starts empty", false);
    }

    /** An older backup is only mentioned, because it lacks writes, and a person must accept that. */
    private Result restore(Backups backups, String name, String alternative) {
        try {
            VolumeKeys ofVolume = target.keys();
            backups.with(backups.keys().alsoReading(ofVolume)).read(name, in -> target.begin(
                    LostCluster.ofBackup(plainText.checked(in, name, backups.keys(), ofVolume)), into));
            Optional<Path> mark = mark();
            if (mark.isPresent()) {
                FileDiskRights.createFolders(mark.get());
                try (FileChannel folder = FileChannel.open(into)) {
                    folder.force(true);
                }
            }
            return new Result("restored " + name, true);
        } catch (KeyMissingException e) {
            throw new CommandException(ExitStatus.IO, """
                    %s cannot be restored: %s. It can be a key of the backups or of the volumes of the \
                    earlier cluster: add it to the Secret in encryptionKeySecret, or to the file of --key%s"""
                    .formatted(name, e.getMessage(), alternative), e);
        } catch (IOException | NotRecoverableException e) {
            throw new CommandException(e instanceof IOException ? ExitStatus.IO : ExitStatus.DATA,
                    "%s cannot be restored: %s%s".formatted(name, Main.failure(e).message(), alternative), e);
        }
    }

    /**
     * An empty cluster also gets its volume from here. So the operator never has to decide whether an empty
     * volume means that there was no backup.
     */
    static InputStream emptyBackup(InitialState initial) throws IOException {
        UUID cluster = UUID.randomUUID();
        StateSnapshot state = initial.snapshot(new StateMachine(cluster, StoreRegistry.ALL));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupFile file = new BackupFile(out);
        Bytes header =
                BackupFile.header(cluster, state.index(), state.lengthBytes(), Configuration.NONE, Seal.NONE);
        file.write(header.array(), 0, header.length());
        for (Bytes chunk : state.chunks()) {
            file.write(chunk.array(), 0, chunk.length());
        }
        file.seal();
        return new ByteArrayInputStream(out.toByteArray());
    }
}
