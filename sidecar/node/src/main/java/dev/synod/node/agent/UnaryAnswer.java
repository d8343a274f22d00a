package dev.synod.node.agent;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Passes the answer of a member to the application together with its status, as a member's own services do.
 * If there is no memory for the answer of a read, the read is started again. A status that came later would
 * end that second attempt.
 */
final class UnaryAnswer extends SimpleForwardingServerCall<byte[], byte[]> {
    private final Runnable answered;
    private byte @Nullable [] answer;

    UnaryAnswer(ServerCall<byte[], byte[]> call, Runnable answered) {
        super(call);
        this.answered = answered;
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(byte[] message) {
        answer = message;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        answered.run();
        byte[] whole = answer;
        answer = null;
        if (status.isOk() && whole != null) {
            super.sendHeaders(new Metadata());
            super.sendMessage(whole);
        }
        super.close(status, trailers);
    }
}
