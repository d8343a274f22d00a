package dev.synod.api;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.Optional;

/** Reads the details of an error of gRPC. */
public final class ErrorDetails {
    private ErrorDetails() {}

    /** Returns the first detail of a type; empty if there is none, or if it is damaged. */
    public static <T extends Message> Optional<T> of(Throwable error, Class<T> type) {
        Status status = StatusProto.fromThrowable(error);
        if (status == null) {
            return Optional.empty();
        }
        for (Any detail : status.getDetailsList()) {
            if (detail.is(type)) {
                try {
                    return Optional.of(detail.unpack(type));
                } catch (InvalidProtocolBufferException damaged) {
                    return Optional.empty(); // the status code still shows the kind of the error
                }
            }
        }
        return Optional.empty();
    }
}
