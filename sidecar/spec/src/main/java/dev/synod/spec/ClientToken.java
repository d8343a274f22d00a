package dev.synod.spec;

import java.security.SecureRandom;
import java.util.Base64;

/** Creates the tokens with which applications authenticate to their sidecar. */
public final class ClientToken {
    private static final int BYTES = 32;

    private ClientToken() {}

    /** A new token of 43 characters, which are valid in a header, a file and an environment variable. */
    public static String draw(SecureRandom random) {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
