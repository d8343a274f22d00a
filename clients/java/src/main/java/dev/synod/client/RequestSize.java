package dev.synod.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the reason for a request that gRPC would refuse without one, before the sidecar has read it. */
final class RequestSize {
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final int REQUEST_BYTES_MAX = 3 << 19;

    private RequestSize() {}

    /** Returns null if the request can be sent. */
    static @Nullable CoordinationException refusal(Message request, Stream<ByteString> values) {
        if (request.getSerializedSize() <= REQUEST_BYTES_MAX) {
            return null;
        }
        return new CoordinationException(Status.Code.INVALID_ARGUMENT,
                values.anyMatch(value -> value.size() > VALUE_BYTES_MAX)
                        ? ErrorReason.ERROR_REASON_VALUE_TOO_LARGE
                        : ErrorReason.ERROR_REASON_REQUEST_TOO_LARGE,
                "the request is too large: %s bytes; allowed: %s, and a value can have at most %s bytes"
                        .formatted(request.getSerializedSize(), REQUEST_BYTES_MAX, VALUE_BYTES_MAX));
    }
}
