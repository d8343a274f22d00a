package dev.synod.storage;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A file whose content is encrypted with ChaCha20. It begins with a page that names the key and contains a
 * random salt; both determine the key of this file. The content follows at the same positions as without
 * encryption, and has the same length. All numbers are little-endian:
 *
 * <pre>
 * offset bytes
 *      0     8  "SYNODENC"
 *      8     4  version: 1
 *     12     8  id of the key
 *     20    32  salt
 *     52     4  CRC-32C of all before
 *     56        zeros up to 4096
 * </pre>
 *
 * <p>ChaCha20 is secure only if no position of a file gets different contents one after the other. That is
 * true for segments of the log and for snapshots: after a crash, they continue in a new file, or the same
 * bytes are written again. The identity and the promise file are overwritten, and contain no data of
 * applications, so they are not encrypted.
 *
 * <p>Spare files for the log consist of zeros, which are stored as they are. So aligned groups of eight bytes
 * that are zero on the disk are zero in the content. In encrypted content, this happens once in 2^64 times.
 * The checksums of the log and the digests of snapshots detect it, as they do all other damage.
 */
final class EncryptedFile implements DiskFile {
    static final int HEADER_BYTES = 4 << 10;
    static final int SALT_BYTES = 32;

    private static final long MAGIC = 0x434E_4544_4F4E_5953L; // "SYNODENC"
    private static final int VERSION = 1;
    private static final int SALT_AT = 20;
    private static final int CHECKSUM_AT = 52;
    private static final int FIELDS_BYTES = 56;

    private static final int BLOCK_BYTES = 64;
    private static final int GROUP_BYTES = Long.BYTES;
    private static final int PIECE_BYTES = 64 << 10;
    private static final byte[] NONCE = new byte[12]; // every file has a key of its own

    private final DiskFile file;
    private final SecretKeySpec key;
    private final Cipher cipher;
    /**
     * The first page, which is written before the first content. That is also necessary for an existing file:
     * after a failed sync, this page may be only in the page cache.
     */
    private final byte[] firstPage;
    private boolean firstPageWritten;
    private byte[] buffer = new byte[GROUP_BYTES];

    private EncryptedFile(DiskFile file, SecretKeySpec key, byte[] firstPage) {
        this.file = file;
        this.key = key;
        this.firstPage = firstPage;
        try {
            this.cipher = Cipher.getInstance("ChaCha20");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform since 11 has ChaCha20", e);
        }
    }

    /** A new file, which is encrypted if there are keys and its name is that of one with content. */
    static DiskFile created(DiskFile file, String name, VolumeKeys keys) {
        if (!keys.encrypt() || !VolumeFiles.isContent(name)) {
            return file;
        }
        byte[] salt = keys.salt(SALT_BYTES);
        return new EncryptedFile(file, keys.ofFile(keys.current(), salt), firstPage(keys, salt));
    }

    /** The first page of a file that is encrypted with the current key. */
    static byte[] firstPage(VolumeKeys keys, byte[] salt) {
        ByteWriter out = new ByteWriter(HEADER_BYTES);
        out.writeLong(MAGIC);
        out.writeInt(VERSION);
        out.writeLong(keys.current());
        for (byte each : salt) {
            out.writeByte(each);
        }
        out.writeInt(checksum(out.array()));
        return Arrays.copyOf(out.array(), HEADER_BYTES);
    }

    /** An existing file, encrypted or not. */
    static DiskFile opened(DiskFile file, String name, VolumeKeys keys) throws IOException {
        if (!VolumeFiles.isContent(name)) {
            return file;
        }
        byte[] fields = new byte[FIELDS_BYTES];
        int count = file.read(0, fields, 0, FIELDS_BYTES);
        ByteReader in = new ByteReader(fields);
        if (count < FIELDS_BYTES || in.readLong() != MAGIC) {
            if (keys.encrypt() && name.equals(Staging.PART)) {
                // Its first page may not have been written before a crash, and more content would follow.
                throw new IOException("it is not encrypted, and must be received again");
            }
            return file;
        }
        int version = in.readInt();
        long id = in.readLong();
        if (new ByteReader(fields, CHECKSUM_AT, FIELDS_BYTES).readInt() != checksum(fields)) {
            throw new IOException("the page with its encryption is damaged");
        }
        if (version != VERSION) {
            throw new IOException("its encryption has version %s, this program knows %s"
                    .formatted(version, VERSION));
        }
        if (!keys.contain(id)) {
            if (Spares.isSpare(name)) {
                return file; // contains only zeros, and is deleted before the volume is used
            }
            throw new KeyMissingException("%s is encrypted with the key %s, and the given keys are %s"
                    .formatted(name, Long.toHexString(id), keys));
        }
        byte[] salt = Arrays.copyOfRange(fields, SALT_AT, SALT_AT + SALT_BYTES);
        return new EncryptedFile(file, keys.ofFile(id, salt), Arrays.copyOf(fields, HEADER_BYTES));
    }

