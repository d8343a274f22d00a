package dev.synod.node.core;

import dev.synod.api.TextFile;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/** Reads the file with the keys of a volume. */
public final class KeyFile {
    private static final int BYTES_MAX = 4 << 10;

    private KeyFile() {}

    /**
     * Reads a file as described by {@link VolumeKeys#parse}.
     *
     * @throws IOException if it cannot be read or contains anything but keys; the message says what to do
     */
    public static VolumeKeys read(Path file) throws IOException {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IOException("%s is not a file that this user may read".formatted(file));
        }
        if (Files.size(file) > BYTES_MAX) {
            throw new IOException("%s is larger than %s bytes; it must contain only keys"
                    .formatted(file, BYTES_MAX));
        }
        return VolumeKeys.parse(
                new String(TextFile.inUtf8(Files.readAllBytes(file)), StandardCharsets.ISO_8859_1),
                file.toString(), new SecureRandom()::nextBytes);
    }
}
