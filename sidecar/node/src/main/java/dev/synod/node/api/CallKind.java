package dev.synod.node.api;

import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.util.List;

/** The kind of a call, which decides about its limits. */
enum CallKind {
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
    /** A read, which can be repeated. */
    READ,
    /** Opens a session, which counts towards the limit of its connection. */
    CREATE_SESSION,
    /** Asks for the name and the rights of the client. */
    IDENTITY,
    /** All other calls of the coordination services. */
    COMMAND,
    /** A call of the health or the reflection service. */
    OTHER;

    private static final String PACKAGE = LockServiceGrpc.SERVICE_NAME.substring(
            0, LockServiceGrpc.SERVICE_NAME.lastIndexOf('.') + 1);

    private static final List<String> READS = List.of("Get", "List", "Check");

    static CallKind of(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        if (!name.startsWith(PACKAGE)) {
            return OTHER;
        }
        if (name.startsWith(AccessServiceGrpc.SERVICE_NAME + "/")) {
            return IDENTITY;
        }
        if (name.equals(SessionServiceGrpc.getCreateSessionMethod().getFullMethodName())) {
            return CREATE_SESSION;
        }
        if (name.equals(SessionServiceGrpc.getAttachSessionMethod().getFullMethodName())) {
            return SESSION;
        }
        if (name.equals(CallServiceGrpc.getExchangeCallsMethod().getFullMethodName())) {
            return CALLS;
        }
        if (name.equals(ElectionServiceGrpc.getCampaignMethod().getFullMethodName())) {
            return CAMPAIGN;
        }
        if (name.equals(LockServiceGrpc.getAcquireLockMethod().getFullMethodName())) {
            return ACQUIRE;
        }
        if (method.getType() != MethodType.UNARY) {
            return WATCH;
        }
        String bare = String.valueOf(method.getBareMethodName());
        return READS.stream().anyMatch(bare::startsWith) ? READ : COMMAND;
    }

    /** Whether it counts towards the limit of watches of its connection. */
    boolean isWatch() {
        return this == WATCH || this == CAMPAIGN;
    }

    /** Whether it is a unary call that changes the state. */
    boolean isCommand() {
        return this == COMMAND || this == CREATE_SESSION;
    }

    /** Whether it may last as long as the client wants. */
    boolean mayLast() {
        return this == SESSION || this == CALLS || this == ACQUIRE || isWatch();
    }

    /** Whether its answers count against the budget for answers. */
    boolean usesBudget() {
        return this != SESSION && this != CALLS && this != CAMPAIGN;
    }
}
