package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.state.pages.Capture;
import dev.synod.state.pages.Cursor;
import dev.synod.state.pages.SortedPages;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Version}s of all keys in pages, sorted by key and revision, with their indexes. It keeps the
 * size, the digest and the memory of the state up to date. No object lives longer than a call, so a write
 * leaves nothing for the old generation.
 */
final class Versions {
    /** A search skips the other versions of a key after this many, because a key may have thousands. */
    private static final int STEPS_BEFORE_SEEK = 16;

    /** Larger elements get a writer of their own, so that the scratch writer stays small. */
    private static final int SCRATCH_BYTES_MAX = 16 << 10;

    private final Ledger ledger;
    private final SortedPages pages;
    /** The changed keys of each revision after the compacted one. */
    private final KeyIndex changes;
    /** The current keys of each session. */
    private final KeyIndex bound;
    private final ByteWriter scratch = new ByteWriter(0);
    private final CompactedDeletions compactedDeletions = new CompactedDeletions();
    private long compacted;
    private long deletions;
    private long historyBytes;
    private long historyMemoryBytes;

    Versions(Ledger ledger) {
        this.ledger = ledger;
        pages = new SortedPages(ledger.pages());
        changes = new KeyIndex(ledger.pages());
        bound = new KeyIndex(ledger.pages());
    }

    /** The lowest revision that can be read. */
    long compacted() {
        return compacted;
    }

    CompactedDeletions compactedDeletions() {
        return compactedDeletions;
    }

    /** The size in a snapshot of deletions, and of versions that have ended. */
    long historyBytes() {
        return historyBytes;
    }

    /** The memory that a compaction can free. */
    long historyMemoryBytes() {
        return historyMemoryBytes;
    }

    // Finding.

    /** The first pair of a revision and a changed key, from {@code revision} on. */
    Cursor changesFrom(long revision) {
        return changes.from(revision);
    }

    /** See {@link StateMachine#compactionParts}. */
    List<Long> compactionParts(long revision, int changesEach, int partsMax) {
        List<Long> ends = new ArrayList<>();
        int count = 0;
        long previous = 0;
        for (Cursor change = changes.from(0); change.exists() && KeyIndex.numberAt(change) <= revision;
                change.next()) {
            if (count >= changesEach && KeyIndex.numberAt(change) != previous) {
                ends.add(previous);
                count = 0;
            }
            if (ends.size() == partsMax) {
                return ends;
            }
            previous = KeyIndex.numberAt(change);
            count++;
        }
        ends.add(revision);
        return ends;
    }

    /** The first pair of a session and a bound key, from {@code session} on. */
    Cursor boundFrom(long session) {
        return bound.from(session);
    }

    /** The first version of {@code key} or of a later key. */
    Cursor from(Key key) {
        return pages.seek(key::compareTo);
    }

    /** The first version of {@code key} after {@code revision}, or else of a later key. */
    private Cursor after(Key key, long revision) {
        return pages.seek((array, from) -> {
            int order = key.compareTo(array, from);
            return order != 0 ? order : revision < Version.modRevisionAt(array, from) ? -1 : 1;
        });
    }

    /** Moves to the previous version, and returns whether it belongs to {@code key}. */
    private static boolean backTo(Key key, Cursor cursor) {
        return cursor.previous() && key.compareTo(cursor.array(), cursor.from()) == 0;
    }

    /** The version of a key at {@code revision}; null if the key did not exist. */
    @Nullable
    Cursor find(Key key, long revision) {
        Cursor cursor = after(key, revision);
        return backTo(key, cursor) && Version.isVisibleAt(cursor, revision) ? cursor : null;
    }

    /**
     * The first version from {@code start} on that was current at {@code revision}.
     *
     * @param start a cursor, which may be moved
     * @param end the first key that is not wanted; empty for none
     * @return null if there is none
     */
    @Nullable
    Cursor firstVisible(Cursor start, Key end, long revision) {
        Cursor cursor = start;
        for (int step = 1; cursor.exists(); step++) {
            if (end.length() > 0 && end.compareTo(cursor.array(), cursor.from()) <= 0) {
                return null;
            }
            if (Version.isVisibleAt(cursor, revision)) {
                return cursor;
            }
            if (step % STEPS_BEFORE_SEEK != 0) {
                cursor.next();
                continue;
            }
            Key key = Key.at(cursor.array(), cursor.from());
            boolean mayFollow = Version.modRevisionAt(cursor.array(), cursor.from()) <= revision;
            Cursor visible = mayFollow ? find(key, revision) : null;
            if (visible != null) {
                return visible;
            }
            cursor = after(key, Version.CURRENT);
        }
        return null;
    }

