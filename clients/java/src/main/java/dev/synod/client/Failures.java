package dev.synod.client;

import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.synod.api.ErrorDetails;
import dev.synod.claim.CallError;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldResponse;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns errors of gRPC into exceptions of this client. */
final class Failures {
    private static final String DOMAIN = "coordination.synod.dev";
    private static final String PREFIX = "ERROR_REASON_";

    private Failures() {}

    /**
     * Returns the exception for an error of a call.
     *
     * @param what the name of the call, for the message
     * @param changes whether the call could have changed anything
     */
    static CoordinationException of(Throwable failure, String what, boolean changes) {
        if (failure instanceof CoordinationException known) {
            return known;
        }
        Status status = Status.fromThrowable(failure);
        if (status.getCause() instanceof Bearer.Replaced) {
            return new CoordinationException(status.getCode(), ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                    what + " failed: " + described(status), false, 0, 0, failure);
        }
        ErrorInfo info = ErrorDetails.of(failure, ErrorInfo.class).orElse(ErrorInfo.getDefaultInstance());
        long retryAfterNanos = ErrorDetails.of(failure, RetryInfo.class)
                .map(retry -> Times.nanos(retry.getRetryDelay())).orElse(0L);
        boolean ours = info.getDomain().equals(DOMAIN);
        boolean maybeApplied = changes && (ours
                ? Boolean.parseBoolean(info.getMetadataOrDefault("maybe_applied", "false"))
                : isSilent(status.getCode()));
        String text = what + " failed: " + (ours ? described(status) : ofTransport(status));
        return ofReason(status.getCode(), ours ? reason(info.getReason()) : guessed(status.getCode()), text,
                maybeApplied, number(info.getMetadataOrDefault("current", "0")), retryAfterNanos, failure);
    }

    /** Returns the exception for an error of a claim; null stands for a call without a response. */
    static CoordinationException of(@Nullable CallError error, String what) {
        return of(error == null
                ? Status.DEADLINE_EXCEEDED.asRuntimeException()
                : Objects.requireNonNull(error.exception()), what, true);
    }

    /** Returns the exception for the last message about a hold. */
    static CoordinationException of(HoldResponse.Ended ended) {
        Status.Code code = Arrays.stream(Status.Code.values())
                .filter(each -> each.name().equals(ended.getCode())).findAny().orElse(Status.Code.UNKNOWN);
        String reason = ended.getReason().equals("SESSION_CLOSED") ? "SESSION_EXPIRED" : ended.getReason();
        return new CoordinationException(code, reason(reason), ended.getMessage());
    }

    /** Returns the exception for a first call that found no sidecar at {@code endpoint}. */
    static CoordinationException noSidecar(CoordinationException failure, String endpoint) {
        return new CoordinationException(failure.status(), ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE, """
                no sidecar answers at %s; start one (on this machine: synodctl dev), or set SYNOD_ENDPOINT \
                to the address of its gRPC port""".formatted(endpoint), false, 0, 0, failure.getCause());
    }

    private static CoordinationException ofReason(
            Status.Code code, ErrorReason reason, String text, boolean maybeApplied, long current,
            long retryAfterNanos, Throwable cause) {
        return switch (reason) {
            case ERROR_REASON_SESSION_EXPIRED, ERROR_REASON_SESSION_NOT_FOUND ->
                    new SessionExpiredException(text, maybeApplied, cause);
            case ERROR_REASON_LOCK_WAIT_TIMEOUT -> new LockTimeoutException(maybeApplied ? """
                    the lock could not be acquired in time, and the cluster has not confirmed that; check \
                    its quorum with synodctl status, and try again""" : text, maybeApplied, cause);
            default -> new CoordinationException(code, reason, text, maybeApplied, current, retryAfterNanos,
                    cause);
        };
    }

    /**
     * Returns whether the transport can be the source of this code. Then it is unknown whether the call
     * arrived.
     */
    private static boolean isSilent(Status.Code code) {
        return switch (code) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> true;
            default -> false;
        };
    }

    private static ErrorReason guessed(Status.Code code) {
        return switch (code) {
            case UNAVAILABLE -> ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE;
            case DEADLINE_EXCEEDED -> ErrorReason.ERROR_REASON_NO_LEADER;
            case UNAUTHENTICATED -> ErrorReason.ERROR_REASON_UNAUTHENTICATED;
            case PERMISSION_DENIED -> ErrorReason.ERROR_REASON_PERMISSION_DENIED;
            default -> ErrorReason.ERROR_REASON_UNSPECIFIED;
        };
    }

    private static ErrorReason reason(String name) {
        try {
            return ErrorReason.valueOf(PREFIX + name);
        } catch (IllegalArgumentException newer) {
            return ErrorReason.ERROR_REASON_UNSPECIFIED;
        }
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notOurs) {
            return 0;
        }
    }

    /**
     * Describes an error of the transport in terms of the sidecar. The transport's own text is about its
     * parts.
     */
    private static String ofTransport(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return """
                    no response in time: the sidecar is not running, hangs or is overloaded, or the cluster \
                    has no leader; check both with synodctl status, and try again""";
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return "the sidecar does not support this request; check the port, and the version of Synod";
        }
        @Nullable
        Throwable cause = status.getCause();
        return status.getCode() == Status.Code.UNAVAILABLE && cause != null && cause.getMessage() != null
                ? "the sidecar cannot be reached: " + cause.getMessage()
                : described(status);
    }

    private static String described(Status status) {
        @Nullable
        String description = status.getDescription();
        return description == null || description.isEmpty() ? status.getCode().name() : description;
    }
}
