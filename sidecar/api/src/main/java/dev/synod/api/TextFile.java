package dev.synod.api;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads every text that people save for Synod: manifests, settings, tokens and certificates. It takes UTF-8,
 * and UTF-16 as PowerShell's {@code >} writes it, each with or without a byte-order mark. Other encodings
 * cannot be distinguished, so they are refused with the line and the remedy. Thread-safe.
 */
public final class TextFile {
    /** The longest text, in bytes: 32 MiB. */
    public static final int BYTES_MAX = 32 << 20;

    private static final byte[] UTF_8_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};
    private static final byte[] UTF_16BE_MARK = {(byte) 0xFE, (byte) 0xFF};
    private static final byte[] UTF_16LE_MARK = {(byte) 0xFF, (byte) 0xFE};

    private TextFile() {}

    /** The file is not a text in an encoding that Synod reads; the message says what to do. */
    public static final class NotTextException extends IOException {
        private static final long serialVersionUID = 1;

        NotTextException(String message) {
            super(message);
        }
    }

    /**
     * The whole text of a file.
     *
     * @throws NotTextException if it has another encoding, or it is longer than {@link #BYTES_MAX}
     * @throws IOException when the file cannot be read
     */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(file.toString(), in);
        }
    }

    /**
     * The whole text of a stream.
     *
     * @param name the name of the stream in messages
     * @throws NotTextException if it has another encoding, or it is longer than {@link #BYTES_MAX}
     * @throws IOException when the stream cannot be read
     */
    public static String read(String name, InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new NotTextException(
                    "%s is longer than %s MiB; name a text file".formatted(name, BYTES_MAX >> 20));
        }
        return decoded(name, bytes);
    }

    /**
     * The same text in UTF-8 without a mark, for libraries that read bytes. Bytes that are not recognized as
     * another form of text, such as binary certificates, are returned unchanged.
     */
    public static byte[] inUtf8(byte[] bytes) {
        Form form = Form.of(bytes);
        return form.charset() == StandardCharsets.UTF_8 && form.markBytes() == 0
                ? bytes
                : new String(bytes, form.markBytes(), bytes.length - form.markBytes(), form.charset())
                        .getBytes(StandardCharsets.UTF_8);
    }

    private static String decoded(String name, byte[] bytes) throws NotTextException {
        Form form = Form.of(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes, form.markBytes(), bytes.length - form.markBytes());
        CharBuffer out = CharBuffer.allocate(in.remaining() + 1);
        CoderResult result = form.charset().newDecoder().decode(in, out, true);
        String text = out.flip().toString();
        if (result.isError()) {
            long line = text.chars().filter(each -> each == '\n').count() + 1;
            throw new NotTextException("""
                    %s:%s: this is not %s text; save the file as UTF-8, or convert it, for example with \
                    iconv -f WINDOWS-1252 -t UTF-8"""
                    .formatted(name, line, form.charset()));
        }
        return text.replace("\n\uFEFF", "\n"); // files that were joined by cat keep a mark each
    }

    /** How a text is encoded, and the length of the mark that says so. */
    private record Form(Charset charset, int markBytes) {
        static Form of(byte[] bytes) {
            if (startsWith(bytes, UTF_8_MARK)) {
                return new Form(StandardCharsets.UTF_8, UTF_8_MARK.length);
            }
            if (startsWith(bytes, UTF_16BE_MARK)) {
                return new Form(StandardCharsets.UTF_16BE, UTF_16BE_MARK.length);
            }
            if (startsWith(bytes, UTF_16LE_MARK)) {
                return new Form(StandardCharsets.UTF_16LE, UTF_16LE_MARK.length);
            }
            // These texts begin with an ASCII character, of which UTF-16 makes one zero and one other byte.
            if (bytes.length >= 2 && bytes.length % 2 == 0 && (bytes[0] == 0) != (bytes[1] == 0)) {
                return new Form(bytes[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE, 0);
            }
            return new Form(StandardCharsets.UTF_8, 0);
        }

        private static boolean startsWith(byte[] bytes, byte[] mark) {
            for (int i = 0; i < mark.length; i++) {
                if (i >= bytes.length || bytes[i] != mark[i]) {
                    return false;
                }
            }
            return true;
        }
    }
}
