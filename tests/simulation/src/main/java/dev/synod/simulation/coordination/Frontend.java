package dev.synod.simulation.coordination;

import dev.synod.member.Answer;
import dev.synod.member.MemberEffects.ClaimNotice;
import dev.synod.member.MemberEffects.SessionNotice;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.member.tree.TreeOutput;

/** Serves further clients in the process of a {@link CoordinationMember}. */
public interface Frontend {
    /** The member has answered a request. Returns whether it was a request of this frontend. */
    boolean answered(long id, Answer answer);

    /** The member reports something about a session, which may belong to another client. */
    void heard(SessionNotice notice);

    /** The member reports something about a candidate, which may belong to another client. */
    void heard(ClaimNotice notice);

    /** The member reports something about a watch, which may belong to another client. */
    void heard(WatchNotice notice);

    /** The member has output for a connection to the tree, which may belong to another client. */
    void heard(TreeOutput output);
}
