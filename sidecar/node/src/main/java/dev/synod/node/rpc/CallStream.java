package dev.synod.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.UnsafeByteOperations;
import com.google.rpc.Status;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One stream of calls. Used on the event loop. */
final class CallStream extends ServerCall.Listener<ExchangeCallsRequest> {
    /** Longer timeouts are shortened to a year, because their nanoseconds may not fit into a long. */
    private static final long TIMEOUT_SECONDS_MAX = TimeUnit.DAYS.toSeconds(365);

    /** The greatest length of an unknown name that the error repeats. */
    private static final int NAME_MAX = 100;

    private final CallStreams streams;
    private final ServerCall<ExchangeCallsRequest, ExchangeCallsResponse> stream;
    private final Metadata headers;
    private final StreamedCalls calls;
    private final Runnable readOn = this::readOn;
    private final Map<Long, Part> open = new HashMap<>();
    /** Calls whose responses may still be in the memory of this process. */
    private final ArrayDeque<LocalCall<?, ?>> unsent = new ArrayDeque<>();
    /** Whether the next message was requested and has not arrived. */
    private boolean reading;
    private boolean halfClosed;
    private boolean closed;

    CallStream(CallStreams streams, ServerCall<ExchangeCallsRequest, ExchangeCallsResponse> stream,
            Metadata headers) {
        this.streams = streams;
        this.stream = stream;
        this.headers = headers;
        this.calls = Connection.of(stream.getAttributes(), streams.limits()).streamed();
        stream.sendHeaders(new Metadata()); // the client waits for them before it uses the stream
        reading = true;
        stream.request(1);
    }

    /**
     * Requests the next message, unless the connection has too many open calls, or the client does not read
     * its responses. Errors do not count against the budget for answers, so without this, they would fill the
     * memory.
     */
    private void readOn() {
        if (!reading && !closed && stream.isReady() && calls.mayRead(readOn)) {
            reading = true;
            stream.request(1);
        }
    }

    @Override
    public void onMessage(ExchangeCallsRequest message) {
        reading = false;
        if (closed) {
            return;
        }
        Part known = open.get(message.getCallId());
        if (message.getMethod().isEmpty()) {
            if (known != null) {
                known.cancel();
            }
        } else if (known != null) {
            fail(Errors.malformed(
                    "call_id %s belongs to an open call; use another number for each call"
                            .formatted(message.getCallId())));
            return;
        } else {
            new Part(message.getCallId()).start(message);
        }
        readOn();
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        closeIfDone();
    }

    /** The socket has taken what was sent. */
    @Override
    public void onReady() {
        freeSent();
        readOn();
    }

    private void freeSent() {
        LocalCall<?, ?> call;
        while ((call = unsent.poll()) != null) {
            call.sent();
        }
    }

    @Override
    public void onComplete() {
        end();
    }

    @Override
    public void onCancel() {
        end();
    }

    private void end() {
        closed = true;
        calls.forget(readOn);
        List.copyOf(open.values()).forEach(Part::cancel);
        freeSent();
    }

    private void fail(StatusRuntimeException why) {
        closed = true;
        stream.close(why.getStatus(), CallAdmission.trailers(why));
        end();
    }

    private void closeIfDone() {
        if (halfClosed && open.isEmpty() && !closed) {
            closed = true;
            stream.close(io.grpc.Status.OK, new Metadata());
        }
    }

    /** One call of the stream. */
    private final class Part implements LocalCall.Result {
        private final long id;
        private @Nullable LocalCall<?, ?> call;
        private boolean ended;

        Part(long id) {
            this.id = id;
        }

        void start(ExchangeCallsRequest message) {
            ServerMethodDefinition<?, ?> method = streams.method(message);
            if (method == null) {
                String name = message.getMethod();
                String shown = name.length() > NAME_MAX ? name.substring(0, NAME_MAX) + "…" : name;
                failed(io.grpc.Status.UNIMPLEMENTED.withDescription(
                        "there is no unary method %s; use a name such as LockService/AcquireLock"
                                .formatted(shown))
                        .asRuntimeException());
                return;
            }
            open.put(id, this);
            calls.begins();
            call = LocalCall.start(method, message.getRequest(), headers, stream.getAttributes(),
                    context(message), this);
            if (ended) {
                sent(call);
            }
        }

        private CancellableContext context(ExchangeCallsRequest message) {
            Context part = PartialRequests.contextOfPart();
            if (!message.hasTimeout()) {
                return part.withCancellation();
            }
            Duration timeout = message.getTimeout();
            long nanos = TimeUnit.SECONDS.toNanos(Math.clamp(timeout.getSeconds(), 0, TIMEOUT_SECONDS_MAX))
                    + timeout.getNanos();
            return part.withDeadline(Deadline.after(nanos, TimeUnit.NANOSECONDS), streams.eventLoop());
        }

        @Override
        public void succeeded(InputStream response) {
            end(ExchangeCallsResponse.newBuilder()
                    .setResponse(UnsafeByteOperations.unsafeWrap(LocalCall.bytes(response))));
        }

        @Override
        public void failed(StatusRuntimeException why) {
            Status status = StatusProto.fromThrowable(why);
            if (status == null) {
                String text = why.getStatus().getDescription();
                status = Status.newBuilder().setCode(why.getStatus().getCode().value())
                        .setMessage(text == null ? "" : text).build();
            }
            ByteString error = status.toByteString();
            end(ExchangeCallsResponse.newBuilder().setError(error));
        }

        private void end(ExchangeCallsResponse.Builder result) {
            ended = true;
            leave();
            if (closed) {
                return;
            }
            stream.sendMessage(result.setCallId(id).build());
            LocalCall<?, ?> started = call;
            if (started != null) {
                sent(started);
            }
            readOn();
            closeIfDone();
        }

        /** Keeps the memory that is counted for the response until the socket has taken it. */
        private void sent(LocalCall<?, ?> started) {
            if (closed || stream.isReady()) {
                started.sent();
            } else {
                unsent.add(started);
            }
        }

        private void leave() {
            if (open.remove(id, this)) {
                calls.ends();
            }
        }

        void cancel() {
            leave();
            ended = true;
            if (call != null) {
                call.cancel();
            }
        }
    }
}
