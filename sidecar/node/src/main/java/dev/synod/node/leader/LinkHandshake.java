package dev.synod.node.leader;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The handshake between a route and the gate of another pod. The route sends a greeting. The gate answers
 * with a proof that it has the key which the leader has announced, once it has reached its application. So a
 * pod that gets the address of a dead leader receives no byte of a client. Used on the {@link GateLoop}.
 */
final class LinkHandshake {
    /** An X25519 key in the format of X.509. */
    private static final int KEY_BYTES = 44;
    private static final int NONCE_BYTES = 16;
    /** "SYR1". */
    private static final int VERSION = 0x53595231;
    private static final int PEERS_MAX = 256;
    private static final String CURVE = "X25519";
    private static final String MAC = "HmacSHA256";

    static final int GREETING_BYTES = Integer.BYTES + Long.BYTES + 1 + KEY_BYTES + NONCE_BYTES;
    static final int PROOF_BYTES = 32;

    /**
     * What a route asks for.
     *
     * @param token the fencing token of the leader
     * @param port the position in the list of the application's ports
     * @param key the public key of the route, in hexadecimal
     * @param nonce random bytes, in hexadecimal
     */
    record Greeting(long token, int port, String key, String nonce) {
        static Greeting parse(byte[] bytes) throws IOException {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            if (in.getInt() != VERSION) {
                throw new IOException("the client is not a route");
            }
            long token = in.getLong();
            int port = Byte.toUnsignedInt(in.get());
            int nonceAt = in.position() + KEY_BYTES;
            return new Greeting(token, port, HexFormat.of().formatHex(bytes, in.position(), nonceAt),
                    HexFormat.of().formatHex(bytes, nonceAt, bytes.length));
        }

        byte[] bytes() {
            return ByteBuffer.allocate(GREETING_BYTES).putInt(VERSION).putLong(token).put((byte) port)
                    .put(HexFormat.of().parseHex(key + nonce)).array();
        }
    }

    private final SecureRandom random = new SecureRandom();
    private final KeyPair own;
    /** By the public key of the other pod, because the agreement takes much longer than a connection. */
    private final LinkedHashMap<String, Mac> shared = new LinkedHashMap<>(16, 0.75f, true);

    LinkHandshake() {
        try {
            own = KeyPairGenerator.getInstance(CURVE).generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + CURVE, e);
        }
    }

    /** The public key of this agent, in hexadecimal. */
    String key() {
        return HexFormat.of().formatHex(own.getPublic().getEncoded());
    }

    Greeting greeting(long token, int port) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return new Greeting(token, port, key(), HexFormat.of().formatHex(nonce));
    }

    /** The answer of the gate. */
    byte[] proof(Greeting greeting) throws IOException {
        return with(greeting.key()).doFinal(greeting.bytes());
    }

    /** Throws unless the answer comes from the gate with this key. */
    void check(byte[] answer, Greeting sent, String keyOfGate) throws IOException {
        if (!MessageDigest.isEqual(answer, with(keyOfGate).doFinal(sent.bytes()))) {
            throw new IOException("another program answers at this address");
        }
    }

    private Mac with(String key) throws IOException {
        Mac mac = shared.get(key);
        if (mac != null) {
            return mac;
        }
        try {
            KeyAgreement agreement = KeyAgreement.getInstance(CURVE);
            agreement.init(own.getPrivate());
            agreement.doPhase(KeyFactory.getInstance(CURVE)
                    .generatePublic(new X509EncodedKeySpec(HexFormat.of().parseHex(key))), true);
            mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(agreement.generateSecret(), MAC));
        } catch (GeneralSecurityException | IllegalArgumentException | IllegalStateException e) {
            throw new IOException("the key of the other pod is invalid", e);
        }
        shared.put(key, mac);
        if (shared.size() > PEERS_MAX) {
            shared.pollFirstEntry();
        }
        return mac;
    }
}
