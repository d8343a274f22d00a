package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The lock or the leadership is no longer guaranteed, so all side effects must stop. If it ends a task,
 * {@link #maybeApplied} says whether a write of the task has taken effect, or may have.
 */
@SuppressWarnings("serial") // exceptions here are thrown and caught in one process
public final class LockLostException extends CoordinationException {
    private final Loss loss;

    LockLostException(String what, Loss loss) {
        super(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_CLAIM_LOST,
                what + " is lost: " + loss.text());
        this.loss = loss;
    }

    private LockLostException(LockLostException other) {
        super(other.status(), other.reason(),
                other.getMessage() + "; a write of its task may have taken effect", true, 0, 0, null);
        loss = other.loss;
    }

    /** Returns this error as the outcome of a task that threw {@code thrown}, or returned. */
    LockLostException ofTask(TaskWrites writes, @Nullable Throwable thrown) {
        LockLostException reported = writes.maybeApplied(thrown) ? new LockLostException(this) : this;
        if (thrown != null) {
            reported.addSuppressed(thrown);
        }
        return reported;
    }

    /** Returns the reason why it was lost. */
    public Loss loss() {
        return loss;
    }
}
