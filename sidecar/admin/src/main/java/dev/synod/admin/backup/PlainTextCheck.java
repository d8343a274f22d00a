package dev.synod.admin.backup;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.storage.VolumeKeys;
import java.io.InputStream;
import picocli.CommandLine.Option;

/**
 * Refuses an unencrypted backup where new backups would be encrypted. Only the key proves that a backup is
 * one's own, so anybody who can write to the store could otherwise choose the data of a restored cluster.
 */
public final class PlainTextCheck {
    // spotless:off
    @Option(names = "--allow-plain-text",
            description = "Accept an unencrypted backup although a key is set.")
    private boolean allowed;
    // spotless:on

    /**
     * Returns the backup if it may be used.
     *
     * @param backup a stream from {@link Encryption#decrypted}
     * @param name the backup in messages
     * @param own the keys of {@link BackupKeyOption}
     * @throws CommandException if the backup is not encrypted, and one of the files begins with a key
     */
    public InputStream checked(InputStream backup, String name, VolumeKeys own, VolumeKeys ofVolume) {
        if (!allowed && !Encryption.decrypts(backup) && (own.encrypt() || ofVolume.encrypt())) {
            throw new CommandException(ExitStatus.DATA, """
                    %s is not encrypted although a key is set, so somebody without the key may have written \
                    it. If you trust it, for example because it is older than the encryption of backups, add \
                    --allow-plain-text, or set spec.bootstrap.restore.allowPlainText of the cluster to true"""
                    .formatted(name));
        }
        return backup;
    }
}
