package dev.synod.member;

import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.StateEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watches that the events of a command concern, without visiting the others. Single keys, locks and
 * elections are in maps, and ranges in an interval index. Watches of the same keys, lock or election form a
 * group, whose events are collected once.
 */
final class WatchIndex<W> {
    /** For more events, each range is looked up in them. Overlapping ranges then need no copies. */
    private static final int SEARCHED_EVENTS_MAX = 256;

    private static final class Group<W> {
        final List<W> watches = new ArrayList<>(1);
        /** The events of the command that is being matched; null if there are none. */
        @Nullable List<StateEvent> events;
    }

    private final TreeMap<String, Group<W>> keys = new TreeMap<>();
    private final TreeMap<String, Group<W>> locks = new TreeMap<>();
    private final TreeMap<String, Group<W>> elections = new TreeMap<>();
    private final TreeMap<String, Group<W>> replicaGroups = new TreeMap<>();
    private final TreeMap<KeyRange, Group<W>> ranges =
            new TreeMap<>(Comparator.comparing(KeyRange::from).thenComparing(KeyRange::end));
    /** The groups that have events, in the order of their first event. */
    private final List<Group<W>> concerned = new ArrayList<>();
    /** The index of {@link #ranges}. It is built again when a value changes after they have changed. */
    private @Nullable Interval<W> root;
    private long eventsMax;

    /**
     * A node of a balanced index that is sorted by the first keys of the ranges.
     *
     * @param reach from the first key to the last end of all ranges in and below this node
     */
    private record Interval<W>(KeyRange range, Group<W> group, KeyRange reach, @Nullable Interval<W> left,
            @Nullable Interval<W> right) {
        /** Builds the index of sorted ranges; null if there are none. */
        static <W> @Nullable Interval<W> of(List<Map.Entry<KeyRange, Group<W>>> sorted) {
            if (sorted.isEmpty()) {
                return null;
            }
            int middle = sorted.size() / 2;
            Interval<W> left = of(sorted.subList(0, middle));
            Interval<W> right = of(sorted.subList(middle + 1, sorted.size()));
            KeyRange range = sorted.get(middle).getKey();
            String end = lastEnd(lastEnd(range.end(), left), right);
            KeyRange reach = new KeyRange(sorted.getFirst().getKey().from(), end);
            return new Interval<>(range, sorted.get(middle).getValue(), reach, left, right);
        }

        /** An empty end is after all keys. */
        private static String lastEnd(String end, @Nullable Interval<?> child) {
            if (child == null || end.isEmpty()) {
                return end;
            }
            String other = child.reach.end();
            return other.isEmpty() || other.compareTo(end) > 0 ? other : end;
        }
    }

    void add(WatchTarget target, W watch) {
        change(target, watch, true);
    }

    void remove(WatchTarget target, W watch) {
        change(target, watch, false);
    }

    private void change(WatchTarget target, W watch, boolean adds) {
        switch (target) {
            case WatchTarget.OfLock lock -> change(locks, lock.name(), watch, adds);
            case WatchTarget.OfElection election -> change(elections, election.name(), watch, adds);
            case WatchTarget.OfGroup group -> change(replicaGroups, group.name(), watch, adds);
            case WatchTarget.Values values -> {
                KeyRange range = values.range();
                if (range.equals(KeyRange.of(range.from()))) {
                    change(keys, range.from(), watch, adds);
                    return;
                }
                int before = ranges.size();
                change(ranges, range, watch, adds);
                if (ranges.size() != before) {
                    root = null;
                }
            }
        }
    }

    private <K> void change(Map<K, Group<W>> groups, K name, W watch, boolean adds) {
        Group<W> group = groups.computeIfAbsent(name, absent -> new Group<>());
        if (adds) {
            group.watches.add(watch);
        } else {
            group.watches.remove(watch);
        }
        if (group.watches.isEmpty()) {
            groups.remove(name);
        }
    }

    /**
     * Passes each concerned watch to {@code notify}, with its events in their order. The watches of a group
     * follow each other and get the same list. {@code notify} must not change this index.
     *
     * @param eventsMax a list ends after this many events, and the rest is omitted
     */
    void match(List<StateEvent> events, long eventsMax, BiConsumer<W, List<StateEvent>> notify) {
        this.eventsMax = eventsMax;
        boolean isLarge = events.size() > SEARCHED_EVENTS_MAX;
        for (StateEvent event : events) {
            if (event instanceof StateEvent.OfValue change) {
                collect(keys.get(change.key()), event);
                if (root == null && !ranges.isEmpty()) {
                    root = Interval.of(new ArrayList<>(ranges.entrySet()));
                }
                search(isLarge ? null : root, change);
                collectForGroup(change.key(), event);
            } else if (event instanceof StateEvent.OfLock change) {
                collect(locks.get(change.name()), event);
                collectForGroup(change.name(), event);
            } else if (event instanceof StateEvent.OfElection change) {
                collect(elections.get(change.name()), event);
            }
        }
        if (isLarge && !ranges.isEmpty()) {
            collectParts(events);
        }
        for (Group<W> group : concerned) {
            List<StateEvent> shared = Collections.unmodifiableList(Objects.requireNonNull(group.events));
            group.events = null;
            for (W watch : group.watches) {
                notify.accept(watch, shared);
            }
        }
        concerned.clear();
    }

    /** The changes of values in one command follow each other, and are sorted by key. */
    private void collectParts(List<StateEvent> events) {
        int first = 0;
        int end = events.size();
        while (first < end && !(events.get(first) instanceof StateEvent.OfValue)) {
            first++;
        }
        while (first < end && !(events.get(end - 1) instanceof StateEvent.OfValue)) {
            end--;
        }
        List<StateEvent> changes = events.subList(first, end);
        ranges.forEach((range, group) -> {
            int from = indexOf(changes, range.from());
            int to = range.end().isEmpty() ? changes.size() : indexOf(changes, range.end());
            if (from < to) {
                group.events = changes.subList(from, (int) Math.min(to, from + eventsMax));
                concerned.add(group);
            }
        });
    }

    /** The index of the first change whose key is not before {@code key}. */
    private static int indexOf(List<StateEvent> changes, String key) {
        int index = Collections.binarySearch(changes, new StateEvent.ValueDeleted(key, 0),
                Comparator.comparing(change -> ((StateEvent.OfValue) change).key()));
        return index < 0 ? -index - 1 : index;
    }

    private void collectForGroup(String name, StateEvent event) {
        String group = replicaGroups.isEmpty() ? null : GroupNames.groupOf(name);
        if (group != null) {
            collect(replicaGroups.get(group), event);
        }
    }

    private void search(@Nullable Interval<W> node, StateEvent.OfValue change) {
        if (node == null || !node.reach.contains(change.key())) {
            return;
        }
        search(node.left, change);
        if (node.range.contains(change.key())) {
            collect(node.group, change);
        }
        search(node.right, change);
    }

    private void collect(@Nullable Group<W> group, StateEvent event) {
        if (group == null) {
            return;
        }
        if (group.events == null) {
            group.events = new ArrayList<>();
            concerned.add(group);
        }
        if (group.events.size() < eventsMax) {
            group.events.add(event);
        }
    }
}
