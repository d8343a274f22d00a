package dev.synod.node.agent;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import dev.synod.agent.AgentEffect;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.SessionMessage;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.transport.v1.Beat;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.Consumer;

/** The stream of a session to a member. Its heartbeats are {@link Beat}s if the link can carry them. */
final class MemberStream extends MemberRequest<AttachSessionResponse> {
    /** The member limits it to the TTL. */
    private static final Duration GRACE_MAX = Durations.fromHours(1);

    private final Consumer<Beat> answers = this::answered;
    private AttachSessionResponse.Attached attached = AttachSessionResponse.Attached.getDefaultInstance();
    private long received;

    /** Starts the stream. */
    MemberStream(CoreDriver driver, Link link, AgentEffect.AttachSession attach) {
        super(driver, attach.request(), link,
                SessionRequests.sendingBytes(SessionServiceGrpc.getAttachSessionMethod()), null,
                (_, response) -> {
                    SessionMessage message = SessionRequests.message(response);
                    if (message != null) {
                        driver.happened(
                                new AgentEvent.Heard(attach.request(), response.getRevision(), message));
                    }
                });
        AttachSessionRequest.Builder first = AttachSessionRequest.newBuilder();
        first.getAttachBuilder().setSessionId(attach.session())
                .setSecret(ByteString.copyFrom(attach.secret().array())).setOnDisconnectGrace(GRACE_MAX);
        start(SessionKeyFilter.headers(attach.application()), first.build().toByteArray());
        readOn(Integer.MAX_VALUE - 1);
    }

    void heartbeat(long sequence) {
        if (!link.send(Beat.newBuilder().setSequence(sequence).setSession(attached.getSessionNumber())
                .setGeneration(attached.getAttachGeneration()).setReceived(received).build())) {
            AttachSessionRequest.Builder request = AttachSessionRequest.newBuilder();
            request.getHeartbeatBuilder().setSequence(sequence);
            send(request.build().toByteArray());
        }
    }

    private void answered(Beat beat) {
        if (beat.getGeneration() == attached.getAttachGeneration() && beat.getReceived() == received) {
            super.onMessage(beat.getAnswer());
        }
    }

    @Override
    public void onMessage(AttachSessionResponse response) {
        received++;
        if (response.hasAttached()) {
            attached = response.getAttached();
            link.beating().put(attached.getSessionNumber(), answers);
        }
        super.onMessage(response);
    }

    @Override
    public void onClose(Status last, Metadata trailers) {
        link.beating().remove(attached.getSessionNumber(), answers);
        super.onClose(last, trailers);
    }
}
