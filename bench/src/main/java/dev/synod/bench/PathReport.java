package dev.synod.bench;

import dev.synod.bench.PathTrace.Cost;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;

/**
 * The tables of {@code bench/run --path}.
 *
 * @param ours the costs in this build, by the title of their call
 * @param theirs the same in the build with the name {@code other}
 */
record PathReport(
        SequencedMap<String, Map<Layer, Cost>> ours, Map<String, Map<Layer, Cost>> theirs, String other) {
    /** One table for each call. */
    List<Report.Table> byLayer() {
        return ours.keySet().stream().map(this::byLayer).toList();
    }

    Report.Table byLayer(String call) {
        Map<Layer, Cost> our = ours.getOrDefault(call, Map.of());
        Map<Layer, Cost> their = theirs.getOrDefault(call, Map.of());
        List<List<String>> rows = new ArrayList<>();
        for (Layer layer : Layer.values()) {
            Cost now = our.getOrDefault(layer, Cost.NONE);
            Cost before = their.getOrDefault(layer, Cost.NONE);
            if (now.methods() + before.methods() > 0) {
                rows.add(row(layer.title, now, before));
            }
        }
        return table("By layer, " + call, rows);
    }

    /** One row for each call. */
    Report.Table totals() {
        return table("All layers", ours.keySet().stream().map(call -> row(call,
                sum(ours.getOrDefault(call, Map.of())), sum(theirs.getOrDefault(call, Map.of())))).toList());
    }

    /** The steps of different layers contain each other, so these are the steps of the member or agent. */
    private static Cost sum(Map<Layer, Cost> layers) {
        Cost all = layers.values().stream().reduce(Cost.NONE, Cost::plus);
        Cost core = layers.getOrDefault(Layer.AGENT, layers.getOrDefault(Layer.MEMBER, Cost.NONE));
        return new Cost(all.methods(), all.runs(), all.bytes(), all.systemCalls(), core.steps());
    }

    private Report.Table table(String title, List<List<String>> rows) {
        return new Report.Table("%s (in brackets: %s)".formatted(title, other),
                List.of("", "methods", "their runs", "bytes allocated", "system calls", "steps"), rows);
    }

    private static List<String> row(String title, Cost now, Cost before) {
        return List.of(title, cell(now.methods(), before.methods()), cell(now.runs(), before.runs()),
                cell(now.bytes(), before.bytes()), cell(now.systemCalls(), before.systemCalls()),
                cell(now.steps(), before.steps()));
    }

    private static String cell(double now, double before) {
        return Math.round(now) + Math.round(before) == 0
                ? "–"
                : String.format(Locale.ROOT, "%,.0f (%,.0f)", now, before);
    }
}
