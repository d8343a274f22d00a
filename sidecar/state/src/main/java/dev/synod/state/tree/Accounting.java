package dev.synod.state.tree;

import dev.synod.paxos.ByteWriter;
import dev.synod.state.StoreHost;

/** Counts the elements of the tree in the state around it. */
final class Accounting {
    private static final int CAPACITY_BYTES = 1_024;
    private static final int OVERHEAD_BYTES = 256;

    private final StoreHost host;
    private final ByteWriter scratch = new ByteWriter(CAPACITY_BYTES);
    private long bytes;
    private long count;

    Accounting(StoreHost host) {
        this.host = host;
    }

    /**
     * The size of all elements that counts towards the limit of the state. It is greater than the size of
     * their encoded forms, so that the limit also covers the memory of small nodes. It determines which
     * commands are refused, so it must never change.
     */
    long weight() {
        return bytes + overhead();
    }

    /** The part of {@link #weight()} beside the forms. */
    long overhead() {
        return count * OVERHEAD_BYTES;
    }

    /** Whether the state is full. */
    boolean isFull() {
        return host.isFull(overhead());
    }

    <E extends TreeElement> Counted<E> add(E element) {
        scratch.clear();
        TreeForms.write(scratch, element);
        bytes += scratch.size();
        count++;
        return new Counted<>(element, host.add(scratch, Memory.of(element)), scratch.size());
    }

    void remove(Counted<?> element) {
        bytes -= element.formBytes();
        count--;
        host.remove(element.hash(), element.formBytes(), Memory.of(element.element()));
    }
}
