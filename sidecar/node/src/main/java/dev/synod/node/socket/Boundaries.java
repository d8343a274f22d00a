package dev.synod.node.socket;

import io.netty.buffer.ByteBuf;

/** Follows a stream of TLS records or HTTP/2 frames, to know whether the last one is complete. */
final class Boundaries {
    private static final int HTTP2_PREFACE_BYTES = 24;

    private final int headerBytes;
    /** The positions of the length in a header. */
    private final int lengthFrom;
    private final int lengthEnd;
    private int headerBytesSeen;
    /** The bytes that are missing after the header; while that is incomplete, the digits seen so far. */
    private int missingBytes;

    private Boundaries(int headerBytes, int lengthFrom, int lengthEnd, int prefaceBytes) {
        this.headerBytes = headerBytes;
        this.lengthFrom = lengthFrom;
        this.lengthEnd = lengthEnd;
        this.missingBytes = prefaceBytes;
    }

    static Boundaries ofTls() {
        return new Boundaries(5, 3, 5, 0);
    }

    /** @param fromClient whether the stream begins with the preface of a client */
    static Boundaries ofHttp2(boolean fromClient) {
        return new Boundaries(9, 0, 3, fromClient ? HTTP2_PREFACE_BYTES : 0);
    }

    /** Notes the next bytes of the stream, without consuming them. */
    void pass(ByteBuf bytes) {
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            if (headerBytesSeen == 0 && missingBytes > 0) {
                int skipped = Math.min(missingBytes, bytes.writerIndex() - at);
                missingBytes -= skipped;
                at += skipped;
                continue;
            }
            if (headerBytesSeen >= lengthFrom && headerBytesSeen < lengthEnd) {
                missingBytes = missingBytes << Byte.SIZE | bytes.getUnsignedByte(at);
            }
            headerBytesSeen = (headerBytesSeen + 1) % headerBytes;
            at++;
        }
    }

    boolean isComplete() {
        return headerBytesSeen == 0 && missingBytes == 0;
    }
}
