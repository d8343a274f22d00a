package dev.synod.node.rpc;

import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.node.core.SharedLimit;
import dev.synod.state.KeySelection;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits for the open calls of all connections. Streams that renew sessions, and releases, have limits of
 * their own, so that no other calls can keep them out. The queues of a member are longer than these limits,
 * because a full queue refuses every client. Used on the event loop.
 */
final class CallPlaces {
    private record Limit(String calls, SharedLimit places) {
        Limit(String calls, int max) {
            this(calls, new SharedLimit(max));
        }
    }

    private final Limit streams;
    private final Limit releases;
    private final Limit others;
    private final Limit reads;
    private final Limit writes;
    private final Limit watches;
    private final Limit jobWatches;
    private final Limit ofHttp = new Limit("calls of the HTTP API", CallLimits.HTTP_CALLS_MAX);

    CallPlaces(CallLimits limits) {
        streams = new Limit("streams of sessions and calls", limits.callsMax());
        others = new Limit("calls", limits.callsMax());
        releases = new Limit("releases", limits.callsOfKindMax());
        reads = new Limit("reads", limits.callsOfKindMax());
        writes = new Limit("writes", limits.callsOfKindMax());
        watches = new Limit("watches", limits.callsOfKindMax());
        jobWatches = new Limit("watches of jobs", limits.callsOfKindMax());
    }

    /** Gives a call its places. Returns the error if it is refused; then it has none. */
    @Nullable
    StatusRuntimeException take(OpenCall<?, ?> call) {
        Limit full = switch (call.kind()) {
            case SESSION, CALLS -> take(call, List.of(streams));
            case RELEASE -> take(call, List.of(releases));
            case READ, IDENTITY -> takeOrdinary(call, List.of(reads, others));
            case COMMAND, CREATE_SESSION -> takeOrdinary(call, List.of(writes, others));
            case WATCH -> takeOrdinary(call, List.of(watches, others));
            case ACQUIRE, CAMPAIGN -> takeOrdinary(call, List.of(others));
            case PUBLIC -> throw new IllegalArgumentException("public calls have their own limits");
        };
        return refusal(call, full);
    }

    /**
     * Moves the watch of a job to a limit of its own. A job can do without its watch, so these must not keep
     * out the watches of groups and caches. Returns the error if the call is refused.
     */
    @Nullable
    StatusRuntimeException requested(OpenCall<?, ?> call, Object request) {
        if (!(request instanceof WatchValuesRequest watch)) {
            return null;
        }
        if (!watch.getRange().getKey().startsWith(KeySelection.JOBS)
                && !watch.getRange().getPrefix().startsWith(KeySelection.JOBS)) {
            return null;
        }
        call.releasePlaces();
        return refusal(call, takeOrdinary(call, List.of(jobWatches, others)));
    }

    long watchesOfJobs() {
        return jobWatches.places.used();
    }

    private static @Nullable StatusRuntimeException refusal(OpenCall<?, ?> call, @Nullable Limit full) {
        if (full == null) {
            return null;
        }
        call.releasePlaces();
        return Errors.tooManyCalls(full.calls, full.places.max());
    }

    private @Nullable Limit takeOrdinary(OpenCall<?, ?> call, List<Limit> limits) {
        return call.connection().isShared() && !call.takePlace(ofHttp.places) ? ofHttp : take(call, limits);
    }

    /** Returns the first limit that has no place for the call. */
    private static @Nullable Limit take(OpenCall<?, ?> call, List<Limit> limits) {
        for (Limit limit : limits) {
            if (!call.takePlace(limit.places)) {
                return limit;
            }
        }
        return null;
    }
}
