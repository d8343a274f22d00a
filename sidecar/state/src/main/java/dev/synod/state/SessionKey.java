package dev.synod.state;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The key of a session: a number that cannot be guessed, and that proves that a client may act for the
 * session. The number of a session is small and appears in lists, so it proves nothing.
 *
 * <p>A key is derived from other data of the state, so it is not stored. It must not appear in logs, in
 * events, or in answers to other clients.
 */
public final class SessionKey {
    /** The smallest key. Session numbers are always smaller. */
    public static final long LEAST = 1L << 62;

    private SessionKey() {}

    /** Whether {@code id} has the form of a key; otherwise it is the number of a session. */
    public static boolean isKey(long id) {
        return id >= LEAST;
    }

    /**
     * The key of a session: 62 bits of SHA-256.
     *
     * @param secretHash SHA-256 of the secret of the session
     * @param session number of the session
     */
    public static long of(Bytes secretHash, long session) {
        var writer = new ByteWriter(Limits.SECRET_HASH_BYTES + Long.BYTES);
        writer.writeBytes(secretHash);
        writer.writeLong(session);
        byte[] hash;
        try {
            hash = MessageDigest.getInstance("SHA-256").digest(writer.toArray());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
        long bits = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            bits = bits << Byte.SIZE | hash[i] & 0xFF;
        }
        return LEAST | bits & LEAST - 1;
    }
}
