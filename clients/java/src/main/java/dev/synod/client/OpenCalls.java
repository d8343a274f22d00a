package dev.synod.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Running calls, all of which fail when their session or client ends. Any thread may use this class. */
final class OpenCalls {
    private final AtomicLong added = new AtomicLong();
    private final ConcurrentHashMap<Long, CompletableFuture<?>> open = new ConcurrentHashMap<>();
    private volatile @Nullable Supplier<? extends RuntimeException> ended;

    void add(CompletableFuture<?> call) {
        Long number = added.incrementAndGet();
        open.put(number, call);
        Futures.whenDone(call, (result, failure) -> open.remove(number));
        Supplier<? extends RuntimeException> failure = ended;
        if (failure != null) {
            call.completeExceptionally(failure.get());
        }
    }

    boolean isEnded() {
        return ended != null;
    }

    /** Fails all running calls, and all that are added later. */
    void end(Supplier<? extends RuntimeException> failure) {
        ended = failure;
        for (CompletableFuture<?> call : open.values()) {
            call.completeExceptionally(failure.get());
        }
    }
}
