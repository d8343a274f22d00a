package dev.synod.node.rpc;

import dev.synod.node.access.Access;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks open calls, sessions or connections again after rights have changed. It works in slices, between
 * which the event loop reads its sockets.
 */
public final class RightsReview<T> {
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** A second pass finds what was created by writes that were on their way during the change. */
    private static final long SECOND_PASS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ScheduledExecutorService eventLoop;
    private final Supplier<Collection<T>> all;
    private final Consumer<T> check;
    private ArrayDeque<T> unchecked = new ArrayDeque<>(0);
    private @Nullable Future<?> secondPass;

    private RightsReview(ScheduledExecutorService eventLoop, Supplier<Collection<T>> all, Consumer<T> check) {
        this.eventLoop = eventLoop;
        this.all = all;
        this.check = check;
    }

    /**
     * Passes all items to {@code check} after each change, on the event loop. An item may have ended by then.
     */
    public static <T> void afterChanges(Access access, ScheduledExecutorService eventLoop,
            Supplier<Collection<T>> all, Consumer<T> check) {
        var review = new RightsReview<>(eventLoop, all, check);
        access.onChange(task -> {
            var _ = Uncaught.after(eventLoop, 0, task);
        }, review::changed);
    }

    private void changed() {
        if (secondPass != null) {
            secondPass.cancel(false);
        }
        secondPass = Uncaught.after(eventLoop, SECOND_PASS_NANOS, this::begin);
        begin();
    }

    private void begin() {
        boolean isRunning = !unchecked.isEmpty();
        unchecked = new ArrayDeque<>(all.get());
        if (!isRunning) {
            slice();
        }
    }

    private void slice() {
        long beganNanos = System.nanoTime();
        while (!unchecked.isEmpty() && System.nanoTime() - beganNanos < SLICE_NANOS) {
            check.accept(unchecked.remove());
        }
        if (unchecked.isEmpty()) {
            unchecked = new ArrayDeque<>(0);
        } else {
            var _ = Uncaught.after(eventLoop, 0, this::slice);
        }
    }
}
