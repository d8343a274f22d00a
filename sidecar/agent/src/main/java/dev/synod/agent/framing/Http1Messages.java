package dev.synod.agent.framing;

import java.nio.ByteBuffer;

/**
 * Finds where the messages of one direction of HTTP/1 end (RFC 9112). It gives up at everything that the two
 * sides could read differently.
 */
final class Http1Messages {
    /** The rest of a longer line is not kept. */
    private static final int LINE_LENGTH_MAX = 96;
    /** "HTTP/1.1", without the last bit, in which "HTTP/1.0" differs. */
    private static final long VERSION = 0x485454502F312E31L >> 1;
    private static final int DIGITS_MAX = 15;

    /** Why {@link #read} has returned. */
    enum Event {
        /** All bytes are read, or a message has ended. */
        NONE,
        START_LINE,
        /** The latest byte is the colon of the header Connection. */
        CONNECTION,
        /** The headers have ended. Call {@link #beginBody} if the message may have a body. */
        HEAD,
        UNCLEAR
    }

    private enum Part {
        START_LINE, HEADERS, BODY, CHUNK_SIZE, CHUNK, CHUNK_END, TRAILERS
    }

    private final char[] line = new char[LINE_LENGTH_MAX];
    /** Without the optimizing compiler, single bytes of a direct buffer are slow to read. */
    private final byte[] copy = new byte[LINE_LENGTH_MAX];
    private Part part = Part.START_LINE;
    /** Of the current line, but at most one more than is kept. */
    private int length;
    private long lastEightBytes;
    private boolean sawReturn;
    private long bodyBytesLeft;
    private long contentLength;
    private boolean isChunked;
    private boolean isVersion10;
    private boolean saysClose;
    private boolean saysKeepAlive;

    // About the current or latest message.
    /** 0 for a request. */
    int status;
    boolean isGet;
    boolean isHead;
    boolean isConnect;
    boolean expectsContinue;
    boolean isEventStream;
    boolean isWebSocket;
    boolean isH2c;

    boolean isBetweenMessages() {
        return part == Part.START_LINE && length == 0;
    }

    boolean keepsAlive() {
        return !saysClose && (!isVersion10 || saysKeepAlive);
    }

    /** Consumes bytes up to the next event, and none after the end of a message. */
    Event read(ByteBuffer bytes) {
        Event event = Event.NONE;
        do {
            if (part == Part.BODY || part == Part.CHUNK) {
                int count = (int) Math.min(bodyBytesLeft, bytes.remaining());
                bytes.position(bytes.position() + count);
                bodyBytesLeft -= count;
                if (bodyBytesLeft == 0) {
                    part = part == Part.BODY ? Part.START_LINE : Part.CHUNK_END;
                }
            } else {
                event = readText(bytes);
            }
        } while (event == Event.NONE && bytes.hasRemaining() && !isBetweenMessages());
        return event;
    }

    /** Consumes bytes up to the next event, and none after the end of the line. */
    private Event readText(ByteBuffer bytes) {
        int copied = Math.min(bytes.remaining(), copy.length);
        bytes.get(bytes.position(), copy, 0, copied);
        int count = 0;
        Event event;
        do {
            count = keepPlain(count, copied - 1);
            event = read(Byte.toUnsignedInt(copy[count]));
        } while (copy[count++] != '\n' && event == Event.NONE && count < copied);
        bytes.position(bytes.position() + count);
        return event;
    }

    /** Keeps copied bytes of a header that need no decision, as most do. Returns the index after them. */
    private int keepPlain(int from, int to) {
        if (part != Part.HEADERS || sawReturn) {
            return from;
        }
        int at = from;
        int kept = length;
        for (int end = Math.min(to, from + LINE_LENGTH_MAX - kept); at < end; at++) {
            int next = copy[at];
            if (next < ' ' || next == ':') {
                break;
            }
            line[kept++] = (char) (next >= 'A' && next <= 'Z' ? next | ' ' : next);
        }
        length = kept;
        return at;
    }

    private Event read(int next) {
        if (next == '\n') {
            Event event = endLine();
            length = 0;
            sawReturn = false;
            return event;
        }
        if (sawReturn || next < ' ' && next != '\t') {
            sawReturn = !sawReturn && next == '\r';
            return sawReturn ? Event.NONE : Event.UNCLEAR;
        }
        lastEightBytes = lastEightBytes << Byte.SIZE | next;
        if (length < LINE_LENGTH_MAX) {
            line[length] = (char) (part != Part.START_LINE && next >= 'A' && next <= 'Z' ? next | ' ' : next);
        }
        length = Math.min(length, LINE_LENGTH_MAX) + 1;
        return next == ':' && length == "connection:".length()
                && part == Part.HEADERS && begins("connection:")
                        ? Event.CONNECTION
                        : Event.NONE;
    }