    /** The number of keys at {@code revision} from the cursor, which is moved, until {@code end}. */
    int count(Cursor start, Key end, long revision) {
        return census(start, end, revision).alive();
    }

    /**
     * The revision of the last put or deletion from the cursor, which is moved, until {@code end}. Deletions
     * up to the compacted revision are not known.
     */
    long lastChange(Cursor start, Key end) {
        return census(start, end, ledger.revision()).lastChange();
    }

    private Cursor.Census census(Cursor start, Key end, long revision) {
        return start.census(end.length() == 0 ? pages.end() : from(end), revision,
                version -> Version.modRevisionAt(version.array(), version.from()), Version::endRevisionAt);
    }

    // Changing.

    /**
     * Sets a value at {@code revision}, which must be higher than that of any other change of the key, and
     * returns its version.
     */
    Version put(Key key, Bytes value, long session, long revision) {
        Cursor cursor = after(key, Version.CURRENT);
        Version before = endPrevious(key, cursor, revision, false);
        long createRevision = before == null ? revision : before.createRevision();
        long number = before == null ? 1 : before.number() + 1;
        var version = new Version(key, revision, Version.CURRENT, false, createRevision, number, session,
                value.length());
        insert(cursor, version, value);
        return version;
    }

    /** Deletes the current version at the cursor, which stays valid. */
    void delete(Cursor cursor, long revision) {
        end(cursor, Version.at(cursor).endedAt(revision, true));
    }

    /** Ends the version before the cursor and returns it, if it is the current version of {@code key}. */
    private @Nullable Version endPrevious(Key key, Cursor cursor, long revision, boolean byDeletion) {
        Version before = backTo(key, cursor) ? Version.at(cursor) : null;
        boolean ends = before != null && before.isCurrent();
        if (before != null && ends) {
            end(cursor, before.endedAt(revision, byDeletion));
        }
        cursor.next();
        return ends ? before : null;
    }

    private void end(Cursor cursor, Version ended) {
        ByteWriter head = writerFor(0);
        ended.writeHead(head);
        cursor.overwrite(0, head);
        if (ended.session() != 0) {
            bound.remove(ended.session(), ended.key());
        }
        historyBytes += ended.formBytes();
        historyMemoryBytes += memoryOf(ended);
        if (ended.deleted()) {
            ByteWriter form = writerFor(0);
            ended.writeDeletion(form);
            ledger.tally().add(form);
            historyBytes += form.size();
            deletions++;
            changes.add(ended.endRevision(), ended.key());
        }
    }

    private void insert(Cursor cursor, Version version, Bytes value) {
        ByteWriter writer = writerFor(version.headBytes() + version.formBytes());
        version.writeHead(writer);
        writer.writeBytes(value);
        cursor.insert(writer, version.headBytes());
        writer.clear();
        version.writeForm(writer, value);
        ledger.tally().add(writer);
        if (version.session() != 0) {
            bound.add(version.session(), version.key());
        }
        long indexBytes = 0;
        if (version.modRevision() > compacted) {
            changes.add(version.modRevision(), version.key());
            indexBytes = KeyIndex.memoryOf(version.key());
        }
        historyMemoryBytes += indexBytes;
        charge(version.key(), memoryOf(version) + indexBytes);
    }

    /** Removes the versions that ended at {@code revision} or before: each change ended at most one. */
    void compact(long revision) {
        Cursor change = changes.from(0);
        for (; change.exists() && KeyIndex.numberAt(change) <= revision; change.next()) {
            Key key = KeyIndex.keyAt(change);
            long changed = KeyIndex.numberAt(change);
            Cursor cursor = after(key, changed - 1);
            if (cursor.isAt(key::compareTo) && Version.isVisibleAt(cursor, changed)) { // a put
                historyMemoryBytes -= KeyIndex.memoryOf(key);
                charge(key, -KeyIndex.memoryOf(key));
            }
            if (backTo(key, cursor)) {
                remove(cursor);
            }
        }
        change.removeAllBefore();
        compacted = revision;
    }

