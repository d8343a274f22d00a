package dev.synod.state;

import java.util.List;

/** The changes of values from a revision on, or the refusal to report them. */
public sealed interface Replay permits Replay.Changes, Reply.Refused {
    /**
     * Changes in order.
     *
     * @param events the events of whole revisions, ascending; within a revision by key, as in
     *     {@link Applied#events}
     * @param next the revision from which to continue; the current revision plus 1 if there are no more
     *     changes
     */
    record Changes(List<StateEvent> events, long next) implements Replay {}
}
