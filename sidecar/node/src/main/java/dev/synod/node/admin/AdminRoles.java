package dev.synod.node.admin;

import dev.synod.admin.v1.AdminServiceGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Requires a role for each administrative call. The certificate of a member is sufficient for calls that only
 * read, because a member already has the whole state and every status. It is the only certificate that a
 * person in the pod of a member can use.
 */
public final class AdminRoles implements ServerInterceptor {
    private static final Set<String> LOOKING = Stream.of(
            AdminServiceGrpc.getGetStatusMethod(), AdminServiceGrpc.getConfirmStatusMethod(),
            AdminServiceGrpc.getGetDigestMethod(), AdminServiceGrpc.getStreamBackupMethod(),
            AdminServiceGrpc.getGetMetricsMethod(), AdminServiceGrpc.getListTroublesMethod())
            .map(MethodDescriptor::getFullMethodName).collect(Collectors.toUnmodifiableSet());

    private final ServerInterceptor lookers;
    private final ServerInterceptor actors;

    /**
     * Combines two checks.
     *
     * @param lookers checks the clients of calls that only read
     * @param actors checks the clients of calls that change something, and of unknown calls
     */
    public AdminRoles(ServerInterceptor lookers, ServerInterceptor actors) {
        this.lookers = lookers;
        this.actors = actors;
    }

    /** Whether the method with this full name only reads. */
    static boolean isLooking(String method) {
        return LOOKING.contains(method);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        ServerInterceptor check = isLooking(method) ? lookers : actors;
        return check.interceptCall(call, headers, next);
    }
}
