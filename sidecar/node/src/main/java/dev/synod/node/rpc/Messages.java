package dev.synod.node.rpc;

import com.google.protobuf.MessageLite;

/** The sizes of requests and answers, which are messages in a member and encoded bytes in an agent. */
final class Messages {
    private Messages() {}

    /** Whether a request is larger than this. One that could not be decoded has no size. */
    static boolean exceeds(Object request, int bytesMax) {
        return (request instanceof MessageLite || request instanceof byte[]) && bytes(request) > bytesMax;
    }

    static int bytes(Object message) {
        return switch (message) {
            case MessageLite whole -> whole.getSerializedSize();
            case byte[] encoded -> encoded.length;
            default -> throw new IllegalArgumentException("not a message: " + message.getClass());
        };
    }
}
