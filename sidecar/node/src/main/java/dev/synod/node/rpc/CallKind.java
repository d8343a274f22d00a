package dev.synod.node.rpc;

/** The kind of a call, which determines its limits. */
public enum CallKind {
    /** The stream of a session. It keeps the session alive, so it never waits. */
    SESSION,
    /** A stream of calls. Each of them has a kind of its own, and only these count. */
    CALLS,
    /** The stream of a candidate. Its messages are small, and never wait. */
    CAMPAIGN,
    /** A watch. */
    WATCH,
    /** Acquires a lock, or waits for it. */
    ACQUIRE,
    /** A unary read. */
    READ,
    /** Opens a session, which counts towards the limit of its connection. */
    CREATE_SESSION,
    /** A unary read whose answer depends on the name and the rights of the client. */
    IDENTITY,
    /** Gives up a claim or a session. A full or stopping process still accepts it. */
    RELEASE,
    /** All other calls of the coordination services. */
    COMMAND,
    /** A call of the health or the reflection service. */
    PUBLIC;

    /** Whether it counts towards the limit of its connection for the streams of one method. */
    boolean isWatch() {
        return this == WATCH || this == CAMPAIGN;
    }

    /** Whether it is a unary call that changes nothing. */
    boolean isRead() {
        return this == READ || this == IDENTITY;
    }

    /** Whether it may last as long as the client wants. */
    boolean mayLast() {
        return this == SESSION || this == CALLS || this == ACQUIRE || isWatch();
    }

    /** Whether it is checked again while it is open. Other calls may have taken effect, or carry calls. */
    boolean endsWithItsRight() {
        return isWatch() || isRead() || this == ACQUIRE || this == SESSION;
    }

    /** Whether its answers count against the budget for answers. */
    boolean usesBudget() {
        return this != SESSION && this != CALLS && this != CAMPAIGN && this != RELEASE;
    }
}
