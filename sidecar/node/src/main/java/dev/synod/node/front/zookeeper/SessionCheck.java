package dev.synod.node.front.zookeeper;

import dev.synod.member.Member;
import dev.synod.node.access.RuleLag;
import dev.synod.node.core.Coordinator;

/**
 * Decides whether the client of one connection may keep its session. A session from an earlier connection
 * waits for a right that this member may not know yet; see {@link RuleLag}. On the event loop.
 */
final class SessionCheck {
    private final Coordinator coordinator;
    private final EndingSessions ending;
    private final PathCheck check;
    private long session;
    private boolean isResumed;
    /** Whether the next request must check the session, because the name of its client may be new. */
    private boolean needsCheck;
    private boolean isWaiting;

    SessionCheck(Coordinator coordinator, EndingSessions ending, PathCheck check) {
        this.coordinator = coordinator;
        this.ending = ending;
        this.check = check;
    }

    /** The connection has its session, which is either new or resumed. */
    void begin(long id, boolean resumed) {
        session = id;
        isResumed = resumed;
        needsCheck = resumed;
    }

    /** Whether the session stays when a request arrives. No timer is needed, because pings are requests. */
    boolean survivesRequest(boolean isAuth) {
        boolean isDue = needsCheck && (!isAuth || ending.contains(session))
                || isWaiting && !ending.hasTime(session);
        boolean stays = !isDue || survivesCheck();
        needsCheck |= isAuth;
        return stays;
    }

    /** Whether the session stays under new rights. It is not checked while its token may still come. */
    boolean survivesChange() {
        return ending.isUnchecked(session) || survivesCheck();
    }

    private boolean survivesCheck() {
        needsCheck = false;
        Member member = coordinator.member();
        PathCheck.Lack lack = member == null ? null : check.lack(member, session);
        if (lack != null && !survives(lack)) {
            return false;
        }
        isWaiting = lack != null;
        ending.checked(session);
        return true;
    }

    /** Whether the session stays without a right. If not, this member never attaches it again. */
    boolean survives(PathCheck.Lack lack) {
        if (isResumed && !lack.isTakenAway() && ending.waitsFor(session, lack.isGiven())) {
            return true;
        }
        check.refuse(lack);
        ending.revoke(session);
        return false;
    }
}
