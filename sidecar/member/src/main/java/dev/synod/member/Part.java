package dev.synod.member;

import dev.synod.state.Applied;
import dev.synod.state.Cause;
import dev.synod.state.CommandHead;
import dev.synod.state.StateMachine;

/**
 * One job of a member, such as its reads or the clients of a further protocol. A part is deterministic like
 * the member, which calls its parts in a fixed order. A registered part acts through its {@link PartHost}.
 *
 * <p>It is a class because each step calls all parts, and C1 needs much longer for a call to an interface.
 */
public abstract class Part {
    /** Creates the part of one member. It must not use the host before the first step. */
    public interface Factory {
        /** A new part. */
        Part create(PartHost host);
    }

    /** A message of a part to its clients; see {@link MemberEffects#partOutput()}. */
    public interface Output {}

    /** Handles an event, or ignores it if it belongs to another part. */
    public void take(MemberEvent.OfPart event) {}

    /** Called once in each step, after all events. */
    public void tick() {}

    /** When the next step is due; {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        return Long.MAX_VALUE;
    }

    /** A command was submitted here, also on behalf of another member. It has not been proposed yet. */
    public void submitted(CommandHead head) {}

    /** This member leads, and is about to propose the commands that wait. */
    public void beforeProposing() {}

    /** A command was applied. Its submitter has not received the outcome yet. */
    public void applied(Applied applied) {}

    /** The state was replaced by a snapshot, so the events of some commands were skipped. */
    public void restored(StateMachine before) {}

    /** A session of this member has become active. */
    public void sessionActive(long session) {}

    /** A session of this member is suspended, in jeopardy, attached elsewhere, or has ended. */
    public void sessionNotActive(long session) {}

    /** A session that is not active has moved, or has ended because of {@code cause}. */
    public void sessionOver(long session, SessionStatus how, Cause cause) {}

    /** The member is FAULTY, and serves nobody from now on. */
    public void failAll() {}
}