    /** Whether a file has the encryption that a new one would get. */
    static boolean isCurrent(DiskFile file, VolumeKeys keys) throws IOException {
        byte[] fields = new byte[FIELDS_BYTES];
        int count = file.read(0, fields, 0, FIELDS_BYTES);
        ByteReader in = new ByteReader(fields);
        boolean encrypted = count == FIELDS_BYTES && in.readLong() == MAGIC;
        in.readInt();
        return encrypted ? keys.encrypt() && in.readLong() == keys.current() : !keys.encrypt();
    }

    private static int checksum(byte[] fields) {
        CRC32C crc = new CRC32C();
        crc.update(fields, 0, CHECKSUM_AT);
        return (int) crc.getValue();
    }

    @Override
    public long size() throws IOException {
        return Math.max(0, file.size() - HEADER_BYTES);
    }

    @Override
    public void write(long offsetBytes, byte[] source, int from, int length) throws IOException {
        if (!firstPageWritten) {
            file.write(0, firstPage, 0, firstPage.length);
            firstPageWritten = true;
        }
        boolean whole = offsetBytes % GROUP_BYTES == 0 && length % GROUP_BYTES == 0;
        if (whole && isZero(source, from, length)) {
            file.write(offsetBytes + HEADER_BYTES, source, from, length);
            return;
        }
        for (int done = 0; done < length; done += PIECE_BYTES) {
            int piece = Math.min(PIECE_BYTES, length - done);
            crypt(offsetBytes + done, source, from + done, piece);
            file.write(offsetBytes + done + HEADER_BYTES, buffer, 0, piece);
        }
    }

    @Override
    public int read(long offsetBytes, byte[] target, int from, int length) throws IOException {
        int done = 0;
        while (done < length) {
            // From the start of a group, because only whole groups show whether they are zeros.
            int before = (int) ((offsetBytes + done) % GROUP_BYTES);
            int wanted = Math.min(PIECE_BYTES, before + length - done);
            long start = offsetBytes + done - before;
            byte[] raw = new byte[(wanted + GROUP_BYTES - 1) / GROUP_BYTES * GROUP_BYTES];
            int count = file.read(start + HEADER_BYTES, raw, 0, raw.length);
            int piece = Math.min(count, wanted) - before;
            if (piece <= 0) {
                break;
            }
            decrypt(start, raw, count);
            System.arraycopy(raw, before, target, from + done, piece);
            done += piece;
        }
        return done;
    }

    private void decrypt(long offsetBytes, byte[] raw, int count) throws IOException {
        if (isZero(raw, 0, count / GROUP_BYTES * GROUP_BYTES) && count % GROUP_BYTES == 0) {
            return;
        }
        crypt(offsetBytes, raw, 0, count);
        for (int at = 0; at < count; at += GROUP_BYTES) {
            int group = Math.min(GROUP_BYTES, count - at);
            if (group < GROUP_BYTES || !isZero(raw, at, group)) {
                System.arraycopy(buffer, at, raw, at, group);
            }
        }
    }

    private static boolean isZero(byte[] bytes, int from, int length) {
        for (int i = from; i < from + length; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Encrypts or decrypts up to {@link #PIECE_BYTES} into {@link #buffer}. */
    private void crypt(long offsetBytes, byte[] source, int from, int length) throws IOException {
        if (buffer.length < length) {
            buffer = new byte[Math.min(PIECE_BYTES, Integer.highestOneBit(length) * 2)];
        }
        try {
            // Both directions are the same. Java refuses to encrypt twice with one key, because it does not
            // know that the positions differ.
            cipher.init(Cipher.DECRYPT_MODE, key,
                    new ChaCha20ParameterSpec(NONCE, Math.toIntExact(offsetBytes / BLOCK_BYTES)));
            int skipped = (int) (offsetBytes % BLOCK_BYTES);
            if (skipped > 0) {
                cipher.update(new byte[skipped], 0, skipped, new byte[skipped]);
            }
            cipher.doFinal(source, from, length, buffer);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use ChaCha20: " + e.getMessage(), e);
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        file.truncate(sizeBytes + HEADER_BYTES);
    }

    @Override
    public void sync() throws IOException {
        try {
            file.sync();
        } catch (DiskFullException e) {
            firstPageWritten = false;
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
