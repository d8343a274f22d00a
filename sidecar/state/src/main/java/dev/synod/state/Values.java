package dev.synod.state;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.state.pages.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All values with their history, as in etcd: each change creates a version, and compaction deletes old
 * versions. {@link Versions} stores them.
 */
final class Values {
    /** The size of a key and its numbers in an answer, without the value. */
    private static final int KEY_VALUE_BYTES = 64;

    /**
     * A replay ends after this size. With one more revision, it still fits into the 4 MiB that clients
     * accept.
     */
    private static final long REPLAY_BYTES_ENOUGH = 1 << 20;

    /** A replay also ends after this many changes of any keys, because its range may have none of them. */
    private static final int REPLAY_CHANGES_ENOUGH = 4_096;

    /** Readers share the copies of values from this size on. */
    private static final int SHARED_BYTES_MIN = 1_024;

    /** By revision and key. A key is put at most once in a revision, so a copy is never outdated. */
    private final Copies<String, byte[]> copies = new Copies<>();
    private final Ledger ledger;
    private final Versions versions;
    private long newestChange;
    /** The only change of the newest revision, if it is a put that is not reported yet. It saves a search. */
    private @Nullable KeyValue onlyPut;

    Values(Ledger ledger, Versions versions) {
        this.ledger = ledger;
        this.versions = versions;
    }

    /** Sets a value at {@code revision}, which must not be lower than that of any other change. */
    void put(String key, Bytes value, long session, long revision) {
        Version version = versions.put(new Key(key), value, session, revision);
        onlyPut = changedAt(revision) ? null : version.with(value);
        newestChange = revision;
    }

    /** The most memory that {@code put} can add. */
    long memoryOf(Operation.Put put) {
        return versions.memoryOfPut(new Key(put.key()), put.value().length(), put.session());
    }

    /** Deletes all keys in {@code range} at {@code revision}, and returns their number. */
    int delete(KeyRange range, long revision) {
        Key end = new Key(range.end());
        int deleted = 0;
        Cursor cursor = versions.from(new Key(range.from()));
        while ((cursor = versions.firstVisible(cursor, end, revision)) != null) {
            versions.delete(cursor, revision);
            newestChange = revision;
            onlyPut = null;
            deleted++;
            cursor.next();
        }
        return deleted;
    }

    /** Deletes the keys bound to a session that ended, all at one revision. */
    void end(long session) {
        long revision = ledger.nextRevision();
        Cursor pair = versions.boundFrom(session);
        while (pair.exists() && KeyIndex.numberAt(pair) == session) {
            versions.delete(Objects.requireNonNull(versions.find(KeyIndex.keyAt(pair), revision)), revision);
            newestChange = revision;
            pair = versions.boundFrom(session);
        }
        if (changedAt(revision)) {
            ledger.advance();
            reportNewest();
        }
    }

    /** Commands that delete at most {@code limit} keys of a session, unless they change meanwhile. */
    List<Command> trimming(long session, int limit) {
        List<Command> commands = new ArrayList<>();
        for (Cursor pair = versions.boundFrom(session); commands.size() < limit && pair.exists()
                && KeyIndex.numberAt(pair) == session; pair.next()) {
            String key = KeyIndex.keyAt(pair).text();
            if (key.startsWith(KeySelection.STUCK_WORK, key.indexOf('/') + 1)) {
                continue; // it reports the work for which the session stays
            }
            var unchanged = new Compare.OfNumber(key, Compare.Target.MOD_REVISION, Compare.Relation.LESS,
                    ledger.nextRevision());
            commands.add(new Command.Commit(Request.unremembered(session), List.of(unchanged),
                    List.of(new Operation.Delete(KeyRange.of(key))), List.of(), List.of()));
        }
        return commands;
    }

