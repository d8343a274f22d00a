package dev.synod.agent.framing;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Follows the frames and streams of a connection, as long as that can be HTTP/2. It ends the connection in
 * the two steps of RFC 9113, section 6.8:
 *
 * <ol>
 *   <li>A GOAWAY with the highest possible stream asks the client to start no further one.
 *   <li>When all streams have ended, a second one names the last. The client knows that no server has seen a
 *   later stream, and can send it again.
 * </ol>
 */
final class Http2 {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    /** Between the two steps, for streams that are on their way. Some clients do not send them again. */
    private static final long ROUND_TRIP_NANOS = 150_000_000;
    private static final int STREAMS_MAX = 1_024;
    private static final int HEADER_BYTES = 9;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PUSH_PROMISE = 5;
    private static final int GOAWAY = 7;
    private static final int CONTINUATION = 9;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private final Frames ofClient = new Frames();
    private final Frames ofServer = new Frames();
    /** The streams whose response has not ended, in ascending order. */
    private int[] streams = {};
    private int streamCount;
    private int lastStream;
    private int prefaceBytes;
    private boolean hasSettings;
    private boolean isUnclear;
    /** A later GOAWAY must not name a higher stream than that of the server. */
    private boolean hasServerSaidGoAway;
    private boolean hasWarned;
    private long warnedNanos;
    private boolean isOver;

    /** The frames of one direction. */
    private static final class Frames {
        private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        private int payloadBytesLeft;
        private boolean isInHeaderBlock;

        /** Consumes up to the end of a header or a payload, and returns whether a header is now complete. */
        boolean read(ByteBuffer bytes) {
            if (payloadBytesLeft > 0) {
                int count = Math.min(payloadBytesLeft, bytes.remaining());
                bytes.position(bytes.position() + count);
                payloadBytesLeft -= count;
                return false;
            }
            while (header.hasRemaining() && bytes.hasRemaining()) {
                header.put(bytes.get());
            }
            if (header.hasRemaining()) {
                return false;
            }
            payloadBytesLeft = header.clear().getInt(0) >>> Byte.SIZE;
            isInHeaderBlock =
                    (type() == HEADERS || type() == PUSH_PROMISE || type() == CONTINUATION)
                            && !has(END_HEADERS);
            return true;
        }

        int type() {
            return header.get(3);
        }

        boolean has(int flag) {
            return (header.get(4) & flag) != 0;
        }

        int stream() {
            return header.getInt(5) & Integer.MAX_VALUE;
        }

        boolean allowsAnyFrame() {
            return header.position() == 0 && payloadBytesLeft == 0 && !isInHeaderBlock;
        }
    }

    /** Begins after an upgrade, whose request is the first stream (RFC 7540, section 3.2). */
    static Http2 afterUpgrade() {
        var upgraded = new Http2();
        upgraded.open(1);
        return upgraded;
    }

    void fromClient(ByteBuffer bytes) {
        while (bytes.hasRemaining() && !isUnclear) {
            if (prefaceBytes < PREFACE.length()) {
                isUnclear = bytes.get() != PREFACE.charAt(prefaceBytes++);
            } else if (ofClient.read(bytes)) {
                if (ofClient.type() == HEADERS && ofClient.stream() > lastStream) {
                    open(ofClient.stream());
                } else if (ofClient.type() == RST_STREAM) {
                    close(ofClient.stream());
                }
            }
        }
    }

    /** The server may speak first. Without bytes, this inserts what is due by now. */
    void fromServer(ByteBuffer bytes, boolean ends, long nowNanos, Insertions insertions) {
        while (!isUnclear) {
            if (ends && isRecognized() && hasSettings && !hasServerSaidGoAway && ofServer.allowsAnyFrame()) {
                sayGoAway(bytes, nowNanos, insertions);
            }
            if (!bytes.hasRemaining()) {
                return;
            }
            if (ofServer.read(bytes)) {
                int type = ofServer.type();
                isUnclear = !hasSettings && type != SETTINGS;
                hasSettings = true;
                hasServerSaidGoAway |= type == GOAWAY;
                if (type == RST_STREAM || (type == DATA || type == HEADERS) && ofServer.has(END_STREAM)) {
                    close(ofServer.stream());
                }
            }
        }
    }

    private void sayGoAway(ByteBuffer bytes, long nowNanos, Insertions insertions) {
        if (!hasWarned) {
            hasWarned = true;
            warnedNanos = nowNanos;
            insertions.add(bytes.position(), goAway(Integer.MAX_VALUE));
        } else if (!bytes.hasRemaining() && !isOver && streamCount == 0
                && nowNanos - warnedNanos >= ROUND_TRIP_NANOS) {
            isOver = true;
            insertions.add(bytes.position(), goAway(lastStream));
        }
    }

    /** The frame, with the code NO_ERROR. */
    private static String goAway(int stream) {
        var frame = new StringBuilder("\0\0\10\7\0\0\0\0\0");
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            frame.append((char) (stream >>> shift & 0xFF));
        }
        return frame.append("\0\0\0\0").toString();
    }

    private void open(int stream) {
        if (streamCount == STREAMS_MAX) {
            isUnclear = true;
            return;
        }
        if (streamCount == streams.length) {
            streams = Arrays.copyOf(streams, Math.max(1, 2 * streamCount));
        }
        streams[streamCount++] = stream;
        lastStream = stream;
    }

    private void close(int stream) {
        int index = Arrays.binarySearch(streams, 0, streamCount, stream);
        if (index >= 0) {
            streamCount--;
            System.arraycopy(streams, index + 1, streams, index, streamCount - index);
        }
    }

    boolean isRecognized() {
        return prefaceBytes == PREFACE.length() && !isUnclear;
    }

    /** Whether the last GOAWAY was inserted. No further byte may pass, in either direction. */
    boolean isOver() {
        return isOver;
    }
}
