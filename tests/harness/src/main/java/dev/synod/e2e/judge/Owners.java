package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry;
import dev.synod.e2e.workload.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The owners of each shard in the history of a group so far, in the order of their tokens. It only measures;
 * the {@link Judge} checks the history. All runs must be on one machine.
 */
public final class Owners {
    /** The last report of a pod about one grant. */
    private record Tenure(String pod, Entry.Held held) {}

    /**
     * The moves of some time.
     *
     * @param count the grants of shards that had an owner before, even if that was the same pod
     * @param longestGap the longest time from the last report of an owner to the start of the next one
     */
    public record Moves(int count, Duration longestGap) {}

    private final Map<String, NavigableMap<Long, Tenure>> shards = new HashMap<>();

    /** Reads the lines that the history has now. */
    public Owners(History history) {
        for (Run run : history.runs()) {
            for (Line line : run.lines()) {
                if (line.entry() instanceof Entry.Held held) {
                    shards.computeIfAbsent(held.name(), name -> new TreeMap<>())
                            .put(held.token(), new Tenure(line.pod(), held));
                }
            }
        }
    }

    /** The number of shards of each pod that has some. A lost pod keeps a shard until its next grant. */
    public Map<String, Integer> shares() {
        Map<String, Integer> shares = new TreeMap<>();
        shards.values().stream().map(tenures -> tenures.lastEntry().getValue())
                .filter(last -> !last.held().over())
                .forEach(last -> shares.merge(last.pod(), 1, Integer::sum));
        return shares;
    }

    /** The moves that an earlier reading of the same history does not have. */
    public Moves movesSince(Owners earlier) {
        List<Long> gapsNanos = new ArrayList<>();
        shards.forEach((shard, tenures) -> tenures.forEach((token, tenure) -> {
            Map.Entry<Long, Tenure> previous = tenures.lowerEntry(token);
            if (previous != null && !earlier.has(shard, token)) {
                gapsNanos.add(tenure.held().fromNanos() - previous.getValue().held().untilNanos());
            }
        }));
        return new Moves(gapsNanos.size(), Duration.ofNanos(gapsNanos.stream().reduce(0L, Math::max)));
    }

    private boolean has(String shard, long token) {
        NavigableMap<Long, Tenure> tenures = shards.get(shard);
        return tenures != null && tenures.containsKey(token);
    }
}