    private void remove(Cursor cursor) {
        Version version = Version.at(cursor);
        ByteWriter form = writerFor(version.formBytes());
        version.writeForm(form, cursor);
        removeFromHistory(form);
        if (version.deleted()) {
            form.clear();
            version.writeDeletion(form);
            removeFromHistory(form);
            deletions--;
            compactedDeletions.add(version.key().text(), version.endRevision());
        }
        long memoryBytes = memoryOf(version);
        historyMemoryBytes -= memoryBytes;
        charge(version.key(), -memoryBytes);
        cursor.remove();
    }

    private void removeFromHistory(ByteWriter form) {
        ledger.tally().remove(form);
        historyBytes -= form.size();
    }

    private ByteWriter writerFor(int bytes) {
        scratch.clear();
        return bytes > SCRATCH_BYTES_MAX ? new ByteWriter(bytes) : scratch;
    }

    // Memory.

    /** The most memory that a put can add. */
    long memoryOfPut(Key key, int valueBytes, long session) {
        var largest = new Version(key, Long.MAX_VALUE, 0, false, 0, Long.MAX_VALUE, session, valueBytes);
        return memoryOf(largest) + KeyIndex.memoryOf(key);
    }

    /**
     * The memory of a version, with its entry in the index of sessions and the entry that its deletion will
     * add to the index of revisions.
     */
    private static long memoryOf(Version version) {
        return SortedPages.memoryOf(version.headBytes() + version.valueBytes())
                + KeyIndex.memoryOf(version.key()) * (version.session() == 0 ? 1 : 2);
    }

    private void charge(Key key, long bytes) {
        ledger.tally().footprint().change(key.text(), bytes);
    }

    // Snapshots.

    void capture(SnapshotParts parts) {
        if (pages.size() > 0) {
            parts.add(new Captured(pages.capture()), pages.size() + deletions);
        }
    }

    /** Writes each version, and then its deletion if it has one. */
    private static final class Captured implements SnapshotParts.Part {
        private final Capture capture;
        private final Cursor cursor;
        private @Nullable Version deleted;

        Captured(Capture capture) {
            this.capture = capture;
            cursor = capture.first();
        }

        @Override
        public boolean writeNext(ByteWriter writer) {
            if (deleted != null) {
                deleted.writeDeletion(writer);
                deleted = null;
            } else {
                Version version = Version.at(cursor);
                version.writeForm(writer, cursor);
                deleted = version.deleted() ? version : null;
            }
            return deleted != null || cursor.next();
        }

        @Override
        public void close() {
            capture.close();
        }
    }

    void restore(Element.Header header) {
        compacted = header.compacted();
        compactedDeletions.forgetUpTo(compacted);
    }

    /** Appends the element of a snapshot that follows its type in {@code reader}. */
    void restore(ByteReader reader) {
        Key key = new Key(Forms.readName(reader));
        long revision = reader.readLong();
        if (!Names.isName(key.text()) || revision < 1 || revision > ledger.revision()) {
            throw new MalformedException("a value with an invalid key, or a revision that the state lacks");
        }
        Cursor cursor = pages.end();
        if (cursor.previous() && !follows(key, revision, cursor)) {
            throw new MalformedException("elements are out of order");
        }
        cursor.next();
        boolean deletion = reader.readBoolean();
        boolean endsOne = endPrevious(key, cursor, revision, deletion) != null;
        if (deletion && !endsOne) {
            throw new MalformedException("a deletion of a key that does not exist");
        }
        if (!deletion) {
            long createRevision = reader.readLong();
            long number = reader.readLong();
            Bytes value = Forms.readValue(reader);
            insert(cursor, new Version(key, revision, Version.CURRENT, false, createRevision, number,
                    reader.readLong(), value.length()), value);
        }
    }

    private static boolean follows(Key key, long revision, Cursor last) {
        int order = key.compareTo(last.array(), last.from());
        if (order != 0) {
            return order > 0;
        }
        Version before = Version.at(last);
        return revision > (before.isCurrent() ? before.modRevision() : before.endRevision());
    }
}
