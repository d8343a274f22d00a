package dev.synod.node.rpc;

import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The service for streams of calls. It passes each call through the interceptors to its method, so that
 * limits, rights and the audit log apply as if it had come by itself.
 */
final class CallStreams {
    private static final String PACKAGE = CallServiceGrpc.SERVICE_NAME.substring(
            0, CallServiceGrpc.SERVICE_NAME.lastIndexOf('.') + 1);

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final CallLimits limits;
    private final ScheduledExecutorService eventLoop;

    private CallStreams(CallLimits limits, ScheduledExecutorService eventLoop) {
        this.limits = limits;
        this.eventLoop = eventLoop;
    }

    /** Returns the service for calls to {@code services}. */
    static ServerServiceDefinition of(List<ServerServiceDefinition> services, CallLimits limits,
            ScheduledExecutorService eventLoop) {
        var streams = new CallStreams(limits, eventLoop);
        for (ServerServiceDefinition service : services) {
            if (service.getServiceDescriptor().getName().startsWith(PACKAGE)) {
                streams.add(service);
            }
        }
        return ServerServiceDefinition.builder(CallServiceGrpc.getServiceDescriptor())
                .addMethod(CallServiceGrpc.getExchangeCallsMethod(),
                        (call, headers) -> new CallStream(streams, call, headers))
                .build();
    }

    private void add(ServerServiceDefinition service) {
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            if (method.getMethodDescriptor().getType() == MethodType.UNARY) {
                methods.put(method.getMethodDescriptor().getFullMethodName().substring(PACKAGE.length()),
                        method);
            }
        }
    }

    /** The method that a message names; null if there is none. */
    @Nullable
    ServerMethodDefinition<?, ?> method(ExchangeCallsRequest message) {
        return methods.get(message.getMethod());
    }

    CallLimits limits() {
        return limits;
    }

    ScheduledExecutorService eventLoop() {
        return eventLoop;
    }
}
