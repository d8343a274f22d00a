package dev.synod.state;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The values as release 0.2 keeps them, in objects and sorted maps. {@link Values} must give the same
 * replies, events, digests and snapshots, because members of both releases work in one cluster.
 */
final class ModelValues {
    /** The size of a key and its numbers in an answer, without the value. */
    private static final int KEY_VALUE_BYTES = 64;

    /** The size of an encoded version without its key and value. */
    private static final long VERSION_BYTES = 40;

    private static final long DELETION_BYTES = 12;

    /**
     * A replay ends after this size. With one more revision, it still fits into the 4 MiB that clients
     * accept.
     */
    private static final long REPLAY_BYTES_ENOUGH = 1 << 20;

    private final Ledger ledger;
    private final TreeMap<String, History> keys = new TreeMap<>();
    /**
     * The changed keys of each revision after the compacted one, sorted by key, for watches that resume. Most
     * revisions change only one key, which needs no sorted map.
     */
    private final TreeMap<Long, Collection<String>> changes = new TreeMap<>();
    private final SessionIndex bound = new SessionIndex();
    private long compacted;
    private long historyBytes;

    ModelValues(Ledger ledger) {
        this.ledger = ledger;
    }

    /** Bytes of versions that are not the newest of their key, or deletions. */
    long historyBytes() {
        return historyBytes;
    }

    private void countHistory(String key, Version version, int sign) {
        historyBytes += sign * bytesOf(key, version);
    }

    /** The bytes that a version adds to {@link Tally}. */
    private static long bytesOf(String key, Version version) {
        Bytes value = version.value();
        return key.length() + (value == null ? DELETION_BYTES : VERSION_BYTES + value.length());
    }

    /** The lowest revision that can be read. */
    long compacted() {
        return compacted;
    }

    /** Sets a value at {@code revision}, which must not be lower than that of any other change. */
    void put(String key, Bytes value, long session, long revision) {
        History history = historyOf(key);
        Version before = history.newest();
        Version after = before == null || before.isDeletion()
                ? new Version(revision, revision, 1, value, session)
                : new Version(revision, before.createRevision(), before.number() + 1, value, session);
        add(history, after);
    }

    /** Deletes all keys in {@code range} at {@code revision}, and returns their number. */
    int delete(KeyRange range, long revision) {
        int deleted = 0;
        for (History history : in(range).values()) {
            Version newest = history.newest();
            if (newest != null && !newest.isDeletion()) {
                add(history, Version.deletion(revision));
                deleted++;
            }
        }
        return deleted;
    }

    /** Deletes the keys bound to a session that ended, all at one revision. */
    void end(long session) {
        List<String> names = bound.namesOf(session);
        if (names.isEmpty()) {
            return;
        }
        long revision = ledger.advance();
        for (String key : names) {
            add(historyOf(key), Version.deletion(revision));
        }
        reportNewest();
    }

    /** Whether the newest change is at {@code revision}. */
    boolean changedAt(long revision) {
        return !changes.isEmpty() && changes.lastKey() == revision;
    }

    /** Reports the changes of the newest revision that has any to watches. */
    void reportNewest() {
        for (StateEvent event : eventsOf(changes.lastEntry())) {
            ledger.report(event);
        }
    }

    /** Deletes the versions that only reads below {@code revision} need. */
    Reply compact(long revision) {
        if (revision <= compacted) {
            return new Reply.Refused(Refusal.REVISION_COMPACTED,
                    "history below " + compacted + " is compacted already", compacted);
        }
        if (revision > ledger.revision()) {
            return future(revision);
        }
        SortedMap<Long, Collection<String>> old = changes.headMap(revision, true);
        var touched = new TreeSet<String>();
        old.values().forEach(touched::addAll);
        old.clear();
        for (String key : touched) {
            compact(key, revision);
        }
        compacted = revision;
        return new Reply.Done(true);
    }

