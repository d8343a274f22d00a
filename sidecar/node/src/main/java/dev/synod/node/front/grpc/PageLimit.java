package dev.synod.node.front.grpc;

import com.google.protobuf.MessageLite;

/** Limits a page of a list to the requested size, and to about 1 MiB beyond its first item. */
final class PageLimit {
    private static final int BYTES_MAX = 1 << 20;

    private final int sizeMax;
    private int size;
    private long bytes;
    private String last = "";

    PageLimit(int sizeMax) {
        this.sizeMax = sizeMax;
    }

    /** Counts the next item, and returns whether the page has space for it. */
    boolean takes(String name, MessageLite message) {
        int more = message.getSerializedSize();
        if (size == sizeMax || size > 0 && bytes + more > BYTES_MAX) {
            return false;
        }
        size++;
        bytes += more;
        last = name;
        return true;
    }

    /** Name of the last item on the page. */
    String last() {
        return last;
    }
}
