package dev.synod.node.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The deadline that the client has set for the current call. */
public final class CallDeadline {
    /**
     * An answer is sent this long before the deadline, so that it arrives in time; at most a tenth of the
     * remaining time.
     */
    private static final Duration WAY_BACK_MAX = Duration.ofMillis(100);

    private CallDeadline() {}

    /**
     * The time until the deadline of the current call, less the time to send the answer; null if it has no
     * deadline.
     */
    public static @Nullable Duration remaining() {
        Deadline deadline = Context.current().getDeadline();
        if (deadline == null) {
            return null;
        }
        long left = Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS));
        return Duration.ofNanos(left - Math.min(left / 10, WAY_BACK_MAX.toNanos()));
    }
}
