package dev.synod.node.agent;

import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The stream that carries short writes and releases to one member. Calls of their own would take a fifth more
 * processor time at the agent. The first such call opens the stream, and it is used when the member has
 * accepted it; members before release 0.10.0 refuse it. Used on the event loop.
 */
final class SharedCalls extends ClientCall.Listener<ExchangeCallsResponse> {
    /**
     * A member never refuses a message of up to 1,024 bytes for lack of memory, which would end all calls of
     * the stream. The rest is for the other fields.
     */
    static final int REQUEST_BYTES_MAX = 896;

    /**
     * They do not wait for other clients, and their responses are short. A request for a lock would lose its
     * place in the queue whenever the stream ends.
     */
    static final Set<String> METHODS = Set.of("LockService/ReleaseLock", "ElectionService/Proclaim",
            "ElectionService/Resign", "ValueService/PutValue", "ValueService/DeleteValue");

    /**
     * With more, separate calls could overtake these. HTTP/2 sends 16 KiB of a stream at a time, and a member
     * stops reading a stream that has 32 KiB of unsent responses.
     */
    static final int OPEN_MAX = 4;

    private final ManagedChannel channel;
    private final Map<Long, Call> open = new HashMap<>();
    /** Stays set if the member has refused it, so that it is not asked for each call. */
    private @Nullable ClientCall<ExchangeCallsRequest, ExchangeCallsResponse> stream;
    private boolean accepted;
    private boolean retired;
    private long lastId;
    /** Whether the stream takes no call until it has sent everything. */
    private boolean draining;

    SharedCalls(ManagedChannel channel) {
        this.channel = channel;
    }

    /** Whether a call can use the stream now. */
    boolean isReady() {
        if (retired) {
            return false;
        }
        if (stream == null) {
            stream = channel.newCall(CallServiceGrpc.getExchangeCallsMethod(),
                    CallOptions.DEFAULT.withOnReadyThreshold(1)); // ready only without unsent bytes
            stream.start(this, new Metadata());
            stream.request(Integer.MAX_VALUE);
        }
        if (stream.isReady()) {
            draining = false;
        }
        return accepted && !draining && open.size() < OPEN_MAX;
    }

    /** Notes a separate call. Later calls would overtake it if they joined unsent ones in the stream. */
    void bypassed() {
        draining = true;
    }

    /** A unary call in the stream, which must be ready. Its headers are ignored. */
    ClientCall<byte[], byte[]> newCall(String method, long application, @Nullable Deadline deadline) {
        var request = ExchangeCallsRequest.newBuilder().setCallId(++lastId).setMethod(method)
                .setApplication(application);
        if (deadline != null) {
            long nanos = Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS));
            request.setTimeout(Duration.newBuilder().setSeconds(nanos / 1_000_000_000)
                    .setNanos((int) (nanos % 1_000_000_000)));
        }
        return new Call(request);
    }

    /** Ends the stream after its open calls, which can be cancelled until then. */
    void retire() {
        retired = true;
        endIfRetired();
    }

    private void endIfRetired() {
        if (retired && open.isEmpty() && stream != null) {
            stream.halfClose();
            stream = null;
        }
    }

    private void send(ExchangeCallsRequest.Builder message) {
        Objects.requireNonNull(stream).sendMessage(message.build());
    }

    @Override
    public void onHeaders(Metadata headers) {
        accepted = true;
        // After GOAWAY, answers in this stream would hide from the core that new calls may not arrive.
        channel.notifyWhenStateChanged(ConnectivityState.READY, this::retire);
    }

    @Override
    public void onMessage(ExchangeCallsResponse response) {
        Call call = open.remove(response.getCallId());
        if (call != null) {
            endIfRetired();
            call.answered(response);
        }
    }

    /** The status is not about the open calls: each of them may have taken effect. */
    @Override
    public void onClose(Status status, Metadata trailers) {
        if (accepted) {
            accepted = false;
            stream = null;
        }
        Status lost =
                Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(status.getCause());
        List<Call> calls = List.copyOf(open.values());
        open.clear();
        calls.forEach(call -> call.listener.onClose(lost, new Metadata()));
    }

    private final class Call extends ClientCall<byte[], byte[]> {
        private final ExchangeCallsRequest.Builder request;
        private Listener<byte[]> listener = new Listener<>() {};

        Call(ExchangeCallsRequest.Builder request) {
            this.request = request;
        }

        @Override
        public void start(Listener<byte[]> answers, Metadata headers) {
            listener = answers;
        }

        @Override
        public void sendMessage(byte[] message) {
            open.put(request.getCallId(), this);
            send(request.setRequest(UnsafeByteOperations.unsafeWrap(message)));
        }

        @Override
        public void request(int messages) {}

        @Override
        public void halfClose() {}

        /** Reports no end, because the core has already forgotten the call. */
        @Override
        public void cancel(@Nullable String why, @Nullable Throwable cause) {
            if (open.remove(request.getCallId()) != null) {
                send(ExchangeCallsRequest.newBuilder().setCallId(request.getCallId()));
                draining = true; // its bytes may be unsent, although it no longer counts as open
                endIfRetired();
            }
        }

        void answered(ExchangeCallsResponse response) {
            if (!response.hasError()) {
                listener.onMessage(response.getResponse().toByteArray());
                listener.onClose(Status.OK, new Metadata());
                return;
            }
            try {
                StatusRuntimeException error =
                        StatusProto.toStatusRuntimeException(
                                com.google.rpc.Status.parseFrom(response.getError()));
                listener.onClose(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
            } catch (InvalidProtocolBufferException damaged) {
                listener.onClose(Status.INTERNAL.withDescription("its error cannot be decoded"),
                        new Metadata());
            }
        }
    }
}
