package dev.synod.node.front.grpc;

import dev.synod.node.rpc.Uncaught;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs steps in the order in which they were added, although some wait for a value first. */
final class OrderedSteps {
    private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);

    /** Adds a step that needs {@code value}, which must never fail. */
    <T extends @Nullable Object> void then(CompletableFuture<T> value, Consumer<T> step) {
        last = last.thenCombine(value, (before, found) -> {
            try {
                step.accept(found);
            } catch (RuntimeException e) {
                Uncaught.report(e);
            }
            return before;
        });
    }

    /** Adds a step. */
    void then(Runnable step) {
        then(CompletableFuture.completedFuture(Boolean.TRUE), always -> step.run());
    }
}
