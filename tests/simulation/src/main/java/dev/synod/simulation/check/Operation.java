package dev.synod.simulation.check;

import org.jspecify.annotations.Nullable;

/**
 * One operation as its client saw it.
 *
 * @param client the client
 * @param input the request
 * @param calledAt when the client sent the request, on a clock that orders the calls and returns of all
 *     clients. Operations with equal times overlap
 * @param returnedAt when it received the answer, or by when the operation is known to have happened;
 *     {@link #NEVER} if neither is known: then it may have happened at any time after {@code calledAt}, or
 *     not at all
 * @param output the answer, or null if there was none
 */
public record Operation<I, O>(long client, I input, long calledAt, long returnedAt, @Nullable O output) {
    /** The return time of an operation whose result is unknown. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Checks the order of the times. */
    public Operation {
        if (returnedAt < calledAt) {
            throw new IllegalArgumentException("operation of client " + client + " returned at " + returnedAt
                    + ", before it was called at " + calledAt);
        }
        if (output != null && returnedAt == NEVER) {
            throw new IllegalArgumentException(
                    "operation of client " + client + " has an answer but no time of it");
        }
    }

    /** Whether the operation is known to have happened. */
    boolean happened() {
        return returnedAt != NEVER;
    }

    @Override
    public String toString() {
        return "client " + client + " [" + calledAt + ", " + (returnedAt == NEVER ? "never" : returnedAt)
                + "] " + input
                + " -> " + (output == null ? "unknown" : output);
    }
}
