package dev.synod.node.probe;

import java.nio.charset.StandardCharsets;

/**
 * The answer to a probe.
 *
 * @param status HTTP status
 * @param type the content type of the body
 */
@SuppressWarnings("ArrayRecordComponent") // passed on, never compared
public record ProbeAnswer(int status, String type, byte[] body) {
    public static ProbeAnswer text(int status, String text) {
        return new ProbeAnswer(status, "text/plain; charset=utf-8",
                (text + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
