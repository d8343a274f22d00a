package dev.synod.client;

import java.util.concurrent.CompletableFuture;

/** A running watch, which calls its listener until the watch is closed. */
public interface Watch extends AutoCloseable {
    /** Ends the watch. A callback that is already running continues, and no further one begins. */
    @Override
    void close();

    /**
     * Returns a future that is completed when the watch has ended: normally after {@link #close}, with a
     * {@link CoordinationException} if the sidecar refused the watch, or with the exception of a
     * {@link ValueListener}. A sidecar that cannot be reached does not end it.
     */
    CompletableFuture<Void> ended();

    /**
     * Returns whether the listener has handled a state that a quorum confirmed, and the watch has received
     * its changes since then. This is false at the start, during an outage, and after the end. The client
     * notices a lost quorum within a few seconds, and a sidecar that hangs within 40 s. Any thread may call
     * it.
     */
    default boolean isCurrent() {
        return false;
    }
}
