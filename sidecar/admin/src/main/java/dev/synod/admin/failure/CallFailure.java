package dev.synod.admin.failure;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import dev.synod.client.CoordinationException;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.state.Limits;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;

/**
 * The exit status and the message for a failed call.
 *
 * @param status the exit status of the process
 * @param message one line
 */
public record CallFailure(ExitStatus status, String message) {
    /** Follows the message if a request may have taken effect without an answer. */
    public static final String MAYBE =
            "; the request may have taken effect, or may still do so: check this before you repeat it";

    private static final String PREFIX = "ERROR_REASON_";

    /** Describes an exception of gRPC. {@link Unanswered} has already described transport errors in it. */
    public static CallFailure of(StatusRuntimeException failure) {
        ErrorInfo info = info(failure);
        Status.Code code = failure.getStatus().getCode();
        String reason = info.getReason().startsWith(PREFIX)
                ? info.getReason().substring(PREFIX.length())
                : info.getReason();
        String text = failure.getStatus().getDescription();
        if (reason.isEmpty()) {
            return ofTransport(code, text == null ? code.name() : text);
        }
        String message = (text == null ? code.name() : text) + " (" + reason + ")";
        return answered(status(reason, code), message,
                info.getMetadataOrDefault("maybe_applied", "false").equals("true"));
    }

    /** Describes an exception of the client. */
    public static CallFailure of(CoordinationException failure) {
        String reason = failure.reason() == ErrorReason.ERROR_REASON_UNSPECIFIED
                ? ""
                : failure.reason().name().substring(PREFIX.length());
        return answered(status(reason, failure.status()), String.valueOf(failure.getMessage()),
                failure.maybeApplied());
    }

    /** The status of a refusal means that nothing has changed, which is unknown after a lost attempt. */
    private static CallFailure answered(ExitStatus status, String message, boolean maybeApplied) {
        boolean isRefusal =
                status == ExitStatus.NO || status == ExitStatus.USAGE || status == ExitStatus.DENIED;
        return new CallFailure(maybeApplied && isRefusal ? ExitStatus.UNAVAILABLE : status,
                maybeApplied ? message + MAYBE : message);
    }

    /** Whether the failure is the answer of a sidecar, and not an error of the transport. */
    public static boolean isAnswered(CoordinationException failure) {
        return failure.getCause() instanceof StatusRuntimeException cause
                && !info(cause).getReason().isEmpty();
    }

    private static ErrorInfo info(StatusRuntimeException failure) {
        return detail(failure, ErrorInfo.getDefaultInstance());
    }

    private static <M extends Message> M detail(StatusRuntimeException failure, M empty) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        if (status != null) {
            for (Any detail : status.getDetailsList()) {
                if (detail.isSameTypeAs(empty)) {
                    try {
                        return detail.unpackSameTypeAs(empty);
                    } catch (InvalidProtocolBufferException e) {
                        return empty; // the status code is still known
                    }
                }
            }
        }
        return empty;
    }

    private static CallFailure ofTransport(Status.Code code, String text) {
        return code == Status.Code.RESOURCE_EXHAUSTED
                ? new CallFailure(ExitStatus.USAGE,
                        "the request is too large: %s; a value can have at most %s bytes"
                                .formatted(text, Limits.VALUE_BYTES_MAX))
                : new CallFailure(status("", code), text);
    }

    private static ExitStatus status(String reason, Status.Code code) {
        if (reason.equals("LOCK_WAIT_TIMEOUT")) {
            return ExitStatus.BUSY;
        }
        return switch (code) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, CANCELLED, UNIMPLEMENTED ->
                    ExitStatus.UNAVAILABLE;
            case INVALID_ARGUMENT -> ExitStatus.USAGE;
            case PERMISSION_DENIED, UNAUTHENTICATED -> ExitStatus.DENIED;
            case NOT_FOUND, FAILED_PRECONDITION, ABORTED, OUT_OF_RANGE, ALREADY_EXISTS -> ExitStatus.NO;
            default -> ExitStatus.SOFTWARE;
        };
    }
}