    private void compact(String key, long revision) {
        History history = keys.get(key);
        if (history == null) {
            return;
        }
        for (Version version : history.compact(revision)) {
            ledger.tally().remove(formOf(key, version));
            countHistory(key, version, -1);
        }
        if (history.newest() == null) {
            keys.remove(key);
        }
    }

    private Reply.Refused future(long revision) {
        return new Reply.Refused(Refusal.REVISION_FUTURE,
                "revision " + revision + " has not come; the current one is " + ledger.revision(),
                ledger.revision());
    }

    private Reply.Refused compactedAway(long revision) {
        return new Reply.Refused(Refusal.REVISION_COMPACTED, "revision " + revision
                + " is compacted away; " + compacted + " is the lowest that can be read", compacted);
    }

    /** The key at {@code revision}; null if it did not exist. */
    @Nullable
    KeyValue get(String key, long revision) {
        History history = keys.get(key);
        Version version = history == null ? null : history.at(revision);
        return version == null ? null : version.of(key);
    }

    /** The keys in a range at {@code revision}, up to the limit of the request and {@code bytesMax}. */
    Outcome.Found range(Operation.Range wanted, long revision, long bytesMax) {
        List<KeyValue> found = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        boolean full = false;
        for (Map.Entry<String, History> entry : in(wanted.range()).entrySet()) {
            Version version = entry.getValue().at(revision);
            KeyValue value = version == null ? null : version.of(entry.getKey());
            if (value == null) {
                continue;
            }
            count++;
            KeyValue told = wanted.keysOnly() ? withoutValue(value) : value;
            long more = bytesOf(told);
            full = full
                    || wanted.limit() != 0 && found.size() == wanted.limit()
                    || bytes + more > bytesMax;
            if (!full) {
                found.add(told);
                bytes += more;
            }
        }
        return new Outcome.Found(List.copyOf(found), count, found.size() < count);
    }

    private static long bytesOf(KeyValue value) {
        return (long) KEY_VALUE_BYTES + value.key().length() + value.value().length();
    }

    private static long bytesOf(StateEvent.OfValue event) {
        return event instanceof StateEvent.ValuePut put ? bytesOf(put.value()) : KEY_VALUE_BYTES;
    }

    private static KeyValue withoutValue(KeyValue value) {
        return new KeyValue(value.key(), Bytes.EMPTY, value.createRevision(), value.modRevision(),
                value.version(), value.session());
    }

