package dev.synod.simulation.port;

/** The kinds of {@link TraceEvent}. */
public enum TraceKind {
    /** A process sent a frame; peer is the receiving machine. */
    SENT,
    /** The network drops the frame; detail has the reason. */
    LOST,
    /** A frame was delivered to a process; peer is the sending machine. */
    DELIVERED,
    /** A process was notified that the connection from peer is closed. */
    LINK_CLOSED,
    /** A timer of a process expired. */
    WOKEN,
    /** A disk operation was completed. */
    DISK,
    /** The request of a client reached a process; value is the client. */
    REQUEST,
    /** A process answered a client; value is the client. */
    REPLY,
    /** A client began an operation; value is the client, and machine the receiver of the request. */
    INVOKED,
    /** An operation ended; value is the client, and detail the result. */
    COMPLETED,
    /** A command of the operator reached a process. */
    ADMIN,
    /** A process answered the operator. */
    ANSWER,
    /** The operator did something else. */
    OPERATOR,
    /** A program has processed an event; the view shows the new state. */
    STEPPED,
    /** A process started. */
    STARTED,
    /** A process ended; detail has the reason. */
    CRASHED,
    /** A machine stopped passing events to its process. */
    PAUSED,
    /** It went on. */
    RESUMED,
    /** A fault began; detail is the {@link Fault}. */
    FAULT,
    /** A fault ended; detail names it. */
    FAULT_ENDED,
    /** The next phase of the run began; detail names it. */
    PHASE,
    /** An invariant was violated; detail names it. */
    FAILED,
    /** Something has happened to a process outside the machines. */
    OUTSIDE
}
