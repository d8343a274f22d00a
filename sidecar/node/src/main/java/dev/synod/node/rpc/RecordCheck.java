package dev.synod.node.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.access.JobKeys;
import dev.synod.state.KeySelection;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps applications from changing Synod's own records. Sidecars store these with {@code PutValue} and
 * {@code DeleteValue}, and only the sidecar of an application can tell its calls from its own. So that
 * sidecar checks these two methods. Members refuse records in all other writes, for every client.
 */
public final class RecordCheck implements ServerInterceptor {
    private RecordCheck() {}

    /** The service for values, with this check. */
    public static ServerServiceDefinition around(ServerServiceDefinition values) {
        return ServerInterceptors.intercept(values, new RecordCheck());
    }

    /** The text of the refusal for a field of a request. */
    public static String refusal(String field) {
        return field + """
                 names records of Synod, which applications cannot change; use a name that does not begin \
                with _synod-, or the commands synodctl job and synodctl group""";
    }

    /** Refuses a key as a request has it; null if it is no record. */
    public static @Nullable StatusRuntimeException refusalOfKey(String key) {
        return KeySelection.isRecord("/" + ScopedNames.local(key))
                ? Errors.invalid(ErrorReason.ERROR_REASON_NAME_INVALID,
                        List.of(Errors.violation("key", refusal("key"))))
                : null;
    }

    /** No sidecar changes the note of a restore, so members refuse that whatever an agent has checked. */
    public static void refuseNote(String key) {
        if (JobKeys.isNote(key)) {
            throw Objects.requireNonNull(refusalOfKey(key));
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        boolean isPut = calls(call, ValueServiceGrpc.getPutValueMethod());
        ServerCall.Listener<Q> handler = next.startCall(call, headers);
        if (!isPut && !calls(call, ValueServiceGrpc.getDeleteValueMethod())
                || LocalClient.of(call.getAttributes()) != null
                || Connection.isOfAgent(call.getAttributes())) {
            return handler;
        }
        return new SimpleForwardingServerCallListener<>(handler) {
            private @Nullable StatusRuntimeException refusal;

            @Override
            public void onMessage(Q request) {
                refusal = refusalOf(request instanceof byte[] bytes ? decoded(bytes, isPut) : request);
                super.onMessage(request);
            }

            @Override
            public void onHalfClose() {
                if (refusal == null) {
                    super.onHalfClose();
                } else {
                    call.close(refusal.getStatus(), CallAdmission.trailers(refusal));
                }
            }
        };
    }

    private static boolean calls(ServerCall<?, ?> call, MethodDescriptor<?, ?> method) {
        return call.getMethodDescriptor().getFullMethodName().equals(method.getFullMethodName());
    }

    /** An agent has requests as bytes. Null if they are invalid, which the member reports. */
    private static @Nullable Object decoded(byte[] request, boolean isPut) {
        try {
            return isPut ? PutValueRequest.parseFrom(request) : DeleteValueRequest.parseFrom(request);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static @Nullable StatusRuntimeException refusalOf(@Nullable Object request) {
        return switch (request) {
            case PutValueRequest put -> JobKeys.isCopy(put) ? null : refusalOfKey(put.getKey());
            case DeleteValueRequest deletion -> refusalOfKey(deletion.getKey());
            case null, default -> null;
        };
    }
}
