package dev.synod.node.access;

import dev.synod.api.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a token from a file, without leading and trailing white space. */
public final class TokenFile {
    static final int BYTES_MAX = 16 << 10;

    private TokenFile() {}

    /**
     * The token; null if the file cannot be read, is empty or too long, or contains a text that no client can
     * send in a header.
     */
    public static byte @Nullable [] read(Path path) {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            String text = new String(TextFile.inUtf8(bytes), StandardCharsets.UTF_8).strip();
            boolean usable = !text.isEmpty() && bytes.length <= BYTES_MAX
                    && text.chars().allMatch(each -> each >= ' ' && each <= '~');
            return usable ? text.getBytes(StandardCharsets.UTF_8) : null;
        } catch (IOException e) {
            return null;
        }
    }
}
