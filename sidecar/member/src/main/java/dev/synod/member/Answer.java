package dev.synod.member;

import dev.synod.state.Cause;
import dev.synod.state.Reply;
import org.jspecify.annotations.Nullable;

/** The answer to a request. Each request that needs an answer gets exactly one. */
public sealed interface Answer {
    /**
     * The state machine replied; {@link Reply.Refused} is a reply too.
     *
     * @param revision the revision of the state after the command
     * @param reply the reply of the state machine
     */
    record Replied(long revision, Reply reply) implements Answer {}

    /** The read may be served now, from {@link Member#state()}, before the member's next step. */
    record MayRead() implements Answer {}

    /** A change of the cluster, or an activation, is done. */
    record Changed() implements Answer {}

    /**
     * A change of the cluster is not allowed.
     *
     * @param text a message that says what is not allowed and what is
     */
    record NotAllowed(String text) implements Answer {}

    /**
     * No reply.
     *
     * @param reason the reason
     * @param maybeApplied whether the request may have taken effect, or still may
     * @param cause the cause of {@link Failure#CLAIM_LOST}
     * @param current a number that belongs to the reason; 0 for none
     */
    record Failed(Failure reason, boolean maybeApplied, @Nullable Cause cause, long current)
            implements Answer {
        Failed(Failure reason, boolean maybeApplied) {
            this(reason, maybeApplied, null, 0);
        }
    }
}
