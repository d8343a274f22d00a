package dev.synod.member;

import dev.synod.state.Applied;
import dev.synod.state.CommandHead;

/**
 * The decisions of a member for the clients of one further protocol. A part is deterministic like the member,
 * which calls it only during a step, in the order of the registration. It acts through its {@link PartHost}.
 */
public interface Part {
    /** Creates the part of one member. It must not use the host before the first step. */
    interface Factory {
        /** A new part. */
        Part create(PartHost host);
    }

    /** A message of a part to its clients; see {@link MemberEffects#partOutput()}. */
    interface Output {}

    /** Handles an event, or ignores it if it belongs to another part. */
    default void take(MemberEvent.OfPart event) {}

    /** Called once in each step, after all events. */
    void tick();

    /** When the next step is due; {@link Long#MAX_VALUE} for never. */
    default long nextDeadlineNanos() {
        return Long.MAX_VALUE;
    }

    /** A command was submitted here, also on behalf of another member. It has not been proposed yet. */
    default void submitted(CommandHead head) {}

    /** This member leads, and is about to propose the commands that wait. */
    default void beforeProposing() {}

    /** A command was applied. Its submitter has not received the outcome yet. */
    void applied(Applied applied);

    /** The state was replaced by a snapshot, so the events of some commands were skipped. */
    void restored();

    /** A session of this member is suspended, in jeopardy, attached elsewhere, or has ended. */
    default void sessionNotActive(long session) {}

    /** The member is FAULTY, and serves nobody from now on. */
    default void failAll() {}
}
