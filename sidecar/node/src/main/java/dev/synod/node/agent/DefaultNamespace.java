package dev.synod.node.agent;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import dev.synod.coordination.v1.HoldRequest;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Puts the Synod namespace of an agent into requests that name none. As an interceptor, it does that for the
 * stream {@code Hold}. It gives no right: members check the namespace like any other.
 *
 * @param name empty to leave all requests as they are
 */
record DefaultNamespace(String name) implements ServerInterceptor {
    /**
     * Returns what completes the encoded requests of a method.
     *
     * @param tag the tag of their field {@code namespace}; 0 if they have none
     */
    UnaryOperator<byte[]> inField(int tag) {
        if (name.isEmpty() || tag == 0) {
            return UnaryOperator.identity();
        }
        var value = UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(name));
        byte[] field = UnknownFieldSet.newBuilder().addField(WireFormat.getTagFieldNumber(tag), value.build())
                .build().toByteArray();
        return request -> {
            if (!lacks(request, tag)) {
                return request;
            }
            // The last occurrence of a field counts, and some encoders also write an empty one.
            byte[] whole = Arrays.copyOf(request, request.length + field.length);
            System.arraycopy(field, 0, whole, request.length, field.length);
            return whole;
        };
    }

    /** False for a malformed request, which the member must receive as it is to report the error. */
    private static boolean lacks(byte[] request, int wanted) {
        boolean isEmpty = true;
        try {
            CodedInputStream in = CodedInputStream.newInstance(request);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == wanted) {
                    int length = in.readRawVarint32();
                    in.skipRawBytes(length);
                    isEmpty = length == 0;
                } else if (!in.skipField(tag)) {
                    return false;
                }
            }
        } catch (IOException e) {
            return false;
        }
        return isEmpty;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // the message keeps its type
            public void onMessage(Q message) {
                if (message instanceof HoldRequest request && request.hasOpen()
                        && request.getOpen().getNamespace().isEmpty()) {
                    super.onMessage((Q) request.toBuilder()
                            .setOpen(request.getOpen().toBuilder().setNamespace(name)).build());
                } else {
                    super.onMessage(message);
                }
            }
        };
    }
}
