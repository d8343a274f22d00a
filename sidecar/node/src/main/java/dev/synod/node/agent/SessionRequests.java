package dev.synod.node.agent;

import com.google.protobuf.util.Durations;
import dev.synod.agent.AgentEffect;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.Opaque;
import dev.synod.agent.SessionMessage;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.GetSessionRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.member.SessionStatus;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/** The requests about sessions that an agent makes itself, and the protos of {@link SessionMessage}s. */
final class SessionRequests {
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

    static <R> MethodDescriptor<byte[], R> sendingBytes(MethodDescriptor<?, R> method) {
        return method.toBuilder(Forwarding.BYTES, method.getResponseMarshaller()).build();
    }

    /** Null if it means nothing to the core. A member that drains also reports that it is not ready. */
    static @Nullable SessionMessage message(AttachSessionResponse response) {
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
