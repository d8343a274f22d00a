package dev.synod.state.tree;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.SeededRandom;
import dev.synod.state.Level;
import dev.synod.state.Session;
import dev.synod.state.StateEvent;
import dev.synod.state.StoreHost;
import dev.synod.state.pages.PagePool;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A state that holds nothing but a tree. */
final class PlainHost implements StoreHost {
    final List<TreeEvent> events = new ArrayList<>();
    final PagePool pages = new PagePool(PagePool.PAGE_BYTES_MIN, true);
    long revision = 1;
    long hashes;
    long bytes;
    long memoryBytes;
    long bytesMax = Long.MAX_VALUE;

    @Override
    public PagePool pages() {
        return pages;
    }

    @Override
    public int level() {
        return Level.KNOWN;
    }

    @Override
    public @Nullable Session session(long id) {
        return null;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public long advance() {
        return ++revision;
    }

    @Override
    public void add(ByteWriter form) {
        bytes += form.size();
        hashes += hash(new ByteReader(form.array(), 0, form.size()));
    }

    @Override
    public void remove(ByteReader form) {
        bytes -= form.remaining();
        hashes -= hash(form);
    }

    private static long hash(ByteReader form) {
        long hash = 1;
        while (form.remaining() > 0) {
            hash = SeededRandom.mix(hash * 31 + form.readByte());
        }
        return hash;
    }

    @Override
    public void countMemory(long more) {
        memoryBytes += more;
    }

    @Override
    public boolean isFull(long overheadBytes) {
        return bytes > bytesMax;
    }

    @Override
    public void report(StateEvent.OfStore event) {
        events.add((TreeEvent) event);
    }

    /** The events since the last call. */
    List<TreeEvent> takeEvents() {
        List<TreeEvent> taken = List.copyOf(events);
        events.clear();
        return taken;
    }
}
