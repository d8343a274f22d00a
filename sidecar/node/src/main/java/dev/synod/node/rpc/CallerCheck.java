package dev.synod.node.rpc;

import dev.synod.node.access.AuditLog;
import dev.synod.node.access.Caller;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;

/** Accepts calls of clients with a valid token or certificate. Every client may call the health service. */
final class CallerCheck implements ServerInterceptor {
    private final Callers callers;
    private final ServedApi.Trust trust;
    private final CallAdmission gate;
    private final AuditLog audit;

    CallerCheck(Callers callers, ServedApi.Trust trust, CallAdmission gate, AuditLog audit) {
        this.callers = callers;
        this.trust = trust;
        this.gate = gate;
        this.audit = audit;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        Connection connection = gate.connectionOf(call);
        if (HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return gate.enter(call, headers, next, connection, Caller.UNKNOWN);
        }
        LocalClient local = LocalClient.of(call.getAttributes());
        Caller caller = local == null ? null : local.callerOfNextCall();
        try {
            caller = caller != null ? caller : callers.of(trust, headers, connection.peer());
        } catch (StatusRuntimeException refusal) {
            audit.refused(Caller.UNKNOWN.shownName(), call.getMethodDescriptor().getFullMethodName(), "",
                    refusal.getStatus().getCode().name());
            return gate.refuse(call, Caller.UNKNOWN, refusal);
        }
        if (local != null) {
            local.identified(caller);
        }
        return gate.enter(call, headers, next, connection, caller);
    }
}
