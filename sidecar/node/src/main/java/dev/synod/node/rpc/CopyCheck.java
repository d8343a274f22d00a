package dev.synod.node.rpc;

import dev.synod.claim.PodStanding;
import dev.synod.claim.Standing;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.ErrorReason;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps a pod out of elections while it is a copy, or has left its workload. All ways to campaign lead
 * through this call. Use it on the event loop.
 *
 * <p>A new campaign gets a temporary error, so that clients wait as they do behind another leader, and the
 * application keeps running. An open campaign is only asked to resign, because its client must end its work
 * first. It is not closed, because an earlier client would stay a candidate, and not learn of its election.
 *
 * @see ErrorReason#ERROR_REASON_POD_IS_COPY
 */
final class CopyCheck implements ServerInterceptor {
    private static final CampaignResponse REQUEST = CampaignResponse.newBuilder()
            .setResignRequested(CampaignResponse.ResignRequested.newBuilder().setMessage(PodStanding.OF_COPY))
            .build();

    private final PodStanding standing;
    /** The campaigns that have had a response. The limits of calls bound their number. */
    private final Set<OpenCampaign<?, ?>> campaigns = new HashSet<>();

    CopyCheck(PodStanding standing) {
        this.standing = standing;
    }

    void standingChanged() {
        List.copyOf(campaigns).forEach(OpenCampaign::check);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        if (!call.getMethodDescriptor().getFullMethodName()
                .equals(ElectionServiceGrpc.getCampaignMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        if (standing.current() == Standing.COPY) {
            StatusRuntimeException refusal = Errors.podIsCopy();
            call.close(refusal.getStatus(),
                    Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
            return new ServerCall.Listener<>() {};
        }
        var campaign = new OpenCampaign<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(campaign, headers)) {
            @Override
            public void onCancel() {
                campaign.end();
                super.onCancel();
            }
        };
    }

    private final class OpenCampaign<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private boolean isAsked;
        private boolean isOver;

        OpenCampaign(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendMessage(R message) {
            super.sendMessage(message);
            if (!isOver) {
                campaigns.add(this);
                check();
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            end();
            super.close(status, trailers);
        }

        void end() {
            isOver = true;
            campaigns.remove(this);
        }

        void check() {
            boolean wasAsked = isAsked;
            isAsked = standing.current() == Standing.COPY;
            if (isAsked && !wasAsked && !isOver) {
                // An agent forwards messages as bytes.
                super.sendMessage(getMethodDescriptor().parseResponse(REQUEST.toByteString().newInput()));
            }
        }
    }
}
