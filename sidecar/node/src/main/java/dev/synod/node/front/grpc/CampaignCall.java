package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.member.Answer;
import dev.synod.member.MemberEffects.ClaimNotice;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.Feed;
import dev.synod.state.Cause;
import dev.synod.state.Command;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The stream of a campaign. If it breaks, the reports stop, but the candidate still stands in the election.
 */
final class CampaignCall {
    private final UnaryCalls calls;
    private final Feed<CampaignResponse> feed;
    /** Notices without a revision wait until one has been read, and later notices wait for them. */
    private final OrderedSteps steps = new OrderedSteps();
    private Coordinator.@Nullable Registration registration;
    private boolean over;

    CampaignCall(ServerCallStreamObserver<CampaignResponse> out, Backlog backlog, UnaryCalls calls) {
        this.calls = calls;
        this.feed = new Feed<>(out, backlog, this::close);
    }

    void begin(Coordinator coordinator, Command.Campaign command) {
        if (over) {
            return; // the call was cancelled while its session was looked up
        }
        registration = coordinator.stand(command, calls.firstTimeout(), this::hear, this::end);
        if (over) {
            registration.close();
        }
    }

    /** Ends a campaign that could not start. */
    void fail(StatusRuntimeException why) {
        feed.fail(why);
    }

    private void hear(ClaimNotice notice) {
        var response = CampaignResponse.newBuilder();
        switch (notice) {
            case ClaimNotice.Queued n -> {
                response.getQueuedBuilder().setPosition(n.position());
                tell(response, calls.revision(), false);
            }
            case ClaimNotice.Granted n -> {
                response.getElectedBuilder().setFencingToken(n.token());
                // A token is the revision of its grant.
                tell(response, CompletableFuture.completedFuture(n.token()), false);
            }
            case ClaimNotice.Left n -> {
                response.getDeposedBuilder().setFencingToken(n.token()).setCause(Views.cause(n.cause()));
                tell(response, calls.revision(), n.cause() != Cause.TRANSFERRED);
            }
        }
    }

    private void tell(CampaignResponse.Builder response, CompletableFuture<Long> revision, boolean last) {
        steps.then(revision, at -> {
            feed.add(response.setRevision(at).build(), 1, at);
            if (last) {
                feed.complete();
            }
        });
    }

    private void end(Answer answer) {
        steps.then(() -> {
            try {
                throw UnaryCalls.unexpected(UnaryCalls.replied(answer));
            } catch (RuntimeException e) {
                feed.fail(UnaryCalls.status(e));
            }
        });
    }

    private void close() {
        over = true;
        if (registration != null) {
            registration.close();
        }
    }
}
