package dev.synod.admin.backup;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.volume.KeyOption;
import dev.synod.storage.VolumeKeys;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that choose the key of a new backup, so that the data of an encrypted volume stays secret. */
public final class EncryptionOptions {
    @Mixin private KeyOption volume = new KeyOption();

    // spotless:off
    @Option(names = "--plain-text",
            description = "Do not encrypt this backup, even if the volume of the member is encrypted.")
    private boolean plainText;
    // spotless:on

    /**
     * Returns the keys that encrypt a backup; none if it stays plain text.
     *
     * @param own the keys of {@link BackupKeyOption}
     * @throws CommandException if the volume of the member is encrypted, and there is no key
     */
    public VolumeKeys keysFor(IncomingBackup backup, VolumeKeys own) {
        if (plainText) {
            if (!own.equals(VolumeKeys.NONE)) {
                throw new CommandException(ExitStatus.USAGE,
                        "--plain-text and --key cannot be used together; remove one of them");
            }
            return VolumeKeys.NONE;
        }
        if (own.encrypt()) {
            return own;
        }
        VolumeKeys keys = volume.keys();
        if (keys.encrypt() || backup.volumeKeyId().isEmpty()) {
            return keys;
        }
        // If the file begins with "none", the member encrypts until it has restarted.
        VolumeKeys ofMember = keys.only(backup.volumeKeyId());
        if (!ofMember.encrypt()) {
            throw new CommandException(ExitStatus.CONFIGURATION, """
                    the volume of the member is encrypted with the key %s, so its backup needs a key too: \
                    set --volume-key or --key to a file with a key, or ask for an unencrypted backup with \
                    --plain-text""".formatted(backup.volumeKeyId()));
        }
        return ofMember;
    }

    /** Describes in a message how these keys protect a backup. */
    public static String describe(VolumeKeys keys) {
        return keys.encrypt() ? "encrypted with the key " + keys.currentId() : "not encrypted";
    }
}
