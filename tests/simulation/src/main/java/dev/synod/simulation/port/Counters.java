package dev.synod.simulation.port;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Counts what happened in a run or in a batch of runs, by group and name. */
public final class Counters {
    /** The groups. */
    public enum Group {
        /** Totals of the run: {@code events}, {@code messages}, {@code leader changes} and so on. */
        TOTAL,
        /** Frames that were sent, by message type. */
        MESSAGE,
        /** Faults that took effect, by {@link FaultKind}. */
        FAULT,
        /** Faults that took effect, by {@link FaultFamily}. */
        FAMILY,
        /** Random events of the network and the disks, and the consequences of faults. */
        CONSEQUENCE,
        /** Faults that the disks produced. */
        DISK,
        /** Places named by {@link Machine#buggify} that took effect. */
        FAILPOINT,
        /** Effects named by {@link Machine#count}. */
        EFFECT,
        /** Steps of the operator. */
        OPERATOR,
        /** Operations of clients, by their result. */
        CLIENT
    }

    private final Map<Group, Map<String, long[]>> groups = new EnumMap<>(Group.class);

    /** Creates counters without any counts. */
    public Counters() {
        for (Group group : Group.values()) {
            groups.put(group, new LinkedHashMap<>());
        }
    }

    private Map<String, long[]> of(Group group) {
        Map<String, long[]> counts = groups.get(group);
        if (counts == null) {
            throw new IllegalStateException("no group " + group);
        }
        return counts;
    }

    /** Counts once. */
    public void add(Group group, String name) {
        add(group, name, 1);
    }

    /** Adds {@code count}; 0 only makes the name known. */
    public void add(Group group, String name, long count) {
        Map<String, long[]> counts = of(group);
        long[] cell = counts.get(name);
        if (cell == null) {
            cell = new long[1];
            counts.put(name, cell);
        }
        cell[0] += count;
    }

    /** The count of a name; 0 if the name is unknown. */
    public long get(Group group, String name) {
        long[] cell = of(group).get(name);
        return cell == null ? 0 : cell[0];
    }

    /** The counts of a group, ordered by name. */
    public Map<String, Long> get(Group group) {
        Map<String, Long> sorted = new TreeMap<>();
        of(group).forEach((name, cell) -> sorted.put(name, cell[0]));
        return sorted;
    }

    /** Adds the counts of another run. */
    public void addAll(Counters other) {
        for (Group group : Group.values()) {
            other.of(group).forEach((name, cell) -> add(group, name, cell[0]));
        }
    }
}
