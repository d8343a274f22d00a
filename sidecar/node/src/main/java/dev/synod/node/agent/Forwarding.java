package dev.synod.node.agent;

import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.CallKind;
import dev.synod.node.rpc.Feed;
import dev.synod.node.rpc.Methods;
import dev.synod.node.rpc.Resumption;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.node.rpc.Uncaught;
import io.grpc.Context;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Services whose methods are forwarded to a member without decoding. */
final class Forwarding {
    static final Marshaller<byte[]> BYTES = new Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new Whole(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                // Without a length, the JDK would allocate 16 KiB for each message.
                return stream instanceof KnownLength
                        ? stream.readNBytes(stream.available())
                        : stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException("a message could not be read", e);
            }
        }
    };

    /** gRPC would copy any other stream through a new buffer of 8 KiB. */
    private static final class Whole extends ByteArrayInputStream implements Drainable {
        Whole(byte[] message) {
            super(message);
        }

        @Override
        public int drainTo(OutputStream out) throws IOException {
            return (int) transferTo(out);
        }
    }

    private final CoreDriver driver;
    private final Supplier<SessionKeyFilter> application;
    private final Backlog backlog;
    private final DefaultNamespace namespace;
    private final CallWindow window;
    private final StreamAnswers.Copies copies = new StreamAnswers.Copies();

    /**
     * Forwards calls as the core of {@code driver} decides.
     *
     * @param application returns the application of the current call
     */
    Forwarding(CoreDriver driver, Supplier<SessionKeyFilter> application, Backlog backlog,
            DefaultNamespace namespace) {
        this.namespace = namespace;
        this.driver = driver;
        this.application = application;
        this.backlog = backlog;
        this.window = new CallWindow(driver::callsMax);
    }

    /** Forwards all methods of a service, except for those that {@code own} implements. */
    ServerServiceDefinition service(ServiceDescriptor service, ServerMethodDefinition<?, ?>... own) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        for (MethodDescriptor<?, ?> method : service.getMethods()) {
            methods.add(definition(method, own));
        }
        var descriptor = ServiceDescriptor.newBuilder(service.getName())
                .setSchemaDescriptor(service.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        var definition = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }

    private ServerMethodDefinition<?, ?> definition(MethodDescriptor<?, ?> method,
            ServerMethodDefinition<?, ?>[] own) {
        for (ServerMethodDefinition<?, ?> mine : own) {
            if (isSame(mine.getMethodDescriptor(), method)) {
                return mine;
            }
        }
        MethodDescriptor<byte[], byte[]> inBytes = method.toBuilder(BYTES, BYTES).build();
        return ServerMethodDefinition.create(inBytes, new Handler(inBytes, method));
    }

    private static boolean isSame(MethodDescriptor<?, ?> one, MethodDescriptor<?, ?> other) {
        return one.getFullMethodName().equals(other.getFullMethodName());
    }

    /** Starts a call to a member. */
    private final class Handler implements ServerCallHandler<byte[], byte[]> {
        private final ForwardedMethod method;
        private final CallKind kind;
        private final UnaryOperator<byte[]> withNamespace;

        Handler(MethodDescriptor<byte[], byte[]> method, MethodDescriptor<?, ?> typed) {
            this.method = new ForwardedMethod(method, new Summaries(typed));
            this.kind = Methods.of(method).kind();
            this.withNamespace = namespace.inField(this.method.namespaceTag());
        }

        /** A release only waits for earlier calls of its own application, which may need the lock. */
        private boolean usesWindow() {
            return kind == CallKind.RELEASE
                    ? window.delays(application.get().name())
                    : method.descriptor().getType() == MethodType.UNARY && kind != CallKind.ACQUIRE;
        }

        @Override
        public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> call, Metadata headers) {
            boolean resumes = Resumption.isStated(headers);
            ServerCallHandler<byte[], byte[]> handler = method.descriptor().getType() == MethodType.UNARY
                    ? ServerCalls.asyncUnaryCall((request, out) -> forward(call, resumes, request, out))
                    : ServerCalls
                            .asyncServerStreamingCall((request, out) -> forward(call, resumes, request, out));
            return handler.startCall(call, headers);
        }

        private void forward(ServerCall<byte[], byte[]> call, boolean resumes, byte[] request,
                StreamObserver<byte[]> answers) {
            var out = (ServerCallStreamObserver<byte[]>) answers;
            var ended = new CompletableFuture<Boolean>();
            ServerCall<byte[], byte[]> app;
            if (method.descriptor().getType() == MethodType.UNARY) {
                out.setOnCancelHandler(() -> ended.complete(true));
                app = new UnaryAnswer(call, () -> ended.complete(true));
            } else {
                var feed = new Feed<>(out, backlog, () -> ended.complete(true));
                app = new StreamAnswers(call, feed, method.summaries(), copies, application.get());
            }
            var forwarded = new ForwardedCall(driver, app, method, application.get(), resumes);
            Uncaught.then(ended, over -> forwarded.onCancel());
            forwarded.onMessage(withNamespace.apply(request));
            Runnable start = forwarded::onHalfClose;
            if (usesWindow()) {
                window.enter(application.get().name(), ended, Context.current().wrap(start));
            } else {
                start.run();
            }
        }
    }
}
