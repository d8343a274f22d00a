package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The session has ended, together with all its locks, leaderships and bound keys. {@link Coordination#renew}
 * opens a new one. Only fencing tokens protect other systems from what this process wrote after the end.
 */
@SuppressWarnings("serial") // exceptions here are thrown and caught in one process
public final class SessionExpiredException extends CoordinationException {
    SessionExpiredException(String text, boolean maybeApplied, @Nullable Throwable cause) {
        super(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_SESSION_EXPIRED, text, maybeApplied,
                0, 0, cause);
    }
}
