package dev.synod.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The end of one session of a client that is closed.
 *
 * @param awaited completed when {@link Coordination#close} may return
 * @param ended completed when all work has ended, and the session is closed
 */
record Closing(CompletableFuture<Void> awaited, CompletableFuture<Void> ended) {
    /** The most tokens that a session can name as kept. With more, the sidecar releases nothing for it. */
    static final int KEPT_TOKENS_MAX = 1024;

    /**
     * Waits at most one TTL for {@code expected}, and then for the end of the session if no work is left.
     *
     * @param work the end of each work in the session
     */
    static Closing of(List<CompletableFuture<Void>> expected, List<CompletableFuture<Void>> work,
            long ttlNanos, CompletableFuture<Void> ended) {
        return new Closing(Futures.all(expected).completeOnTimeout(null, ttlNanos, TimeUnit.NANOSECONDS)
                .thenCompose(nothing -> work.stream().allMatch(CompletableFuture::isDone)
                        ? ended
                        : CompletableFuture.completedFuture(null)),
                ended);
    }
}
