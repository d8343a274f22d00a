package dev.synod.node.rpc;

import com.google.protobuf.MessageLite;

/** The sizes of requests and answers, which are messages in a member and encoded bytes in an agent. */
final class Messages {
    private Messages() {}

    static int bytes(Object message) {
        return switch (message) {
            case MessageLite whole -> whole.getSerializedSize();
            case byte[] encoded -> encoded.length;
            case ReadableRequests.Unreadable _ -> 0;
            default -> throw new IllegalArgumentException("not a message: " + message.getClass());
        };
    }
}
