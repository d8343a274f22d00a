package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.SessionState;
import io.grpc.stub.StreamObserver;

/** A session for a test, with its stream. */
public record AttachedSession(
        long id, CreateSessionResponse created, StreamObserver<AttachSessionRequest> requests,
        Received<AttachSessionResponse> received) {

    public void heartbeat(long sequence) {
        requests.onNext(AttachSessionRequest.newBuilder()
                .setHeartbeat(AttachSessionRequest.Heartbeat.newBuilder().setSequence(sequence)).build());
    }

    /** The next message, except the notices of a short suspension, which any stall of the machine causes. */
    public AttachSessionResponse next() {
        while (true) {
            AttachSessionResponse next = received.next();
            SessionState state = next.getStateChange().getState();
            if (state != SessionState.SESSION_STATE_SUSPENDED && state != SessionState.SESSION_STATE_ACTIVE) {
                return next;
            }
        }
    }

    /** The reply to a heartbeat, which must be the {@link #next} message. */
    public AttachSessionResponse.HeartbeatReply reply() {
        AttachSessionResponse next = next();
        if (!next.hasHeartbeatReply()) {
            throw new AssertionError("not the reply to a heartbeat but " + next);
        }
        return next.getHeartbeatReply();
    }
}
