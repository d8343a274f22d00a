package dev.synod.node.front.zookeeper;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.state.tree.AuthId;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The credentials of clients. */
final class Credentials {
    private Credentials() {}

    /**
     * Reads the body of an {@link Opcode#AUTH} request.
     *
     * @param address the identity that the client has by its address
     * @return the identity that it proves; null when the scheme is unknown or the credentials are malformed
     */
    static @Nullable AuthId read(ByteBuf in, AuthId address) {
        String scheme;
        Bytes shown;
        try {
            int _ = Jute.readInt(in); // always 0
            scheme = Jute.readText(in);
            shown = Jute.readBytes(in);
        } catch (MalformedException e) {
            return null;
        }
        if (scheme.equals(address.scheme())) {
            return address; // as in ZooKeeper, the credentials of this scheme are ignored
        }
        if (shown == null || !scheme.equals("digest")) {
            return null;
        }
        String text = new String(shown.array(), StandardCharsets.UTF_8);
        int colon = text.indexOf(':'); // ZooKeeper accepts a user without a password
        String user = colon < 0 ? text : text.substring(0, colon);
        return new AuthId(scheme, user + ':' + sha1(text));
    }

    /** The token in the body of an {@link Opcode#AUTH} request; null if it has another scheme. */
    static @Nullable String token(ByteBuf in) {
        try {
            int _ = Jute.readInt(in);
            return Jute.readText(in).equals(ClientForms.TOKEN_SCHEME) ? Jute.readText(in).strip() : null;
        } catch (MalformedException e) {
            return null;
        }
    }

    private static String sha1(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }
}
