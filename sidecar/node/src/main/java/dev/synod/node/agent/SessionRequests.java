package dev.synod.node.agent;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import dev.synod.agent.AgentEffect;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.Opaque;
import dev.synod.agent.SessionMessage;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.GetSessionRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.member.SessionStatus;
import dev.synod.node.rpc.SessionKeyFilter;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/** The requests about sessions that an agent makes itself, and the protos of {@link SessionMessage}s. */
final class SessionRequests {
    /** The member limits it to the TTL. */
    private static final Duration GRACE_MAX = Durations.fromHours(1);

    private record LostClaim(AttachSessionResponse notice) implements Opaque {}

    private SessionRequests() {}

    static MemberRequest<?> readGeneration(CoreDriver driver, Link link, AgentEffect.ReadGeneration read) {
        var request = new MemberRequest<>(driver, read.request(), link,
                sendingBytes(SessionServiceGrpc.getGetSessionMethod()), null,
                (_, answer) -> driver.happened(new AgentEvent.GenerationRead(
                        read.request(), answer.getSession().getAttachGeneration())));
        request.start(new Metadata(),
                GetSessionRequest.newBuilder().setSessionId(read.session()).build().toByteArray());
        request.halfClose();
        return request;
    }

    static MemberRequest<?> attach(CoreDriver driver, Link link, AgentEffect.AttachSession attach) {
        var request = new MemberRequest<>(driver, attach.request(), link,
                sendingBytes(SessionServiceGrpc.getAttachSessionMethod()), null, (_, response) -> {
                    SessionMessage message = message(response);
                    if (message != null) {
                        driver.happened(
                                new AgentEvent.Heard(attach.request(), response.getRevision(), message));
                    }
                });
        AttachSessionRequest.Builder first = AttachSessionRequest.newBuilder();
        first.getAttachBuilder().setSessionId(attach.session())
                .setSecret(ByteString.copyFrom(attach.secret().array())).setOnDisconnectGrace(GRACE_MAX);
        request.start(SessionKeyFilter.headers(attach.application()), first.build().toByteArray());
        request.readOn(Integer.MAX_VALUE - 1);
        return request;
    }

    static byte[] heartbeat(long sequence) {
        AttachSessionRequest.Builder request = AttachSessionRequest.newBuilder();
        request.getHeartbeatBuilder().setSequence(sequence);
        return request.build().toByteArray();
    }

    private static <R> MethodDescriptor<byte[], R> sendingBytes(MethodDescriptor<?, R> method) {
        return method.toBuilder(Forwarding.BYTES, method.getResponseMarshaller()).build();
    }

    /** Null if it means nothing to the core. A member that drains also reports that it is not ready. */
    private static @Nullable SessionMessage message(AttachSessionResponse response) {
        return switch (response.getMessageCase()) {
            case ATTACHED -> {
                var m = response.getAttached();
                yield new SessionMessage.Attached(m.getSessionNumber(), m.getAttachGeneration(),
                        Durations.toNanos(m.getTtl()), status(m.getState()),
                        Durations.toNanos(m.getGuaranteedFor()));
            }
            case HEARTBEAT_REPLY -> {
                var m = response.getHeartbeatReply();
                yield new SessionMessage.HeartbeatReply(
                        m.getSequence(), status(m.getState()), Durations.toNanos(m.getGuaranteedFor()));
            }
            case STATE_CHANGE -> {
                var m = response.getStateChange();
                yield new SessionMessage.StateChange(status(m.getState()),
                        Durations.toNanos(m.getGuaranteedFor()), m.getCause() == Cause.CAUSE_SESSION_CLOSED);
            }
            case CLAIM_LOST, REVOKED -> new SessionMessage.ClaimLost(new LostClaim(response));
            case DRAINING, MESSAGE_NOT_SET -> null;
        };
    }

    static AttachSessionResponse response(SessionMessage message, long revision) {
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder().setRevision(revision);
        switch (message) {
            case SessionMessage.Attached m -> response.getAttachedBuilder()
                    .setSessionNumber(m.number()).setAttachGeneration(m.generation())
                    .setTtl(Durations.fromNanos(m.ttlNanos())).setState(state(m.status()))
                    .setGuaranteedFor(Durations.fromNanos(m.guaranteedNanos()));
            case SessionMessage.HeartbeatReply m -> response.getHeartbeatReplyBuilder()
                    .setSequence(m.sequence()).setState(state(m.status()))
                    .setGuaranteedFor(Durations.fromNanos(m.guaranteedNanos()));
            case SessionMessage.StateChange m -> {
                var change = response.getStateChangeBuilder().setState(state(m.status()))
                        .setGuaranteedFor(Durations.fromNanos(m.guaranteedNanos()));
                if (m.status() == SessionStatus.EXPIRED) {
                    change.setCause(m.closed() ? Cause.CAUSE_SESSION_CLOSED : Cause.CAUSE_SESSION_EXPIRED);
                }
            }
            case SessionMessage.ClaimLost m ->
                    response.mergeFrom(((LostClaim) m.notice()).notice()).setRevision(revision);
        }
        return response.build();
    }

    /** Nothing is guaranteed in a state that this release does not know. */
    private static SessionStatus status(SessionState state) {
        return switch (state) {
            case SESSION_STATE_ACTIVE -> SessionStatus.ACTIVE;
            case SESSION_STATE_SUSPENDED -> SessionStatus.SUSPENDED;
            case SESSION_STATE_EXPIRED -> SessionStatus.EXPIRED;
            case SESSION_STATE_MOVED -> SessionStatus.MOVED;
            case SESSION_STATE_JEOPARDY, SESSION_STATE_UNSPECIFIED, UNRECOGNIZED -> SessionStatus.JEOPARDY;
        };
    }

    private static SessionState state(SessionStatus status) {
        return SessionState.valueOf("SESSION_STATE_" + status.name());
    }
}