    /** The changes in {@code range} since {@code from}, in whole revisions, until there are enough events. */
    Replay replay(KeyRange range, long from, int eventsEnough) {
        if (from <= compacted) {
            return compactedAway(from);
        }
        List<StateEvent> events = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Long, Collection<String>> changed : changes.tailMap(from).entrySet()) {
            if (events.size() >= eventsEnough || bytes >= REPLAY_BYTES_ENOUGH) {
                return new Replay.Changes(List.copyOf(events), changed.getKey());
            }
            for (StateEvent.OfValue event : eventsOf(changed)) {
                if (range.contains(event.key())) {
                    events.add(event);
                    bytes += bytesOf(event);
                }
            }
        }
        return new Replay.Changes(List.copyOf(events), Math.max(from, ledger.nextRevision()));
    }

    private List<StateEvent.OfValue> eventsOf(Map.Entry<Long, Collection<String>> changed) {
        long revision = changed.getKey();
        List<StateEvent.OfValue> events = new ArrayList<>();
        for (String key : changed.getValue()) {
            KeyValue value = get(key, revision);
            events.add(value == null
                    ? new StateEvent.ValueDeleted(key, revision)
                    : new StateEvent.ValuePut(value));
        }
        return events;
    }

    private SortedMap<String, History> in(KeyRange range) {
        if (range.isEmpty()) {
            return new TreeMap<>();
        }
        return range.end().isEmpty() ? keys.tailMap(range.from()) : keys.subMap(range.from(), range.end());
    }

    /** The history of a key that gets a new version; an empty one is added for a new key. */
    private History historyOf(String key) {
        return keys.computeIfAbsent(key, History::new);
    }

    private void add(History history, Version version) {
        String key = history.key();
        Version before = history.newest();
        if (before != null && before.session() != 0) {
            bound.remove(before.session(), key, "");
        }
        if (version.session() != 0) {
            bound.add(version.session(), key, "");
        }
        if (before != null && !before.isDeletion()) {
            countHistory(key, before, 1);
        }
        if (version.isDeletion()) {
            countHistory(key, version, 1);
        }
        history.add(version);
        if (version.modRevision() > compacted) {
            changes.merge(version.modRevision(), List.of(key), ModelValues::joined);
        }
        ledger.tally().add(formOf(key, version));
    }

    private static Collection<String> joined(Collection<String> there, Collection<String> more) {
        TreeSet<String> all = there instanceof TreeSet<String> set ? set : new TreeSet<>(there);
        all.addAll(more);
        return all;
    }

    /** The elements of a snapshot, without frames. */
    List<Bytes> elements() {
        List<Bytes> elements = new ArrayList<>();
        keys.forEach((key, history) -> history.versions()
                .forEach(version -> elements.add(Bytes.of(formOf(key, version).toArray()))));
        return elements;
    }

    private static ByteWriter formOf(String key, Version version) {
        var w = new ByteWriter(0);
        w.writeByte(ElementCodec.VERSION);
        Forms.writeName(w, key);
        w.writeLong(version.modRevision());
        w.writeBoolean(version.isDeletion());
        if (version.value() != null) {
            w.writeLong(version.createRevision());
            w.writeLong(version.number());
            w.writeSizedBytes(version.value());
            w.writeLong(version.session());
        }
        return w;
    }

    /** A version of a key; the value is null for a deletion. */
    private record Version(long modRevision, long createRevision, long number, @Nullable Bytes value,
            long session) {
        /** The key was deleted at {@code revision}. */
        static Version deletion(long revision) {
            return new Version(revision, 0, 0, null, 0);
        }

        boolean isDeletion() {
            return value == null;
        }

        /** The key with this value; null for a deletion. */
        @Nullable
        KeyValue of(String key) {
            return value == null
                    ? null
                    : new KeyValue(key, value, createRevision, modRevision, number, session);
        }
    }

    /** The history of one key: its versions, oldest first, with at most one for each revision. */
    private static final class History {
        private final String key;
        /** Starts with space for one version, because most keys have only one. */
        private final ArrayList<Version> versions = new ArrayList<>(1);

        History(String key) {
            this.key = key;
        }

        /** The key; all other references share this string to save memory. */
        String key() {
            return key;
        }

        void add(Version version) {
            versions.add(version);
        }

        /** The newest version; null when there is none. */
        @Nullable
        Version newest() {
            return versions.isEmpty() ? null : versions.getLast();
        }

        /** The version that was current at {@code revision}; null for none. */
        @Nullable
        Version at(long revision) {
            Version newest = newest();
            if (newest == null || newest.modRevision() <= revision) {
                return newest;
            }
            int after = firstAfter(revision);
            return after == 0 ? null : versions.get(after - 1);
        }

        /**
         * Removes and returns the versions that reads at {@code revision} and later do not need: all versions
         * before the one that was current at that revision, and also that one if it is a deletion.
         */
        List<Version> compact(long revision) {
            int keptFrom = firstAfter(revision);
            if (keptFrom > 0 && !versions.get(keptFrom - 1).isDeletion()) {
                keptFrom--;
            }
            List<Version> dropped = versions.subList(0, keptFrom);
            List<Version> copy = List.copyOf(dropped);
            dropped.clear();
            versions.trimToSize();
            return copy;
        }

        List<Version> versions() {
            return versions;
        }

        /** Position of the first version after {@code revision}. */
        private int firstAfter(long revision) {
            int low = 0;
            int high = versions.size();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (versions.get(middle).modRevision() <= revision) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }
}
