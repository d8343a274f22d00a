package dev.synod.node.leader;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * A random request and its answer. Over a direct connection, what each side receives does not depend on
 * timing, so another way can be compared with it.
 */
record Exchange(Framing framing, Script client, Script server) {
    static final int NEVER = Integer.MAX_VALUE;
    private static final int TAIL_BYTES_MAX = 2_000;

    enum Framing {
        LENGTH, CHUNKS, EVENTS, UNTIL_CLOSE, NOT_HTTP
    }

    /** What a side does after its last byte. */
    enum Ending {
        STAYS, CLOSES_OUTPUT, RESETS
    }

    /**
     * What one side does. The numbers that end with "After" count the bytes that it has received.
     *
     * @param output it sends these bytes in two parts, of which the second is the tail
     * @param stopsAfter when it stops reading; otherwise it reads to the end
     */
    record Script(ByteBuffer output, int tailBytes, int beginsAfter, int tailAfter, int stopsAfter,
            int handoverAfter, boolean isSlow, Ending ending) {}

    static Exchange of(long seed) {
        var random = new SplittableRandom(seed);
        Framing framing = Framing.values()[random.nextInt(Framing.values().length)];
        Ending ofServer = Ending.values()[random.nextInt(framing == Framing.UNTIL_CLOSE ? 1 : 0, 3)];
        Ending ofClient = Ending.values()[random.nextInt(ofServer == Ending.RESETS ? 2 : 3)];
        String connection = random.nextBoolean() ? "Connection: close\r\n" : "";
        ByteBuffer request = message("POST / HTTP/1.1\r\n" + connection,
                framing == Framing.UNTIL_CLOSE ? Framing.LENGTH : framing, random);
        ByteBuffer answer = message("HTTP/1.1 200 OK\r\n" + connection, framing, random);
        breakOff(request, ofClient, random);
        boolean showsItsEnd = !breakOff(answer, ofServer, random) && framing != Framing.UNTIL_CLOSE
                && framing != Framing.NOT_HTTP;

        int answerAfter = random.nextBoolean() ? request.limit() : point(request.limit(), random);
        int requestTail = tail(request, ofClient, random);
        int answerTail = tail(answer, ofServer, random);
        boolean talksLate = answerAfter <= request.limit() - requestTail && random.nextBoolean();
        int tailAfter = talksLate ? point(answer.limit(), random) : 0;
        boolean hasHandover = random.nextBoolean();
        boolean isInAnswer = ofClient != Ending.RESETS && random.nextBoolean();
        // After a whole answer, a client may move, or get an ordinary end instead of a reset.
        boolean ignoresEnd = ofServer == Ending.STAYS
                || showsItsEnd && (hasHandover || ofServer == Ending.RESETS);
        int wantedBytes = ignoresEnd ? answer.limit() : NEVER;
        return new Exchange(framing,
                new Script(request, requestTail, 0, tailAfter,
                        ofClient == Ending.RESETS ? tailAfter : wantedBytes,
                        hasHandover && isInAnswer ? point(answer.limit(), random) : NEVER,
                        random.nextBoolean(), ofClient),
                new Script(answer, answerTail, answerAfter, answerAfter,
                        ofServer == Ending.RESETS ? answerAfter : NEVER,
                        hasHandover && !isInAnswer ? point(answerAfter, random) : NEVER,
                        random.nextBoolean(), ofServer));
    }

    boolean hasHandover() {
        return client.handoverAfter != NEVER || server.handoverAfter != NEVER;
    }

    /** From 1 to this number, and often near the beginning. */
    private static int point(int bytes, SplittableRandom random) {
        return 1 + random.nextInt(random.nextBoolean() ? bytes : Math.min(bytes, 1_000));
    }

    /** A reset drops what the kernel has not sent yet. Only the first packets are always sent at once. */
    private static int tail(ByteBuffer message, Ending ending, SplittableRandom random) {
        int bytes = point(Math.min(message.limit(), TAIL_BYTES_MAX), random);
        return ending == Ending.RESETS && message.limit() > TAIL_BYTES_MAX ? 0 : bytes;
    }

    private static boolean breakOff(ByteBuffer message, Ending ending, SplittableRandom random) {
        boolean breaksOff = ending != Ending.STAYS && random.nextInt(3) == 0;
        if (breaksOff) {
            message.limit(point(message.limit() - 1, random));
        }
        return breaksOff;
    }

    private static ByteBuffer message(String head, Framing framing, SplittableRandom random) {
        byte[] bytes = new byte[1 + random.nextInt(random.nextInt(3) == 0 ? 1_000 : 1_000_000)];
        random.nextBytes(bytes);
        String body = new String(bytes, ISO_8859_1);
        String chunks = "Transfer-Encoding: chunked\r\n\r\n%x\r\n".formatted(bytes.length);
        String text = switch (framing) {
            case LENGTH -> head + "Content-Length: " + bytes.length + "\r\n\r\n" + body;
            case CHUNKS -> head + chunks + body + "\r\n0\r\n\r\n";
            case EVENTS -> head + "Content-Type: text/event-stream\r\n" + chunks + body + "\r\n0\r\n\r\n";
            case UNTIL_CLOSE -> head + "\r\n" + body;
            case NOT_HTTP -> "\0" + body;
        };
        return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
    }
}
