package dev.synod.admin.volume;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.node.core.KeyFile;
import dev.synod.storage.Disk;
import dev.synod.storage.EncryptedDisk;
import dev.synod.storage.FolderRefusedException;
import dev.synod.storage.KeyMissingException;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the key of an encrypted volume. */
public final class KeyOption {
    // spotless:off
    @Option(names = "--volume-key", paramLabel = "FILE",
            description = "File with the key of an encrypted volume; default $SYNOD_VOLUME_KEY.")
    private @Nullable Path file;
    // spotless:on

    /** The keys; none if neither the option nor the variable is set. */
    public VolumeKeys keys() {
        String named = System.getenv("SYNOD_VOLUME_KEY");
        Path used = file != null || named == null || named.isEmpty() ? file : Path.of(named);
        try {
            return used == null ? VolumeKeys.NONE : KeyFile.read(used);
        } catch (IOException e) {
            throw new CommandException(ExitStatus.CONFIGURATION,
                    "--volume-key cannot be used: " + e.getMessage(), e);
        }
    }

    /** The files of a volume, which may be encrypted. */
    public Disk decrypted(Disk disk) {
        try {
            return EncryptedDisk.of(disk, keys());
        } catch (FolderRefusedException e) {
            if (e.getCause() instanceof KeyMissingException) {
                throw new CommandException(ExitStatus.CONFIGURATION, String.valueOf(e.getMessage()), e);
            }
            throw new CommandException(ExitStatus.IO,
                    e.getMessage() + "; run synodctl as the owner of the files or as root", e);
        }
    }
}
