package dev.synod.node.rpc;

import dev.synod.claim.PodStanding;
import dev.synod.claim.Standing;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/**
 * Refuses the campaigns of a pod that is a copy. All ways to campaign lead through this call. The error is
 * temporary, so that clients wait as they do behind another leader, and the application keeps running.
 *
 * @see ErrorReason#ERROR_REASON_POD_IS_COPY
 */
record CopyCheck(PodStanding standing) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        if (standing.current() != Standing.COPY || !call.getMethodDescriptor().getFullMethodName()
                .equals(ElectionServiceGrpc.getCampaignMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException refusal = Errors.podIsCopy();
        call.close(refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
        return new ServerCall.Listener<>() {};
    }
}
