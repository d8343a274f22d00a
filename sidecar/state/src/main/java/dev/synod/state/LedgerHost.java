package dev.synod.state;

import dev.synod.paxos.ByteWriter;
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
    public long add(ByteWriter form, long memoryBytes) {
        return ledger.tally().add(form, memoryBytes);
    }

    @Override
    public void remove(long hash, int formBytes, long memoryBytes) {
        ledger.tally().remove(hash, formBytes, memoryBytes);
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
