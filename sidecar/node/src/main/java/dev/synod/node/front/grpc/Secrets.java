package dev.synod.node.front.grpc;

import com.google.protobuf.ByteString;
import dev.synod.bytes.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/** Creates the secrets of sessions. Each is sent to one application, and only its hash is stored. */
public final class Secrets {
    private static final int BYTES = 32;

    private final SecureRandom random = new SecureRandom();

    byte[] next() {
        byte[] secret = new byte[BYTES];
        random.nextBytes(secret);
        return secret;
    }

    /** The SHA-256 hash of a secret. */
    public static Bytes hash(byte[] secret) {
        try {
            return Bytes.of(MessageDigest.getInstance("SHA-256").digest(secret));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM supports SHA-256", e);
        }
    }

    /** The SHA-256 hash of a secret. */
    static Bytes hash(ByteString secret) {
        return hash(secret.toByteArray());
    }
}
