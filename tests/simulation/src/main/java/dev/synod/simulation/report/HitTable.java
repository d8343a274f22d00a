package dev.synod.simulation.report;

import com.google.gson.JsonObject;
import dev.synod.simulation.port.Counters;
import dev.synod.simulation.port.Counters.Group;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Shows how often each possible event happened. An event that never happened was not tested, so a large batch
 * with a zero fails.
 */
public final class HitTable {
    /** Batches with fewer seeds print the table, but do not fail because of it. */
    public static final long GATE_SEEDS = 200;

    /**
     * The results of operations depend on the members and not on the simulation, so a failed operation is not
     * required.
     */
    private static final Set<Group> GATED = EnumSet.complementOf(EnumSet.of(Group.CLIENT));

    private static final int COLUMNS = 3;
    private static final int NAME_WIDTH = 34;
    private static final String RED = "\u001b[31m";
    private static final String PLAIN = "\u001b[0m";

    private final Counters counters;
    private final boolean colour;

    /**
     * @param colour whether to mark zeros in red, for a terminal
     */
    public HitTable(Counters counters, boolean colour) {
        this.counters = counters;
        this.colour = colour;
    }

    /** The required events that did not happen, as {@code group name}. */
    public List<String> missed() {
        List<String> missed = new ArrayList<>();
        for (Group group : Group.values()) {
            if (GATED.contains(group)) {
                counters.get(group).forEach((name, count) -> {
                    if (count == 0) {
                        missed.add(group.name().toLowerCase(Locale.ROOT) + " " + name);
                    }
                });
            }
        }
        return missed;
    }

    /** The table, one group after the other. */
    public String text() {
        StringBuilder text = new StringBuilder();
        for (Group group : Group.values()) {
            Map<String, Long> counts = counters.get(group);
            if (group != Group.TOTAL && !counts.isEmpty()) {
                text.append("  ").append(group.name()).append('\n');
                rows(text, counts, GATED.contains(group));
            }
        }
        return text.toString();
    }

    private void rows(StringBuilder text, Map<String, Long> counts, boolean gated) {
        int column = 0;
        for (Map.Entry<String, Long> count : counts.entrySet()) {
            text.append(column == 0 ? "    " : "  ");
            cell(text, count.getKey(), count.getValue(), gated);
            if (++column == COLUMNS) {
                text.append('\n');
                column = 0;
            }
        }
        if (column > 0) {
            text.append('\n');
        }
    }

    private void cell(StringBuilder text, String name, long count, boolean gated) {
        String number = count == 0 && gated ? "ZERO" : Numbers.grouped(count);
        boolean red = colour && count == 0 && gated;
        text.append(red ? RED : "")
                .append(name)
                .append(" ".repeat(Math.max(1, NAME_WIDTH + 12 - name.length() - number.length())))
                .append(number)
                .append(red ? PLAIN : "");
    }

    /** The counts as JSON, with one object for each group. */
    public JsonObject json() {
        JsonObject json = new JsonObject();
        for (Group group : Group.values()) {
            JsonObject counts = new JsonObject();
            counters.get(group).forEach(counts::addProperty);
            json.add(group.name().toLowerCase(Locale.ROOT), counts);
        }
        return json;
    }
}
