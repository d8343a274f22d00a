package dev.synod.node.hold;

import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.ResignRequest;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** A hold of a leadership. Its campaign stays open after the grant, and reports the loss. */
final class ElectionHold extends Hold implements LocalStream.Receiver<CampaignResponse> {
    ElectionHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
    }

    @Override
    String subject() {
        return "the leadership of " + request.getElection();
    }

    @Override
    void claim() {
        command(client.stream(ElectionServiceGrpc.getCampaignMethod(), this),
                id -> CampaignRequest.newBuilder().setNamespace(session.namespace())
                        .setSessionId(session.id()).setRequest(id).setName(request.getElection())
                        .setCandidateId(owner.id()).setValue(request.getValue()).build());
    }

    @Override
    public void message(CampaignResponse message) {
        isConfirmed = true;
        long elected = message.getElected().getFencingToken();
        if (message.hasDeposed()) {
            lose(message.getDeposed().getCause(), "");
        } else if (token != 0 && token != elected) {
            lose(Cause.CAUSE_UNSPECIFIED, ""); // while the campaign was interrupted
        } else if (token == 0 && elected != 0) {
            cancelTimer();
            grant(elected);
        } else if (token == 0 && waitNanos != Long.MAX_VALUE) {
            later(this::timeOut, leftNanos());
        }
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        abandon();
        StatusRuntimeException why = error == null ? Status.UNAVAILABLE.asRuntimeException() : error;
        if (token == 0) {
            claimFailed(why);
        } else {
            verificationFailed(why);
        }
    }

    /** A repeated campaign reports the state of the candidate. */
    @Override
    void verify() {
        claim();
    }

    @Override
    void withdraw() {
        command(ElectionServiceGrpc.getResignMethod(),
                id -> ResignRequest.newBuilder().setNamespace(session.namespace()).setSessionId(session.id())
                        .setRequest(id).setName(request.getElection()).setCandidateId(owner.id()).build(),
                response -> withdrawn(), this::withdrawalFailed);
    }
}
