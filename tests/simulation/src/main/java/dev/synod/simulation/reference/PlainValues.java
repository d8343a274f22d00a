package dev.synod.simulation.reference;

import dev.synod.bytes.Bytes;
import dev.synod.state.Compare;
import dev.synod.state.KeyValue;
import dev.synod.state.Limits;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import dev.synod.state.StateEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Values. Each key has a list of all its versions. Compaction only forbids reads of old ones. */
final class PlainValues {
    /** The size of a key and its numbers in an answer, without name and value. */
    private static final long KEY_VALUE_BYTES = 64;

    /**
     * @param value null if the key was deleted
     */
    private record Row(long revision, @Nullable KeyValue value) {}

    private final TreeMap<String, List<Row>> rows = new TreeMap<>();

    /** The key at a revision; null if it did not exist. */
    @Nullable
    KeyValue at(String key, long revision) {
        for (Row row : rows.getOrDefault(key, List.of()).reversed()) {
            if (row.revision <= revision) {
                return row.value;
            }
        }
        return null;
    }

    private void add(String key, long revision, @Nullable KeyValue value) {
        rows.computeIfAbsent(key, any -> new ArrayList<>()).add(new Row(revision, value));
    }

    /** Whether all comparisons are true at a revision. */
    boolean holdAll(List<Compare> compares, long revision, long compacted) {
        return compares.stream().allMatch(compare -> holds(compare, revision, compacted));
    }

    private boolean holds(Compare compare, long revision, long compacted) {
        return switch (compare) {
            case Compare.Exists c -> c.exists() == (at(c.key(), revision) != null);
            case Compare.OfValue c -> {
                KeyValue there = at(c.key(), revision);
                yield there != null
                        && is(Arrays.compareUnsigned(there.value().array(), c.value().array()), c.relation());
            }
            case Compare.Unchanged c -> compacted <= c.since() && c.since() <= revision
                    && rows.entrySet().stream().filter(key -> c.range().contains(key.getKey()))
                            .allMatch(key -> key.getValue().getLast().revision <= c.since());
            case Compare.OfNumber c -> {
                KeyValue there = at(c.key(), revision);
                long number = there == null ? 0 : switch (c.target()) {
                    case CREATE_REVISION -> there.createRevision();
                    case MOD_REVISION -> there.modRevision();
                    case VERSION -> there.version();
                };
                yield is(Long.compare(number, c.number()), c.relation());
            }
        };
    }

    private static boolean is(int order, Compare.Relation relation) {
        return switch (relation) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case LESS -> order < 0;
            case GREATER -> order > 0;
        };
    }

    /** Carries out operations at a revision. Each sees the results of the previous ones. */
    List<Outcome> carryOut(List<Operation> operations, long revision) {
        List<Outcome> outcomes = new ArrayList<>();
        long space = Limits.RANGE_BYTES_MAX;
        for (Operation operation : operations) {
            switch (operation) {
                case Operation.Put put -> {
                    KeyValue before = at(put.key(), revision);
                    add(put.key(), revision, new KeyValue(put.key(), put.value(),
                            before == null ? revision : before.createRevision(), revision,
                            before == null ? 1 : before.version() + 1, put.session()));
                    outcomes.add(new Outcome.Stored());
                }
                case Operation.Delete delete -> {
                    List<KeyValue> there = all(delete.range()::contains, revision);
                    there.forEach(value -> add(value.key(), revision, null));
                    outcomes.add(new Outcome.Deleted(there.size()));
                }
                case Operation.Range range -> {
                    Outcome.Found found = range(range, revision, space);
                    space -= found.values().stream().mapToLong(PlainValues::bytes).sum();
                    outcomes.add(found);
                }
            }
        }
        return outcomes;
    }

    private static long bytes(KeyValue value) {
        return KEY_VALUE_BYTES + value.key().length() + value.value().length();
    }

    private List<KeyValue> all(Predicate<String> wanted, long revision) {
        List<KeyValue> all = new ArrayList<>();
        for (String key : rows.keySet()) {
            KeyValue value = wanted.test(key) ? at(key, revision) : null;
            if (value != null) {
                all.add(value);
            }
        }
        return all;
    }

    /** The values in a range at a revision, sorted by key, up to the limits of number and bytes. */
    Outcome.Found range(Operation.Range wanted, long revision, long space) {
        List<KeyValue> all = all(wanted.range()::contains, revision);
        List<KeyValue> told = new ArrayList<>();
        long left = space;
        for (KeyValue value : all) {
            KeyValue shown = wanted.keysOnly()
                    ? new KeyValue(value.key(), Bytes.EMPTY, value.createRevision(), value.modRevision(),
                            value.version(), value.session())
                    : value;
            left -= bytes(shown);
            if (left < 0 || wanted.limit() != 0 && told.size() == wanted.limit()) {
                break;
            }
            told.add(shown);
        }
        return new Outcome.Found(told, all.size(), told.size() < all.size());
    }

    /** Deletes the keys that are bound to a session, at a revision; returns false if there are none. */
    boolean end(long session, long revision) {
        List<KeyValue> bound = new ArrayList<>(all(key -> true, revision));
        bound.removeIf(value -> value.session() != session);
        bound.forEach(value -> add(value.key(), revision, null));
        return !bound.isEmpty();
    }

    /** The changes at a revision, by key. */
    List<StateEvent.OfValue> changesAt(long revision) {
        List<StateEvent.OfValue> changes = new ArrayList<>();
        rows.forEach((key, all) -> {
            Row last = all.getLast();
            if (last.revision == revision) {
                changes.add(last.value == null
                        ? new StateEvent.ValueDeleted(key, revision)
                        : new StateEvent.ValuePut(last.value));
            }
        });
        return changes;
    }
}
