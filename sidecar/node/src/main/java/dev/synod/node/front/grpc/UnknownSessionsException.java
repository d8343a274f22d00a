package dev.synod.node.front.grpc;

import java.util.Set;

/** A call names sessions that are not attached here and must be looked up in the state. */
final class UnknownSessionsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Set<Long> ids;

    UnknownSessionsException(Set<Long> ids) {
        super("the call names sessions that are not attached here", null, false, false);
        this.ids = ids;
    }

    /** The ids that the client sent. */
    Set<Long> ids() {
        return ids;
    }
}
