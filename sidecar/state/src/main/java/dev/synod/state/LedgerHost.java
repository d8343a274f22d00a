package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.state.pages.PagePool;
import org.jspecify.annotations.Nullable;

/** Gives stores their limited access to the ledger and the sessions. */
record LedgerHost(Ledger ledger, Sessions sessions) implements StoreHost {
    @Override
    public PagePool pages() {
        return ledger.pages();
    }

    @Override
    public int level() {
        return ledger.level();
    }

    @Override
    public @Nullable Session session(long id) {
        return sessions.find(id);
    }

    @Override
    public long revision() {
        return ledger.revision();
    }

    @Override
    public long advance() {
        return ledger.advance();
    }

    @Override
    public void add(ByteWriter form) {
        ledger.tally().add(form);
    }

    @Override
    public void remove(ByteReader form) {
        ledger.tally().remove(form);
    }

    @Override
    public void countMemory(long bytes) {
        ledger.tally().footprint().change(bytes);
    }

    @Override
    public void countMemory(String namespace, long bytes) {
        ledger.tally().footprint().changeInStore(namespace, bytes);
    }

    @Override
    public boolean isFull(long overheadBytes) {
        return ledger.tally().bytes() + overheadBytes > ledger.stateBytesMax();
    }

    @Override
    public void report(StateEvent.OfStore event) {
        ledger.report(event);
    }
}
