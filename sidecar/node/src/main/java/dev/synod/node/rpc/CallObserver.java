package dev.synod.node.rpc;

import org.jspecify.annotations.Nullable;

/** Learns whether some calls are served or refused. It runs on the event loop, for every request. */
@FunctionalInterface
public interface CallObserver {
    /** Observes no call. */
    CallObserver NONE = (_, _) -> null;

    /**
     * A request has arrived, and has not been checked yet.
     *
     * @return receives the first outcome of the call; null if that is of no interest
     */
    @Nullable
    Outcome requested(Object request, SessionKeyFilter client);

    /** Receives the outcome of one call. A call that its client cancels has none. */
    interface Outcome {
        /** The call has an answer. */
        void served();

        /**
         * The call has ended with an error.
         *
         * @param reason the reason in its details, such as {@code PERMISSION_DENIED}
         */
        void refused(String reason);
    }
}
