package dev.synod.agent.framing;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Bytes to insert into a piece that the server has sent. */
final class Insertions {
    private final ByteBuffer piece;
    private final TreeMap<Integer, String> texts = new TreeMap<>();

    Insertions(ByteBuffer piece) {
        this.piece = piece;
    }

    /** Inserts a text before this index. Each character is one byte. */
    void add(int index, String text) {
        texts.put(index, text);
    }

    /** The piece itself, or a longer copy. */
    ByteBuffer result() {
        if (texts.isEmpty()) {
            return piece;
        }
        ByteBuffer copy = ByteBuffer.allocate(piece.remaining() + String.join("", texts.values()).length());
        int from = piece.position();
        for (Map.Entry<Integer, String> text : texts.entrySet()) {
            copy.put(piece.slice(from, text.getKey() - from));
            for (int i = 0; i < text.getValue().length(); i++) {
                copy.put((byte) text.getValue().charAt(i));
            }
            from = text.getKey();
        }
        return copy.put(piece.slice(from, piece.limit() - from)).flip();
    }
}
