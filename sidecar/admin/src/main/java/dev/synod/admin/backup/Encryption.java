package dev.synod.admin.backup;

import dev.synod.storage.KeyMissingException;
import dev.synod.storage.VolumeKeys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts a backup as a stream: each mebibyte becomes a segment in the form of {@link VolumeKeys#encrypted},
 * which is authenticated. The seal at the end of the backup reveals segments that are missing or out of
 * order. Without a key, the bytes stay as they are.
 */
public final class Encryption {
    /** The bytes of a backup in one segment. */
    public static final int SEGMENT_BYTES = 1 << 20;
    /** The magic word, the id of the key, the salt, and the tag. */
    private static final int OVERHEAD_BYTES = 8 + 8 + 32 + 16;
    private static final byte[] MAGIC = "SYNODKEY".getBytes(StandardCharsets.US_ASCII);

    private Encryption() {}

    /** The bytes of a backup. */
    public interface Content {
        /** Writes them, and leaves {@code out} open. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** A segment of an encrypted backup was changed or cut off. */
    public static final class DamagedSegmentException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedSegmentException(@Nullable IOException cause) {
            super("it is damaged", cause);
        }
    }

    /** Writes the content, encrypted with the first of the keys, and leaves {@code out} open. */
    public static void write(Content plain, VolumeKeys keys, OutputStream out) throws IOException {
        Encrypting segments = new Encrypting(out, keys);
        plain.writeTo(segments);
        segments.endSegment();
    }

    /** Whether a stream that {@link #decrypted} has returned reads an encrypted backup. */
    public static boolean decrypts(InputStream backup) {
        return backup instanceof Decrypting;
    }

    /**
     * Reads a backup that may be encrypted. The caller closes {@code stored}. A read can throw a
     * {@link KeyMissingException} or a {@link DamagedSegmentException}.
     */
    public static InputStream decrypted(InputStream stored, VolumeKeys keys) throws IOException {
        PushbackInputStream in = new PushbackInputStream(stored, MAGIC.length);
        byte[] start = in.readNBytes(MAGIC.length);
        in.unread(start);
        return Arrays.equals(start, MAGIC) ? new Decrypting(in, keys) : in;
    }

    private static final class Encrypting extends OutputStream {
        private final OutputStream out;
        private final VolumeKeys keys;
        private final ByteArrayOutputStream segment = new ByteArrayOutputStream();

        Encrypting(OutputStream out, VolumeKeys keys) {
            this.out = out;
            this.keys = keys;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            int done = 0;
            while (done < count) {
                if (segment.size() == SEGMENT_BYTES) {
                    endSegment();
                }
                int taken = Math.min(count - done, SEGMENT_BYTES - segment.size());
                segment.write(bytes, from + done, taken);
                done += taken;
            }
        }

        void endSegment() throws IOException {
            out.write(keys.encrypted(segment.toByteArray()));
            segment.reset();
        }
    }

    private static final class Decrypting extends InputStream {
        private final InputStream in;
        private final VolumeKeys keys;
        private ByteArrayInputStream segment = new ByteArrayInputStream(new byte[0]);

        Decrypting(InputStream in, VolumeKeys keys) {
            this.in = in;
            this.keys = keys;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] into, int from, int count) throws IOException {
            return count == 0 ? 0 : current().read(into, from, count);
        }

        /** It is empty only at the end. */
        private InputStream current() throws IOException {
            if (segment.available() == 0) {
                byte[] stored = in.readNBytes(SEGMENT_BYTES + OVERHEAD_BYTES);
                byte[] plain = open(stored);
                if (stored.length > 0 && plain.length == stored.length) {
                    throw new DamagedSegmentException(null); // this segment is not encrypted
                }
                segment = new ByteArrayInputStream(plain);
            }
            return segment;
        }

        private byte[] open(byte[] stored) throws IOException {
            try {
                return keys.decrypted(stored);
            } catch (KeyMissingException e) {
                throw e;
            } catch (IOException e) {
                throw new DamagedSegmentException(e);
            }
        }
    }
}