    /** Adds the wanted keys of a session, until the list has {@code limit} items. */
    void addHoldings(long session, Predicate<String> wanted, int limit, List<Holding> found) {
        List<String> keys = new ArrayList<>();
        for (Cursor pair = versions.boundFrom(session); found.size() + keys.size() < limit && pair.exists()
                && KeyIndex.numberAt(pair) == session; pair.next()) {
            String key = KeyIndex.keyAt(pair).text();
            if (!key.startsWith(KeySelection.STUCK_WORK, key.indexOf('/') + 1) && wanted.test(key)) {
                keys.add(key);
            }
        }
        for (String key : keys) {
            for (KeyValue value : first(KeyRange.of(key), _ -> true, 1, 0)) {
                found.add(new Holding(Holding.Kind.KEY, key, "", value.modRevision()));
            }
        }
    }

    /** Whether the newest change is at {@code revision}. */
    boolean changedAt(long revision) {
        return newestChange == revision;
    }

    /** Reports the changes of the revision that was just written to watches. */
    void reportNewest() {
        if (onlyPut != null) {
            ledger.report(new StateEvent.ValuePut(onlyPut));
            onlyPut = null;
            return;
        }
        for (Cursor change = versions.changesFrom(newestChange); change.exists(); change.next()) {
            ledger.report(eventOf(KeyIndex.keyAt(change), newestChange));
        }
    }

    private StateEvent.OfValue eventOf(Key key, long revision) {
        KeyValue value = get(key, revision);
        return value == null
                ? new StateEvent.ValueDeleted(key.text(), revision)
                : new StateEvent.ValuePut(value);
    }

    /** Deletes the versions that only reads below {@code revision} need. */
    Reply compact(long revision) {
        long compacted = versions.compacted();
        if (revision <= compacted) {
            return new Reply.Refused(Refusal.REVISION_COMPACTED,
                    "history below " + compacted + " is compacted already", compacted);
        }
        if (revision > ledger.revision()) {
            return future(revision);
        }
        versions.compact(revision);
        return new Reply.Done(true);
    }

    /** The refusal of a read at {@code revision}; null if the revision can be read. */
    Reply.@Nullable Refused refusalOf(long revision) {
        if (revision > ledger.revision()) {
            return future(revision);
        }
        return revision >= versions.compacted() ? null : compactedAway(revision);
    }

    private Reply.Refused future(long revision) {
        return new Reply.Refused(Refusal.REVISION_FUTURE,
                "revision " + revision + " has not come; the current one is " + ledger.revision(),
                ledger.revision());
    }

    private Reply.Refused compactedAway(long revision) {
        long compacted = versions.compacted();
        return new Reply.Refused(Refusal.REVISION_COMPACTED, "revision " + revision
                + " is compacted away; " + compacted + " is the lowest that can be read", compacted);
    }

    /** The key at {@code revision}; null if it did not exist. */
    @Nullable
    KeyValue get(String key, long revision) {
        return get(new Key(key), revision);
    }

    private @Nullable KeyValue get(Key key, long revision) {
        Cursor cursor = versions.find(key, revision);
        return cursor == null ? null : withValue(Version.at(cursor), cursor);
    }

    private KeyValue withValue(Version version, Cursor cursor) {
        return version.with(Bytes.of(version.valueBytes() < SHARED_BYTES_MIN
                ? version.valueAt(cursor)
                : copies.share(version.modRevision() + " " + version.key().text(),
                        () -> version.valueAt(cursor))));
    }

    /** The keys in a range at {@code revision}, up to the limit of the request and {@code bytesMax}. */
    Outcome.Found range(Operation.Range wanted, long revision, long bytesMax) {
        List<KeyValue> found = new ArrayList<>();
        long bytes = 0;
        Key end = new Key(wanted.range().end());
        Cursor cursor = versions.from(new Key(wanted.range().from()));
        while ((cursor = versions.firstVisible(cursor, end, revision)) != null) {
            Version version = Version.at(cursor);
            bytes += KEY_VALUE_BYTES + version.key().length();
            bytes += wanted.keysOnly() ? 0 : version.valueBytes();
            if (wanted.limit() != 0 && found.size() == wanted.limit() || bytes > bytesMax) {
                int count = found.size() + versions.count(cursor, end, revision);
                return new Outcome.Found(List.copyOf(found), count, true);
            }
            found.add(wanted.keysOnly() ? version.with(Bytes.EMPTY) : withValue(version, cursor));
            cursor.next();
        }
        return new Outcome.Found(List.copyOf(found), found.size(), false);
    }

