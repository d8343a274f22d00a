package dev.synod.client;

import java.util.List;

/**
 * Receives the changes that a watch of values reports, one call at a time and in order, on a separate thread.
 */
public interface ValueListener {
    /**
     * Reports changes in order, each of them once. A call contains all changes of one or more revisions.
     *
     * <p>If a method of the listener throws, the watch ends, and {@link Watch#ended} has the exception.
     *
     * @param changes the changes, at least one
     * @param revision the watch has reported all changes of the range up to this revision
     */
    void onChanges(List<ValueChange> changes, long revision);

    /**
     * Reports that there are no further changes of the range up to {@code revision}, as a quorum has
     * confirmed. The call comes at least every second.
     */
    default void onProgress(long revision) {}

    /**
     * Reports that the watch has ended, because the history that it needs was deleted, or the cluster was
     * created again. List the range again, and start a new watch after the revision of the list.
     *
     * @param lowestRevision the lowest revision that can still be read; 0 for a cluster that was created
     *     again
     */
    void onCompacted(long lowestRevision);
}
