package dev.synod.client;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The streams of calls of a scripted sidecar. Each call in a stream becomes a gRPC call to the sidecar. */
final class ScriptedCalls {
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    };

    /** The methods of the calls that came over streams. */
    final List<String> methods = new CopyOnWriteArrayList<>();

    private final Supplier<String> endpoint;
    private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean allowed;
    private volatile @Nullable ManagedChannel channel;

    ScriptedCalls(Supplier<String> endpoint) {
        this.endpoint = endpoint;
    }

    /** Accepts streams from now on. */
    void allow() {
        channel = Grpc.newChannelBuilder(endpoint.get(), InsecureChannelCredentials.create()).build();
        allowed = true;
    }

    int open() {
        return streams.size();
    }

    /** Breaks all streams. */
    void cut() {
        end(Status.UNAVAILABLE.withDescription("cut").asRuntimeException());
    }

    /** Ends all streams with this error. */
    void end(StatusRuntimeException error) {
        Metadata trailers = error.getTrailers() == null ? new Metadata() : error.getTrailers();
        streams.forEach(stream -> stream.close(error.getStatus(), trailers));
    }

    void close() {
        ManagedChannel opened = channel;
        if (opened != null) {
            opened.shutdownNow();
        }
    }

    ServerServiceDefinition service() {
        return ServerServiceDefinition.builder(CallServiceGrpc.getServiceDescriptor())
                .addMethod(CallServiceGrpc.getExchangeCallsMethod(), (call, headers) -> {
                    if (!allowed) {
                        call.close(Status.UNIMPLEMENTED, new Metadata());
                        return new ServerCall.Listener<>() {};
                    }
                    return new Stream(call, headers);
                }).build();
    }

    private final class Stream extends ServerCall.Listener<ExchangeCallsRequest> {
        private final ServerCall<ExchangeCallsRequest, ExchangeCallsResponse> stream;
        private final Metadata headers;
        private final Map<Long, ClientCall<byte[], byte[]>> calls = new ConcurrentHashMap<>();
        private boolean halfClosed;
        private boolean closed;

        Stream(ServerCall<ExchangeCallsRequest, ExchangeCallsResponse> stream, Metadata headers) {
            this.stream = stream;
            this.headers = headers;
            streams.add(this);
            stream.sendHeaders(new Metadata());
            stream.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(ExchangeCallsRequest message) {
            if (message.getMethod().isEmpty()) {
                ClientCall<byte[], byte[]> open = calls.get(message.getCallId());
                if (open != null) {
                    open.cancel("cancelled over the stream", null);
                }
                return;
            }
            methods.add(message.getMethod());
            MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(BYTES, BYTES)
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("synod.coordination.v1." + message.getMethod()).build();
            ClientCall<byte[], byte[]> call =
                    Objects.requireNonNull(channel).newCall(method, CallOptions.DEFAULT);
            calls.put(message.getCallId(), call);
            var same = new Metadata();
            Metadata.Key<String> authorization =
                    Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
            String token = headers.get(authorization);
            if (token != null) {
                same.put(authorization, token);
            }
            call.start(new ClientCall.Listener<>() {
                private byte[] response = {};

                @Override
                public void onMessage(byte[] bytes) {
                    response = bytes;
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    var result = ExchangeCallsResponse.newBuilder().setCallId(message.getCallId());
                    send(status.isOk()
                            ? result.setResponse(ByteString.copyFrom(response)).build()
                            : result.setError(StatusProto
                                    .fromStatusAndTrailers(status, trailers).toByteString()).build());
                    calls.remove(message.getCallId());
                    closeIfDone();
                }
            }, same);
            call.request(2);
            call.sendMessage(message.getRequest().toByteArray());
            call.halfClose();
        }

        private synchronized void send(ExchangeCallsResponse message) {
            if (!closed) {
                stream.sendMessage(message);
            }
        }

        synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                streams.remove(this);
                stream.close(status, trailers);
            }
        }

        @Override
        public synchronized void onHalfClose() {
            halfClosed = true;
            closeIfDone();
        }

        private synchronized void closeIfDone() {
            if (halfClosed && calls.isEmpty()) {
                close(Status.OK, new Metadata());
            }
        }

        @Override
        public synchronized void onCancel() {
            closed = true;
            streams.remove(this);
        }
    }
}
