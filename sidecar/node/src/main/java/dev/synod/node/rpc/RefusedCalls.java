package dev.synod.node.rpc;

import dev.synod.node.access.Caller;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the calls that end with an error, by client and status code. Used on the event loop. */
public final class RefusedCalls {
    /** Further clients are counted together, which limits the number of time series. */
    static final int CLIENTS_MAX = 50;

    private static final String OTHER = "other";
    private static final List<Status.Code> CODES = List.of(Status.Code.values());

    private final Map<String, long[]> counts = new HashMap<>();

    /**
     * The number of calls of one client that ended with one code.
     *
     * @param client its name in the access rules
     */
    public record Count(String client, Status.Code code, long calls) {}

    /** A client that gives up or waits in vain was not refused. */
    void ended(Caller caller, Status.Code code) {
        if (code != Status.Code.OK && code != Status.Code.CANCELLED
                && code != Status.Code.DEADLINE_EXCEEDED) {
            String name = caller.shownName();
            counts.computeIfAbsent(counts.size() < CLIENTS_MAX || counts.containsKey(name) ? name : OTHER,
                    it -> new long[CODES.size()])[code.value()]++;
        }
    }

    /** All counts above 0, or a single 0, so that the metric always exists. */
    public List<Count> counts() {
        List<Count> all = new ArrayList<>();
        counts.forEach((client, calls) -> CODES.stream().filter(code -> calls[code.value()] > 0)
                .forEach(code -> all.add(new Count(client, code, calls[code.value()]))));
        return all.isEmpty() ? List.of(new Count(OTHER, Status.Code.UNAVAILABLE, 0)) : all;
    }
}
