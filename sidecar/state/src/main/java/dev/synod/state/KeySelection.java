package dev.synod.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The keys that a client means by a range in its namespace. The records of groups, jobs and stuck work are
 * values too, but a call for all keys must not show or delete them. So a range has them only if it begins
 * with {@code _synod-}. Commands contain only the resulting ranges, so releases may differ in this rule.
 *
 * @param parts the ranges in their order; at least one
 */
public record KeySelection(List<KeyRange> parts) {
    /** The beginning of the keys of reports about stuck work, within a namespace. */
    public static final String STUCK_WORK = "_synod-stuck/";
    /** The same for the records of jobs. */
    public static final String JOBS = JobSteps.RECORDS;

    private static final String NAMES_RECORDS = "_synod-";
    /** In the order of their bytes. */
    private static final List<String> RECORDS = List.of(GroupNames.PREFIX, JOBS, STUCK_WORK);

    /** Selects the keys of a range whose bounds include the namespace. */
    public static KeySelection of(KeyRange range) {
        if (hasRecords(range)) {
            return new KeySelection(List.of(range));
        }
        String namespace = range.from().substring(0, range.from().indexOf('/') + 1);
        List<KeyRange> parts = new ArrayList<>(1);
        KeyRange rest = range;
        for (String prefix : RECORDS) {
            KeyRange records = KeyRange.prefix(namespace + prefix);
            if (rest.contains(records.from())) {
                parts.add(new KeyRange(rest.from(), records.from()));
                rest = new KeyRange(records.end(), rest.end());
            }
        }
        if (parts.isEmpty() || !rest.isEmpty()) {
            parts.add(rest);
        }
        return new KeySelection(List.copyOf(parts));
    }

    /** Whether the client asks for records with this range. */
    public static boolean hasRecords(KeyRange range) {
        return range.from().startsWith(NAMES_RECORDS, range.from().indexOf('/') + 1);
    }

    /** Whether the selection of this range can contain a record. */
    public static boolean selectsRecords(KeyRange range) {
        String namespace = range.from().substring(0, range.from().indexOf('/') + 1);
        for (String prefix : RECORDS) {
            if (hasRecords(range) && range.contains(namespace + prefix)) {
                return true;
            }
        }
        return isRecord(range.from());
    }

    /** Whether a key, with its namespace, is among the records. */
    public static boolean isRecord(String key) {
        int start = key.indexOf('/') + 1;
        for (String prefix : RECORDS) {
            if (key.startsWith(prefix, start)) {
                return true;
            }
        }
        return false;
    }

    /** The selected keys from {@code first} on, for the next page. */
    public KeySelection from(String first) {
        return new KeySelection(
                forEachPart(it -> it.from().compareTo(first) < 0 ? new KeyRange(first, it.end()) : it));
    }

    /** One operation for each part. */
    public List<Operation> deletions() {
        return forEachPart(Operation.Delete::new);
    }

    /** One operation for each part. */
    public List<Operation.Range> reads(int limit, boolean keysOnly) {
        return forEachPart(part -> new Operation.Range(part, limit, keysOnly));
    }

    private <T> List<T> forEachPart(Function<KeyRange, T> make) {
        List<T> made = new ArrayList<>(parts.size());
        parts.forEach(part -> made.add(make.apply(part)));
        return made;
    }

    /** The result of one read, from the results of its {@link #reads}. */
    public static Outcome.Found join(List<Outcome.Found> results, int limit) {
        if (results.size() == 1) {
            return results.getFirst();
        }
        List<KeyValue> values = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        for (Outcome.Found result : results) {
            for (KeyValue value : result.values()) {
                bytes += Values.bytesOf(value);
                boolean hasGap = values.size() < count;
                if (hasGap || limit != 0 && values.size() == limit || bytes > Limits.RANGE_BYTES_MAX) {
                    break;
                }
                values.add(value);
            }
            count += result.count();
        }
        return new Outcome.Found(List.copyOf(values), count, values.size() < count);
    }
}
