package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A key was not located in time. {@link #kind} says why. */
@SuppressWarnings("serial") // exceptions here are thrown and caught in one process
public final class LocateTimeoutException extends CoordinationException {
    /** Why a key was not located. */
    public enum Kind {
        /** The shard has no owner, or it belongs to this replica and its task does not run. */
        NO_OWNER,
        /** The owners are not known, because the cluster has no quorum or the sidecar does not answer. */
        NO_QUORUM,
        /** The call has asked for the local shard, and its task did not start. */
        NOT_LOCAL,
        /** The sidecar refuses the watch, for example at a limit. {@code reason()} says why. */
        REFUSED
    }

    private final Kind kind;

    LocateTimeoutException(Kind kind, String group, String why, @Nullable CoordinationException cause) {
        super(Status.Code.DEADLINE_EXCEEDED,
                kind == Kind.REFUSED && cause != null ? cause.reason() : ErrorReason.ERROR_REASON_UNSPECIFIED,
                "the key was not located in the group %s in time: %s".formatted(group, why), false, 0, 0,
                cause);
        this.kind = kind;
    }

    /** Returns why the key was not located. */
    public Kind kind() {
        return kind;
    }
}
