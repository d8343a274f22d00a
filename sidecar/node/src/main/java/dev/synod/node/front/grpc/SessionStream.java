package dev.synod.node.front.grpc;

import com.google.protobuf.Duration;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.AttachSessionResponse.HeartbeatReply;
import dev.synod.coordination.v1.AttachSessionResponse.StateChange;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.SessionState;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.member.MemberEffects.SessionNotice;
import dev.synod.member.SessionStatus;
import dev.synod.node.access.Caller;
import dev.synod.node.core.Coordinator;
import dev.synod.node.core.Coordinator.Standing;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.Callers;
import dev.synod.node.rpc.Connection;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.Feed;
import dev.synod.node.rpc.Presence;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.Command;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The stream between an application and its sidecar. The sidecar requests heartbeats one by one. So it does
 * not receive heartbeats of an application that does not read the replies, and the session of that
 * application ends.
 */
final class SessionStream implements StreamObserver<AttachSessionRequest> {
    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final AttachedSessions attachments;
    private final ServerCallStreamObserver<AttachSessionResponse> out;
    private final Feed<AttachSessionResponse> feed;
    private final OrderedSteps steps = new OrderedSteps();
    private final Presence presence;
    private final Caller caller = Callers.current();
    private @Nullable Attachment attachment;
    /** The number of messages that were given to the feed. */
    private long sent;
    private boolean attaching;
    private boolean gone;

    SessionStream(ServerCallStreamObserver<AttachSessionResponse> out, Backlog backlog,
            Coordinator coordinator, UnaryCalls calls, AttachedSessions attachments) {
        this.out = out;
        this.coordinator = coordinator;
        this.calls = calls;
        this.attachments = attachments;
        this.presence = new Presence(calls.keyFilter());
        this.feed = new Feed<>(out, backlog, this::leave);
        out.disableAutoRequest();
        out.request(1);
    }

    // From the application.

    @Override
    public void onNext(AttachSessionRequest request) {
        if (gone) {
            return;
        }
        switch (request.getMessageCase()) {
            case ATTACH -> attach(request.getAttach());
            case HEARTBEAT -> heartbeat(request.getHeartbeat());
            case MESSAGE_NOT_SET -> fail(Errors.malformed("""
                    a message of AttachSession is empty; set attach in the first message, and heartbeat in \
                    later ones"""));
        }
    }

    @Override
    public void onError(Throwable error) {
        leave();
    }

    @Override
    public void onCompleted() {
        presence.saysGoodbye();
        leave();
        feed.complete();
    }

    private void attach(AttachSessionRequest.Attach attach) {
        if (attaching) {
            fail(Errors.malformed("the stream has a second attach; open a separate stream for each session"));
            return;
        }
        attaching = true;
        CompletableFuture<Attachment> attached = calls.ask(fields -> {
            long session = fields.any(attach.getSessionId());
            java.time.Duration grace = SessionService.grace(
                    fields, attach.hasOnDisconnectGrace(), attach.getOnDisconnectGrace());
            if (session == SessionIds.ENDED) {
                throw Errors.sessionEnded();
            }
            var command = new Command.AttachSession(session, Secrets.hash(attach.getSecret()));
            return attachments.attach(fields.checked(command), grace, fields.keyFilter(), caller);
        });
        Uncaught.whenDone(attached, (done, error) -> {
            if (error != null || done == null) {
                fail(UnaryCalls.status(error == null ? UnaryCalls.unexpected("nothing") : error));
            } else if (gone) {
                attachments.disconnected(done); // the client may rely on a guarantee of another sidecar
            } else {
                join(done);
            }
        });
    }

    private void join(Attachment joined) {
        attachment = joined;
        attachments.heard(joined);
        withStanding(joined, standing -> {
            AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
            response.getAttachedBuilder()
                    .setAttachGeneration(joined.generation)
                    .setTtl(Views.millis(joined.ttlMillis))
                    .setState(state(standing.status()))
                    .setGuaranteedFor(Views.duration(standing.guaranteedFor()))
                    .setSessionNumber(joined.session);
            send(response, standing.revision());
        });
        joined.join(this);
        out.request(1);
    }

    private void heartbeat(AttachSessionRequest.Heartbeat heartbeat) {
        Attachment alive = attachment;
        if (alive == null) {
            fail(Errors.malformed(
                    "the stream has a heartbeat before attach; set attach in the first message"));
            return;
        }
        attachments.heard(alive);
        presence.heartbeat(heartbeat);
        withStanding(alive, standing -> {
            out.request(1);
            send(reply(heartbeat.getSequence(), standing), standing.revision());
        });
    }

