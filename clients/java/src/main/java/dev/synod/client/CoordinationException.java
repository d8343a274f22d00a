package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** The error of a call. Programs use its {@link #reason}, and people read its message. */
@SuppressWarnings("serial") // exceptions here are thrown and caught in one process
public class CoordinationException extends RuntimeException {
    private final Status.Code status;
    private final ErrorReason reason;
    private final boolean maybeApplied;
    private final long current;
    private final long retryAfterNanos;

    CoordinationException(
            Status.Code status, ErrorReason reason, String text, boolean maybeApplied, long current,
            long retryAfterNanos, @Nullable Throwable cause) {
        super(text, cause);
        this.status = status;
        this.reason = reason;
        this.maybeApplied = maybeApplied;
        this.current = current;
        this.retryAfterNanos = retryAfterNanos;
    }

    CoordinationException(Status.Code status, ErrorReason reason, String text) {
        this(status, reason, text, false, 0, 0, null);
    }

    CoordinationException(CoordinationException other, boolean maybeApplied) {
        this(other.status, other.reason, String.valueOf(other.getMessage()), maybeApplied, other.current,
                other.retryAfterNanos, other.getCause());
    }

    /** Returns the reason; UNSPECIFIED if the sidecar gave none that this version knows. */
    public final ErrorReason reason() {
        return reason;
    }

    /** Returns the status code of gRPC, which is less specific than the reason. */
    public final Status.Code status() {
        return status;
    }

    /**
     * Returns whether the command may have taken effect, or may still do so. The client no longer repeats it:
     * read the state before you try again.
     */
    public final boolean maybeApplied() {
        return maybeApplied;
    }

    /**
     * Returns the number to which the reason refers, such as the newest fencing token or the lowest revision;
     * 0 if there is none.
     */
    public final long current() {
        return current;
    }

    /** Returns how long the sidecar asks the client to wait before the next attempt; 0 if it does not say. */
    final long retryAfterNanos() {
        return retryAfterNanos;
    }

    /** Returns whether another attempt may succeed, if the call may be repeated. */
    final boolean isPassing() {
        return switch (reason) {
            case ERROR_REASON_OVERLOADED, ERROR_REASON_SESSION_NOT_ATTACHED -> true;
            case ERROR_REASON_TOO_MANY_OUTSTANDING -> true;
            default -> status == Status.Code.UNAVAILABLE;
        };
    }
}
