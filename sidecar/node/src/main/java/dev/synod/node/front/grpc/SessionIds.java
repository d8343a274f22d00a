package dev.synod.node.front.grpc;

import dev.synod.member.Consistency;
import dev.synod.state.Level;
import dev.synod.state.SessionKey;
import dev.synod.state.StateMachine;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;

/**
 * Converts the session ids that clients send into the session numbers of commands. Only this class decides
 * whether a client may act for a session: the client must send the key of the session, or its number if the
 * session was opened at level 1 and has no key.
 */
final class SessionIds {
    /** The session with this key has ended, or never existed. */
    static final long ENDED = -1;

    /** The id is a session number, which does not prove that the session belongs to the client. */
    static final long KEY_NEEDED = -2;

    private final UnaryCalls calls;
    private final LongUnaryOperator attached;

    /**
     * @param attached returns the number of an attached session for the id that its client uses; otherwise 0
     */
    SessionIds(UnaryCalls calls, LongUnaryOperator attached) {
        this.calls = calls;
        this.attached = attached;
    }

    /** The number of an attached session; 0 for other sessions. */
    long attached(long id) {
        return attached.applyAsLong(id);
    }

    /**
     * Finds the numbers of sessions that are not attached here. Usually the state of this member contains
     * them. If not, the state may be outdated, so it is read again after it has received all acknowledged
     * changes.
     *
     * @return the number of each id, or {@link #ENDED} or {@link #KEY_NEEDED}
     */
    CompletableFuture<Map<Long, Long>> find(Set<Long> ids) {
        return calls.read(Consistency.stale(), state -> find(state, ids, false))
                .thenCompose(found -> found.size() == ids.size()
                        ? CompletableFuture.completedFuture(found)
                        : calls.read(Consistency.linearizable(), state -> find(state, ids, true)));
    }

    private static Map<Long, Long> find(StateMachine state, Set<Long> ids, boolean current) {
        Map<Long, Long> found = new HashMap<>();
        for (long id : ids) {
            if (SessionKey.isKey(id)) {
                long number = state.sessionWithKey(id);
                if (number != 0 || current) {
                    found.put(id, number == 0 ? ENDED : number);
                }
            } else if (state.needsKey(id)) {
                found.put(id, KEY_NEEDED);
            } else if (current || state.level() > Level.FIRST) {
                // A state at level 1 may not have received the change after which sessions have keys.
                found.put(id, id);
            }
        }
        return found;
    }
}
