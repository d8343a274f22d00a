package dev.synod.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Additions to the futures of the JDK. */
final class Futures {
    private Futures() {}

    static CompletableFuture<Void> all(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Calls {@code action} when {@code future} is completed. An exception of the action is reported; a future
     * would hide it.
     */
    static <T> void whenDone(
            CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> action) {
        var _ = future.whenComplete((result, failure) -> {
            try {
                action.accept(result, failure);
            } catch (RuntimeException | Error defect) {
                Callbacks.report(defect);
            }
        });
    }
}
