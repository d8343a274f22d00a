package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** The lock could not be acquired in time. The client leaves the queue, or has left it. */
@SuppressWarnings("serial") // exceptions here are thrown and caught in one process
public final class LockTimeoutException extends CoordinationException {
    LockTimeoutException(String text, boolean maybeApplied, @Nullable Throwable cause) {
        super(Status.Code.DEADLINE_EXCEEDED, ErrorReason.ERROR_REASON_LOCK_WAIT_TIMEOUT, text, maybeApplied,
                0, 0, cause);
    }

    /** The time ran out while the client repeated a call that had failed with {@code last}. */
    LockTimeoutException(CoordinationException last) {
        this("the lock could not be acquired in time, because " + last.getMessage(), false, last);
    }

    /**
     * Returns whether the time ran out without an answer of the cluster, for example because it has no
     * quorum. The lock may then have been free.
     */
    public boolean isUnconfirmed() {
        return maybeApplied() || getCause() instanceof CoordinationException;
    }
}
