package dev.synod.admin.backup;

import dev.synod.node.core.KeyFile;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for keys that belong to backups alone. */
public final class BackupKeyOption {
    // spotless:off
    @Option(names = "--key", paramLabel = "FILE",
            description = """
                    File with the keys of backups. The first one encrypts a new backup, in place of the key \
                    of the volume.""")
    private @Nullable Path file;
    // spotless:on

    /** The keys; none without the option. */
    public VolumeKeys keys() throws IOException {
        return file == null ? VolumeKeys.NONE : KeyFile.read(file);
    }
}