    /** See {@link Connection.Session#heartbeat}. */
    void heartbeat(Attachment alive, long sequence, long received, Predicate<AttachSessionResponse> beside) {
        if (gone) {
            return;
        }
        attachments.heard(alive);
        withStanding(alive, standing -> {
            AttachSessionResponse.Builder reply = reply(sequence, standing).setRevision(standing.revision());
            if (received != sent || !beside.test(reply.build())) {
                send(reply, standing.revision());
            }
        });
    }

    private AttachSessionResponse.Builder reply(long sequence, Standing standing) {
        return AttachSessionResponse.newBuilder().setHeartbeatReply(HeartbeatReply.newBuilder()
                .setSequence(sequence)
                .setSocketDiffers(presence.socketDiffers())
                .setState(state(standing.status()))
                .setGuaranteedFor(Views.duration(standing.guaranteedFor())).build());
    }

    // To the application.

    /** Reports a new state of the session. */
    void changed(SessionStatus status, boolean closed) {
        boolean last = status == SessionStatus.EXPIRED || status == SessionStatus.MOVED;
        if (!last && attachment != null) {
            withStanding(attachment, standing -> send(
                    stateChange(standing.status(), standing.guaranteedFor()), standing.revision()));
            return;
        }
        AttachSessionResponse.Builder response = stateChange(status, java.time.Duration.ZERO);
        if (status == SessionStatus.EXPIRED) {
            response.getStateChangeBuilder().setCause(
                    closed ? Cause.CAUSE_SESSION_CLOSED : Cause.CAUSE_SESSION_EXPIRED);
        }
        say(response);
        steps.then(feed::complete);
    }

    private static AttachSessionResponse.Builder stateChange(SessionStatus status,
            java.time.Duration guaranteedFor) {
        return AttachSessionResponse.newBuilder().setStateChange(StateChange.newBuilder()
                .setState(state(status)).setGuaranteedFor(Views.duration(guaranteedFor)));
    }

    /** Reports that the session lost a claim. */
    void lost(SessionNotice.ClaimLost notice) {
        Namespace namespace = Namespace.of(notice.name());
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
        response.getClaimLostBuilder()
                .setKind(notice.election() ? ClaimKind.CLAIM_KIND_ELECTION : ClaimKind.CLAIM_KIND_LOCK)
                .setNamespace(namespace.name())
                .setName(namespace.shown(notice.name()))
                .setOwnerId(notice.owner())
                .setFencingToken(notice.token())
                .setCause(Views.cause(notice.cause()))
                .setReason(notice.reason());
        say(response);
    }

    /** Reports the tokens of the grants and keys that the client may no longer have. */
    void revoked(List<Long> tokens) {
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
        response.getRevokedBuilder().addAllTokens(tokens);
        say(response);
    }

    /** Reports that the process will stop soon. */
    void draining(java.time.Duration stopsWithin) {
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
        Duration within = Views.duration(stopsWithin);
        response.getDrainingBuilder().setStopsWithin(within);
        say(response);
    }

    void fail(StatusRuntimeException status) {
        steps.then(() -> feed.fail(status));
    }

    private void say(AttachSessionResponse.Builder response) {
        steps.then(calls.revision(), at -> send(response, at));
    }

    private void send(AttachSessionResponse.Builder response, long revision) {
        sent++;
        feed.add(response.setRevision(revision).build(), 1, revision);
    }

    /** Reports the current state of the session, before anything that happens in the meantime. */
    private void withStanding(Attachment of, Consumer<Standing> report) {
        steps.then(coordinator.standing(of.session), standing -> {
            if (standing != null) {
                report.accept(standing);
            } else if (!of.over) {
                feed.fail(Errors.failed(new Answer.Failed(Failure.SESSION_NOT_ATTACHED, false, null, 0)));
            }
        });
    }

    /** Detaches the session, whose stream has ended, unless the session has ended too. */
    private void leave() {
        if (!gone) {
            gone = true;
            Attachment joined = attachment;
            if (joined != null) {
                presence.ended(hasLeft -> {
                    if (hasLeft) {
                        attachments.left(joined);
                    } else {
                        attachments.disconnected(joined);
                    }
                });
            }
        }
    }

    private static SessionState state(SessionStatus status) {
        return switch (status) {
            case ACTIVE -> SessionState.SESSION_STATE_ACTIVE;
            case SUSPENDED -> SessionState.SESSION_STATE_SUSPENDED;
            case JEOPARDY -> SessionState.SESSION_STATE_JEOPARDY;
            case EXPIRED -> SessionState.SESSION_STATE_EXPIRED;
            case MOVED -> SessionState.SESSION_STATE_MOVED;
        };
    }
}