    private Event endLine() {
        if (length == 0) {
            Part ended = part;
            part = ended == Part.CHUNK_END ? Part.CHUNK_SIZE : Part.START_LINE;
            if (ended == Part.HEADERS) {
                return isChunked && (contentLength >= 0 || isVersion10) ? Event.UNCLEAR : Event.HEAD;
            }
            return ended == Part.CHUNK_SIZE ? Event.UNCLEAR : Event.NONE;
        }
        return switch (part) {
            case START_LINE -> readStartLine() ? Event.START_LINE : Event.UNCLEAR;
            case HEADERS -> readHeader() ? Event.NONE : Event.UNCLEAR;
            case CHUNK_SIZE -> {
                bodyBytesLeft = number(text(0).split(";", 2)[0].strip(), 16);
                part = bodyBytesLeft == 0 ? Part.TRAILERS : Part.CHUNK;
                yield bodyBytesLeft < 0 ? Event.UNCLEAR : Event.NONE;
            }
            case TRAILERS -> Event.NONE;
            case CHUNK_END, BODY, CHUNK -> Event.UNCLEAR;
        };
    }

    private boolean readStartLine() {
        part = Part.HEADERS;
        contentLength = -1;
        isChunked = false;
        saysClose = false;
        saysKeepAlive = false;
        expectsContinue = false;
        isEventStream = false;
        isWebSocket = false;
        isH2c = false;
        isGet = begins("GET ");
        isHead = begins("HEAD ");
        isConnect = begins("CONNECT ");
        if (length < "HTTP/1.1 200".length()) {
            return false;
        }
        if (begins("HTTP/1.1 ") || begins("HTTP/1.0 ")) {
            isVersion10 = begins("HTTP/1.0 ");
            status = (int) number(new String(line, "HTTP/1.1 ".length(), 3), 10);
            return status >= 100;
        }
        status = 0;
        isVersion10 = (lastEightBytes & 1) == 0;
        return lastEightBytes >> 1 == VERSION && line[0] >= 'A' && line[0] <= 'Z';
    }

    /** Returns whether its meaning is clear. */
    private boolean readHeader() {
        int end = 0;
        int kept = Math.min(length, LINE_LENGTH_MAX);
        while (end < kept && line[end] != ':' && line[end] > ' ') {
            end++;
        }
        if (end == kept || line[end] != ':') {
            return false;
        }
        if (isNamed("content-length", end)) {
            boolean isFirst = contentLength < 0;
            contentLength = number(text(end + 1), 10);
            return isFirst && contentLength >= 0 && kept == length;
        }
        if (isNamed("transfer-encoding", end)) {
            isChunked = !isChunked && text(end + 1).equals("chunked");
            return isChunked && kept == length;
        }
        if (isNamed("connection", end)) {
            for (String option : text(end + 1).split(",", -1)) {
                saysClose |= option.strip().equals("close");
                saysKeepAlive |= option.strip().equals("keep-alive");
            }
            return kept == length;
        }
        expectsContinue |= isNamed("expect", end);
        isEventStream |= isNamed("content-type", end) && text(end + 1).startsWith("text/event-stream");
        isWebSocket |= isNamed("upgrade", end) && text(end + 1).equals("websocket");
        isH2c |= isNamed("upgrade", end) && text(end + 1).equals("h2c");
        return true;
    }

    /** Continues after {@link Event#HEAD}, for a message that may have a body. */
    void beginBody() {
        // A response without a length ends with its connection.
        bodyBytesLeft = contentLength < 0 && status != 0 ? Long.MAX_VALUE : contentLength;
        if (isChunked) {
            part = Part.CHUNK_SIZE;
        } else if (bodyBytesLeft > 0) {
            part = Part.BODY;
        }
    }

    private boolean isNamed(String name, int nameLength) {
        return name.length() == nameLength && begins(name);
    }

    private boolean begins(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (i == length || line[i] != text.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private String text(int from) {
        return new String(line, from, Math.min(length, LINE_LENGTH_MAX) - from).strip();
    }

    /** Negative unless the text has only digits. */
    private static long number(String text, int radix) {
        long number = text.isEmpty() || text.length() > DIGITS_MAX ? -1 : 0;
        for (int i = 0; i < text.length() && number >= 0; i++) {
            int digit = Character.digit(text.charAt(i), radix);
            number = digit < 0 ? -1 : number * radix + digit;
        }
        return number;
    }
}
