package dev.synod.node.front.grpc;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The position of the next page in a list. Its token contains a checksum of the request for the list, which
 * detects tokens of other lists. A token contains no secret and gives no rights.
 *
 * @param revision the revision at which the list is read; 0 if pages may show different revisions
 * @param after the last name, key or id of the previous page
 */
record Page(long revision, String after) {
    private static final char SEPARATOR = '|';

    /** Encodes the token. */
    String token(String listed) {
        String text = revision + "" + SEPARATOR + after;
        return Base64.getUrlEncoder().withoutPadding().encodeToString(
                (checksum(listed + SEPARATOR + text) + SEPARATOR + text).getBytes(StandardCharsets.UTF_8));
    }

    /** Reads a token; null if it does not belong to this list. */
    static @Nullable Page parse(String token, String listed) {
        String text;
        try {
            text = new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return null; // not Base64
        }
        String[] parts = text.split("\\|", 3);
        if (parts.length < 3
                || !parts[0].equals(checksum(listed + SEPARATOR + parts[1] + SEPARATOR + parts[2]))) {
            return null;
        }
        try {
            return new Page(Long.parseLong(parts[1]), parts[2]);
        } catch (NumberFormatException e) {
            return null; // a forged token with a correct checksum
        }
    }

    /** The last id of the previous page; 0 if the token is forged. */
    static long number(String after) {
        try {
            return Long.parseLong(after);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static String checksum(String text) {
        var crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
