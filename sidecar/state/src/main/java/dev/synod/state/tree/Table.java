package dev.synod.state.tree;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.state.Copies;
import dev.synod.state.pages.Cursor;
import dev.synod.state.pages.SortedPages;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rows of bytes in pages, in the order of their {@link Key}s. It remembers what a row was before its first
 * change, until {@link #keep()} or {@link #undo()}.
 */
final class Table {
    /** What the rows are. */
    enum Kind {
        /** Elements in the form of a snapshot. They count in the size and the digest of the state. */
        ELEMENTS,
        /** Rows that follow from the elements. They only take memory. */
        INDEX
    }

    private record Search(Key key, Cursor row, boolean found) {}

    private final Accounting accounting;
    private final Kind kind;
    private final SortedPages rows;
    private final Consumer<Key> changed;
    /** Empty for a row that did not exist. */
    private final TreeMap<Key, Bytes> before = new TreeMap<>();
    private final Copies<Key, Listing> listings = new Copies<>();
    /** The last search since the last change. A row is usually read just before it is changed. */
    private @Nullable Search last;

    Table(Accounting accounting, Kind kind) {
        this(accounting, kind, key -> {});
    }

    /** @param changed is called for each change of a row, also when a change is taken back */
    Table(Accounting accounting, Kind kind, Consumer<Key> changed) {
        this.accounting = accounting;
        this.kind = kind;
        this.changed = changed;
        rows = accounting.newPages();
    }

    /** The rows, for reading. */
    SortedPages rows() {
        return rows;
    }

    /** A cursor at the row with this key, which must not be moved; null if there is none. */
    @Nullable
    Cursor find(Key key) {
        Search search = search(key);
        return search.found() ? search.row() : null;
    }

    private Search search(Key key) {
        if (last == null || last.key().compareTo(key) != 0) {
            Cursor row = rows.seek(key);
            last = new Search(key, row, row.isAt(key));
        }
        return last;
    }

    /** The names of the rows of a group, ascending. The list does not change. */
    List<String> names(String group) {
        var key = new Key(group);
        Listing known = listings.find(key);
        return listings.put(key, known == null ? read(key) : known.current());
    }

    private Listing read(Key group) {
        List<String> names = new ArrayList<>();
        for (Cursor row = rows.seek(group); row.exists(); row.next()) {
            byte[] array = row.array();
            int from = row.from();
            if (group.compareTo(array, from) != 0) {
                break;
            }
            names.add(group.nameAt(array, from));
        }
        return new Listing(names);
    }

    /** Adds or replaces a row, or removes it for null. */
    void set(Key key, @Nullable ByteWriter next) {
        Search search = search(key);
        Cursor row = search.row();
        boolean exists = search.found();
        last = null;
        before.computeIfAbsent(key, first -> exists ? Bytes.of(row.copy(0, row.length())) : Bytes.EMPTY);
        if (exists) {
            accounting.removeRow(kind, key, row);
        }
        if (next != null) {
            accounting.addRow(kind, key, next);
        }
        if (exists && next != null) {
            row.replace(next, key.length());
        } else if (exists) {
            row.remove();
            noteInListing(key);
        } else if (next != null) {
            row.insert(next, key.length());
            noteInListing(key);
        }
        changed.accept(key);
    }

    private void noteInListing(Key key) {
        if (listings.isEmpty()) {
            return;
        }
        var group = new Key(key.group());
        Listing listing = listings.find(group);
        if (listing == null || !listing.note(key.name())) {
            listings.forget(group);
        }
    }

    /** Whether something changed that was neither kept nor undone. */
    boolean hasChanged() {
        return !before.isEmpty();
    }

    void keep() {
        before.clear();
    }

    void undo() {
        before.forEach((key, row) -> {
            var bytes = new ByteWriter(row.length());
            bytes.writeBytes(row);
            set(key, row.length() == 0 ? null : bytes);
        });
        before.clear();
    }
}
