package dev.synod.bench;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/** What some processes did together in a time: by method, the runs and bytes; by name, the system calls. */
record PathTrace(
        Map<String, Double> runs, Map<String, Double> bytes, Map<String, Double> systemCalls,
        double seconds) {
    /** A method belongs to the path of a call if it runs at least this often for each call. */
    private static final double RUNS_MIN = 0.5;

    /** The share of one layer. Each method counts once in {@code methods}, however often it runs. */
    record Cost(double methods, double runs, double bytes, double systemCalls, double steps) {
        static final Cost NONE = new Cost(0, 0, 0, 0, 0);

        Cost plus(Cost other) {
            return new Cost(methods + other.methods, runs + other.runs, bytes + other.bytes,
                    systemCalls + other.systemCalls, steps + other.steps);
        }
    }

    /** How often the methods ran whose names begin like this. */
    double runsOf(String prefix) {
        return runs.entrySet().stream().filter(method -> method.getKey().startsWith(prefix))
                .mapToDouble(Map.Entry::getValue).sum();
    }

    /** Without what the processes do in the same time when they are idle. */
    PathTrace without(PathTrace idle) {
        double share = seconds / idle.seconds;
        return new PathTrace(minus(runs, idle.runs, share), minus(bytes, idle.bytes, share),
                minus(systemCalls, idle.systemCalls, share), seconds);
    }

    private static Map<String, Double> minus(Map<String, Double> all, Map<String, Double> idle,
            double share) {
        Map<String, Double> rest = new HashMap<>(all);
        rest.replaceAll((name, count) -> Math.max(0, count - share * idle.getOrDefault(name, 0.0)));
        return rest;
    }

    /** The cost of one call, if there were so many. */
    Map<Layer, Cost> byLayer(double calls) {
        Map<Layer, Cost> costs = new EnumMap<>(Layer.class);
        runs.forEach((method, count) -> {
            Layer layer = Layer.ofMethod(method);
            double each = count / calls;
            if (each >= RUNS_MIN) {
                costs.merge(layer, new Cost(1, each, bytes.getOrDefault(method, 0.0) / calls, 0,
                        layer.isStep(method) ? each : 0), Cost::plus);
            }
        });
        systemCalls.forEach((name, count) -> costs.merge(Layer.ofSystemCall(name),
                new Cost(0, 0, 0, count / calls, 0), Cost::plus));
        return costs;
    }
}
