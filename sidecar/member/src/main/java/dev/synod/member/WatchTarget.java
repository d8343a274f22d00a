package dev.synod.member;

import dev.synod.state.KeyRange;

/** The subject of a watch. */
public sealed interface WatchTarget {
    /**
     * Changes of values.
     *
     * @param range the watched keys
     * @param from the first revision to report, which may be in the future; 0 for all changes from now on
     */
    record Values(KeyRange range, long from) implements WatchTarget {}

    /**
     * The current state of a lock and its queue, and all later changes.
     *
     * @param name the name of the lock
     */
    record OfLock(String name) implements WatchTarget {}

    /**
     * The current state of an election, and all later changes.
     *
     * @param name the name of the election
     */
    record OfElection(String name) implements WatchTarget {}

    /**
     * The current state of a group, now and after changes of its locks and keys. It reports no events.
     *
     * @param name the name of the group
     */
    record OfGroup(String name) implements WatchTarget {}
}
