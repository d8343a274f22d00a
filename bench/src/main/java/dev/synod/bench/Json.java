package dev.synod.bench;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Locale;
import java.util.SortedMap;

/** A report for programs, with all values of all rounds. */
final class Json {
    private Json() {}

    static String of(Report report) {
        JsonObject json = new JsonObject();
        json.add("machine", new GsonBuilder().create().toJsonTree(report.machine()));
        json.add("versions", new GsonBuilder().create().toJsonTree(report.systems()));
        json.addProperty("rounds", report.options().rounds());
        json.addProperty("seconds", report.options().seconds());
        json.addProperty("longSeconds", report.options().longSeconds());
        json.addProperty("members", report.options().members());
        json.addProperty("tls", report.options().tls());
        json.addProperty("disturbed", report.disturbed());
        JsonObject scenarios = new JsonObject();
        for (Scenario scenario : Scenario.values()) {
            JsonObject quantities = new JsonObject();
            for (Quantity quantity : Quantity.values()) {
                if (report.figures().has(scenario, quantity)) {
                    quantities.add(quantity.name().toLowerCase(Locale.ROOT),
                            values(report, scenario, quantity));
                }
            }
            if (!quantities.isEmpty()) {
                scenarios.add(scenario.id, quantities);
            }
        }
        json.add("scenarios", scenarios);
        return new GsonBuilder().setPrettyPrinting().serializeNulls().create().toJson(json) + "\n";
    }

    /** One value for each round; null if the measurement failed. */
    private static JsonObject values(Report report, Scenario scenario, Quantity quantity) {
        JsonObject systems = new JsonObject();
        systems.addProperty("unit", quantity.unit);
        for (String name : report.systems().keySet()) {
            SortedMap<Integer, Double> seen = report.figures().of(scenario, quantity, name);
            JsonArray rounds = new JsonArray();
            int count = Math.max(report.options().rounds(), seen.isEmpty() ? 0 : seen.lastKey() + 1);
            for (int round = 0; round < count; round++) {
                Double value = seen.get(round);
                rounds.add(value == null ? JsonNull.INSTANCE : new JsonPrimitive(value));
            }
            systems.add(name, rounds);
        }
        return systems;
    }
}
