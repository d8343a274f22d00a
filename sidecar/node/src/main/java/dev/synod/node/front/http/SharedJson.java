package dev.synod.node.front.http;

import com.google.protobuf.Message;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The JSON of the latest replicas of groups. All watches of a group send the same ones, and converting a
 * thousand shards takes far longer than sending them. Used on the event loop.
 */
final class SharedJson {
    private static final int BYTES_MAX = 256 << 10;
    /** The objects of a message and of its entry. */
    private static final int ENTRY_BYTES = 512;

    private final LinkedHashMap<Message, String> texts = new LinkedHashMap<>();
    private long bytes;

    String of(Message item) {
        String text = texts.get(item);
        if (text != null) {
            return text;
        }
        text = Json.of(item);
        texts.put(item, text);
        bytes += bytesOf(text);
        while (bytes > BYTES_MAX) {
            Map.Entry<Message, String> oldest = texts.pollFirstEntry();
            bytes -= bytesOf(oldest.getValue());
        }
        return text;
    }

    /** The message takes about as much as its text. */
    private static long bytesOf(String text) {
        return ENTRY_BYTES + 2L * text.length();
    }
}
