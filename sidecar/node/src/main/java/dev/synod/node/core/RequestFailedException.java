package dev.synod.node.core;

import dev.synod.member.Answer;

/** A read failed; {@link #failed()} gives the reason. */
public final class RequestFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Answer.Failed failed;

    /** Creates an exception for a failed read. */
    public RequestFailedException(Answer.Failed failed) {
        super(failed.toString(), null, false, false);
        this.failed = failed;
    }

    /** The reason of the failure. */
    public Answer.Failed failed() {
        return failed;
    }
}
