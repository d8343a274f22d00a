package dev.synod.state.tree;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.state.StoreHost;
import dev.synod.state.pages.Cursor;
import dev.synod.state.pages.SortedPages;

/** Counts the elements of the tree in the state around it. */
final class Accounting {
    /** The memory of an element that is an object: with its entry in a map, and in a running snapshot. */
    private static final int OBJECT_BYTES = 128;

    private final StoreHost host;
    private final ByteWriter scratch = new ByteWriter(0);
    private long bytes;
    private long count;
    private long reservedBytes;

    Accounting(StoreHost host) {
        this.host = host;
    }

    /**
     * The size of all elements that counts towards the limit of the state. It is greater than the size of
     * their encoded forms, so that the limit also covers the memory of small nodes. It determines which
     * commands are refused, so it may change only with a level.
     */
    long weight() {
        return bytes + overhead();
    }

    /** The part of {@link #weight()} beside the forms. */
    long overhead() {
        return count * TreeLimits.overheadBytes(host.level());
    }

    /** Whether the state is full. */
    boolean isFull() {
        return host.isFull(overhead());
    }

    SortedPages newPages() {
        return new SortedPages(host.pages());
    }

    void addRow(Table.Kind kind, Key key, ByteWriter row) {
        host.countMemory(key.team(), SortedPages.memoryOf(row.size()));
        if (kind == Table.Kind.ELEMENTS) {
            add(row);
        }
    }

    void removeRow(Table.Kind kind, Key key, Cursor row) {
        host.countMemory(key.team(), -SortedPages.memoryOf(row.length()));
        if (kind == Table.Kind.ELEMENTS) {
            remove(row.read());
        }
    }

    /** Adds an element that is kept as an object. */
    void add(TreeElement element) {
        host.countMemory(OBJECT_BYTES);
        add(formOf(element));
    }

    void remove(TreeElement element) {
        host.countMemory(-OBJECT_BYTES);
        ByteWriter form = formOf(element);
        remove(new ByteReader(form.array(), 0, form.size()));
    }

    private ByteWriter formOf(TreeElement element) {
        scratch.clear();
        TreeForms.write(scratch, element);
        return scratch;
    }

    private void add(ByteWriter form) {
        bytes += form.size();
        count++;
        host.add(form);
        reserveMemory();
    }

    private void remove(ByteReader form) {
        bytes -= form.remaining();
        count--;
        host.remove(form);
        reserveMemory();
    }

    /**
     * At earlier levels, some members may keep the nodes as objects. The leader must not admit more than fits
     * into their memory, so it counts the overhead too.
     */
    void reserveMemory() {
        long wanted = host.level() < TreeLevel.LIGHT_NODES ? overhead() : 0;
        host.countMemory(wanted - reservedBytes);
        reservedBytes = wanted;
    }
}
