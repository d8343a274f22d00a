package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The numbers of a checked history, from a given moment on.
 *
 * @param runs the starts of the workload
 * @param cutRuns the runs whose end is missing
 * @param operations the requested operations
 * @param acknowledged the acknowledged operations
 * @param unknown the operations with an unknown result
 * @param grants the grants of locks and elections
 * @param hidden writes that were read, but that no line contains
 * @param longestGapMillis the longest time without any acknowledged write
 * @param exactTime whether all times come from the same clock
 */
public record Findings(int runs, int cutRuns, int operations, int acknowledged, int unknown, int grants,
        int hidden, double longestGapMillis, boolean exactTime) {
    private static final double NANOS_A_MILLI = 1e6;

    static Findings of(List<Run> runs, List<Asked> asked, long since, MachineTime time, int grants,
            int hidden) {
        int acknowledged = 0;
        int unknown = 0;
        List<Long> writes = new ArrayList<>(List.of(since));
        for (Asked each : asked) {
            acknowledged += each.isAcknowledged() ? 1 : 0;
            unknown += each.answer() == null || each.answer().outcome() == Outcome.UNKNOWN ? 1 : 0;
            if (each.isWrite() && each.isAcknowledged()) {
                writes.add(each.returnedAt());
            }
        }
        int cut = (int) runs.stream().filter(run -> !run.ended()).count();
        return new Findings(runs.size(), cut, asked.size(), acknowledged, unknown, grants, hidden,
                longest(writes) / NANOS_A_MILLI, time.isExact());
    }

    private static long longest(List<Long> moments) {
        List<Long> sorted = moments.stream().sorted().toList();
        long longest = 0;
        for (int i = 1; i < sorted.size(); i++) {
            longest = Math.max(longest, sorted.get(i) - sorted.get(i - 1));
        }
        return longest;
    }

    /** Returns the figures for the final table, in order. */
    public Map<String, String> figures() {
        Map<String, String> figures = new TreeMap<>();
        figures.put("operations", Integer.toString(operations));
        figures.put("acknowledged", Integer.toString(acknowledged));
        figures.put("unknown result", Integer.toString(unknown));
        figures.put("grants", Integer.toString(grants));
        figures.put("runs", runs + " (" + cutRuns + " cut)");
        figures.put("writes without a line", Integer.toString(hidden));
        figures.put("time without service", Math.round(longestGapMillis) + " ms");
        return figures;
    }
}
