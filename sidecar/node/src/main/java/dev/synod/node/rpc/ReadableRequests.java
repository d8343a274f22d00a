package dev.synod.node.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;

/**
 * Answers a request that cannot be decoded with a status. gRPC itself treats it as a server error: it logs a
 * stack trace, and the client receives no reason.
 */
public final class ReadableRequests {
    /** Replaces a message that could not be decoded. */
    record Unreadable(String why) {}

    private ReadableRequests() {}

    /** Returns the service with methods that only receive decoded requests. */
    public static ServerServiceDefinition of(ServerServiceDefinition service) {
        var methods = service.getMethods().stream().map(ReadableRequests::checked).toList();
        var descriptor = ServiceDescriptor.newBuilder(service.getServiceDescriptor().getName())
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        var checked = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(checked::addMethod);
        return checked.build();
    }

    private static <Q, R> ServerMethodDefinition<Object, R> checked(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                descriptor.toBuilder(reading(descriptor.getRequestMarshaller()),
                        descriptor.getResponseMarshaller()).build(),
                handler(method.getServerCallHandler()));
    }

    @SuppressWarnings("unchecked") // it only encodes messages that it has decoded
    private static <Q> Marshaller<Object> reading(Marshaller<Q> messages) {
        return new Marshaller<>() {
            @Override
            public InputStream stream(Object message) {
                return messages.stream((Q) message);
            }

            @Override
            public Object parse(InputStream bytes) {
                try {
                    return messages.parse(bytes);
                } catch (StatusRuntimeException e) {
                    Throwable cause = e.getCause() == null ? e : e.getCause();
                    return new Unreadable(String.valueOf(cause.getMessage()));
                }
            }
        };
    }

    @SuppressWarnings("unchecked") // handlers only use the attributes of the call
    private static <Q, R> ServerCallHandler<Object, R> handler(ServerCallHandler<Q, R> next) {
        return (call, headers) -> new Checking<>(call, next.startCall((ServerCall<Q, R>) call, headers));
    }

    private static final class Checking<Q, R> extends ServerCall.Listener<Object> {
        private final ServerCall<Object, R> call;
        private final ServerCall.Listener<Q> next;
        private boolean refused;

        Checking(ServerCall<Object, R> call, ServerCall.Listener<Q> next) {
            this.call = call;
            this.next = next;
        }

        @Override
        @SuppressWarnings("unchecked") // the marshaller creates no other type
        public void onMessage(Object message) {
            if (refused) {
                return;
            }
            if (message instanceof Unreadable unreadable) {
                refused = true;
                StatusRuntimeException why = Errors.malformed("the request is not a valid message of "
                        + call.getMethodDescriptor().getFullMethodName() + ": " + unreadable.why);
                call.close(why.getStatus(), CallAdmission.trailers(why));
                next.onCancel();
            } else {
                next.onMessage((Q) message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                next.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            if (!refused) {
                next.onReady();
            }
        }

        @Override
        public void onCancel() {
            if (!refused) {
                next.onCancel();
            }
        }

        @Override
        public void onComplete() {
            if (!refused) {
                next.onComplete();
            }
        }
    }
}
