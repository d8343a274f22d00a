package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.state.pages.PagePool;
import org.jspecify.annotations.Nullable;

/** The common data of the state, as a {@link Store} uses it: level, revision, sessions, size and digest. */
public interface StoreHost {
    /** The level of the formats that all members share. */
    int level();

    /** The pool for the pages of the store. */
    PagePool pages();

    /** Finds a session; null if it does not exist or has ended. */
    @Nullable
    Session session(long id);

    /** The revision of the last change. */
    long revision();

    /** The revision that {@link #advance()} will return. */
    default long nextRevision() {
        return revision() + 1;
    }

    /** Increases and returns the revision, after a transaction that changed something. */
    long advance();

    /**
     * Adds an element to the size and the digest of the state.
     *
     * @param form the element as it is encoded in a snapshot; valid during the call
     */
    void add(ByteWriter form);

    /** Removes an element from the size and the digest of the state, in the form in which it was added. */
    void remove(ByteReader form);

    /**
     * Counts an upper bound of the memory that the store has taken; negative for memory that it has freed.
     */
    void countMemory(long bytes);

    /** Counts such memory also towards the share of a Synod namespace, unless that is empty. */
    default void countMemory(String namespace, long bytes) {
        countMemory(bytes);
    }

    /**
     * Whether the state is larger than its limit.
     *
     * @param overheadBytes bytes that the store counts in addition to its encoded elements
     */
    boolean isFull(long overheadBytes);

    /** Adds an event to the effects of the current command. */
    void report(StateEvent.OfStore event);
}
