package dev.synod.node.front.http;

import com.google.protobuf.Descriptors;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import dev.synod.node.rpc.LocalCall;
import dev.synod.node.rpc.ServedApi;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The methods of the native API, by name, for calls from this process. */
final class Services {
    private static final String PACKAGE = "synod.coordination.v1.";

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final Attributes attributes;

    /**
     * All requests of the HTTP API count as one connection, because HTTP connections change with each
     * request.
     */
    Services(ServedApi api, ServedApi.Trust trust, Attributes attributes) {
        this.attributes = attributes;
        for (ServerServiceDefinition service : api.services()) {
            if (!service.getServiceDescriptor().getName().startsWith(PACKAGE)) {
                continue;
            }
            var guarded = ServerInterceptors.intercept(service, api.interceptors(trust));
            for (ServerMethodDefinition<?, ?> method : guarded.getMethods()) {
                methods.put(method.getMethodDescriptor().getFullMethodName().substring(PACKAGE.length()),
                        method);
            }
        }
    }

    /** The messages of a method such as {@code LockService/GetLock}; null if there is no such method. */
    Descriptors.@Nullable MethodDescriptor schema(String name) {
        ServerMethodDefinition<?, ?> method = methods.get(name);
        return method != null && method.getMethodDescriptor()
                .getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier supplier
                        ? supplier.getMethodDescriptor()
                        : null;
    }

    boolean isUnary(String name) {
        ServerMethodDefinition<?, ?> method = methods.get(name);
        return method != null && method.getMethodDescriptor().getType() == MethodType.UNARY;
    }

    /** Calls an existing unary method. A larger answer waits until {@code share} has space for it. */
    CompletableFuture<byte[]> call(String name, byte[] request, Metadata headers,
            @Nullable BodyMemory share) {
        ServerMethodDefinition<?, ?> method = methods.get(name);
        if (method == null) {
            throw new IllegalArgumentException("no method " + name);
        }
        var answer = new CompletableFuture<byte[]>();
        LocalCall<?, ?> call = LocalCall.start(method, UnsafeByteOperations.unsafeWrap(request), headers,
                attributes, Context.ROOT.withCancellation(), new Answer(answer, share));
        answer.whenComplete((bytes, error) -> {
            if (answer.isCancelled()) {
                call.cancel();
            } else {
                call.sent();
            }
        });
        return answer;
    }

    /** Completes the future of a call when there is space for its response. */
    private record Answer(CompletableFuture<byte[]> future, @Nullable BodyMemory share)
            implements
            LocalCall.Result {
        @Override
        public void succeeded(InputStream response) {
            if (share == null) {
                future.complete(LocalCall.bytes(response));
                return;
            }
            share.await(LocalCall.size(response), () -> {
                if (!future.isDone()) {
                    future.complete(LocalCall.bytes(response));
                }
            });
        }

        @Override
        public void failed(StatusRuntimeException why) {
            future.completeExceptionally(why);
        }
    }

    /** Calls a method by its generated descriptor. */
    <Q extends Message, R extends Message> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request,
            Parser<R> parser, Metadata headers, @Nullable BodyMemory share) {
        String name = method.getFullMethodName().substring(PACKAGE.length());
        CompletableFuture<byte[]> call = call(name, request.toByteArray(), headers, share);
        CompletableFuture<R> response = call.thenApply(bytes -> parse(parser, bytes));
        response.whenComplete((r, error) -> {
            if (response.isCancelled()) {
                call.cancel(false);
            }
        });
        return response;
    }

    private static <R> R parse(Parser<R> parser, byte[] bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the answer of a service has an invalid format", e);
        }
    }
}