    /** See {@link Compare.Unchanged}. */
    boolean isUnchanged(KeyRange range, long since) {
        return since >= versions.compacted() && isKnownUnchanged(range, since);
    }

    /** Like {@link #isUnchanged}, but also for a compacted revision, if this member remembers enough. */
    boolean isKnownUnchanged(KeyRange range, long since) {
        return since <= ledger.revision()
                && (since >= versions.compacted()
                        || !versions.compactedDeletions().mayHaveAnyAfter(range, since))
                && versions.lastChange(versions.from(new Key(range.from())), new Key(range.end())) <= since;
    }

    /** Deletes all history. The revisions before it may have had another meaning. */
    Reply forgetHistory() {
        Reply reply = compact(ledger.revision());
        versions.compactedDeletions().forgetUpTo(ledger.revision());
        return reply;
    }

    /** See {@link StateMachine#firstValues}. */
    List<KeyValue> first(KeyRange range, Predicate<String> wanted, int limit, int valueBytesMax) {
        List<KeyValue> found = new ArrayList<>();
        Key end = new Key(range.end());
        Cursor cursor = versions.from(new Key(range.from()));
        while (found.size() < limit
                && (cursor = versions.firstVisible(cursor, end, ledger.revision())) != null) {
            Version version = Version.at(cursor);
            if (wanted.test(version.key().text())) {
                found.add(version.valueBytes() > valueBytesMax
                        ? version.with(Bytes.EMPTY)
                        : withValue(version, cursor));
            }
            cursor.next();
        }
        return found;
    }

    /** The size of the current result of {@link #range}. */
    long foundBytes(Operation.Range wanted, long bytesMax) {
        return bytesOf(range(wanted, ledger.revision(), bytesMax));
    }

    /** The size of the values in an answer. */
    static long bytesOf(Outcome.Found found) {
        long bytes = 0;
        for (KeyValue value : found.values()) {
            bytes += bytesOf(value);
        }
        return bytes;
    }

    static long bytesOf(KeyValue value) {
        return (long) KEY_VALUE_BYTES + value.key().length() + value.value().length();
    }

    private static long bytesOf(StateEvent.OfValue event) {
        return event instanceof StateEvent.ValuePut put ? bytesOf(put.value()) : KEY_VALUE_BYTES;
    }

    /** The changes in {@code range} since {@code from}, in whole revisions, until there are enough events. */
    Replay replay(KeyRange range, long from, int eventsEnough) {
        if (from <= versions.compacted()) {
            return compactedAway(from);
        }
        var events = new EventList();
        long bytes = 0;
        long revision = 0;
        int read = 0;
        for (Cursor change = versions.changesFrom(from); change.exists(); change.next()) {
            long next = KeyIndex.numberAt(change);
            if (next != revision && (events.size() >= eventsEnough || bytes >= REPLAY_BYTES_ENOUGH
                    || read >= REPLAY_CHANGES_ENOUGH)) {
                return new Replay.Changes(events, next);
            }
            revision = next;
            read++;
            Key key = KeyIndex.keyAt(change);
            if (range.contains(key.text())) {
                StateEvent.OfValue event = eventOf(key, revision);
                events.append(event);
                bytes += bytesOf(event);
            }
        }
        return new Replay.Changes(events, Math.max(from, ledger.nextRevision()));
    }

    /** Checks what can be checked only when all elements are restored. */
    void checkRestored(Sessions sessions) {
        for (Cursor pair = versions.boundFrom(Long.MIN_VALUE); pair.exists(); pair.next()) {
            if (sessions.find(KeyIndex.numberAt(pair)) == null) {
                throw new MalformedException("a key that belongs to a session that does not exist");
            }
        }
    }
}
