package dev.synod.simulation.coordination;

import dev.synod.member.Member;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.state.Level;
import dev.synod.state.StateMachine;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tries to act for the sessions of applications without their keys. Everybody can see the number of a session
 * in a list, but only its own application knows the key. Every member must refuse the number alone, and must
 * find the session by its key.
 */
final class KeyOracle implements Oracle {
    /** Counts refused attempts. */
    static final String REFUSED = "session number without its key refused";

    private static final String INVARIANT = "session-key";

    /** The keys that applications received, by the number of the session. */
    private final TreeMap<Long, Long> keys = new TreeMap<>();
    private long lastTried;
    private @Nullable WorldFacts facts;

    @Override
    public void begin(WorldFacts world) {
        facts = world;
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        WorldFacts world = facts;
        Member member = view instanceof CoordinationView process ? process.running() : null;
        if (world == null || member == null) {
            return;
        }
        for (AttachedSession session : ((CoordinationView) view).applications().sessions()) {
            if (session.key != 0 && !session.keyIsKnown) {
                session.keyIsKnown = true;
                keys.put(session.id, session.key);
            }
        }
        StateMachine state = member.state();
        Map.Entry<Long, Long> next = keys.higherEntry(lastTried);
        lastTried = next == null ? 0 : next.getKey();
        if (next == null || state.level() == Level.FIRST) {
            return; // the member does not yet know that sessions have keys, and asks another one
        }
        long number = next.getKey();
        if (!state.needsKey(number)) {
            throw new Violation(INVARIANT, "machine " + machine + " lets everybody who knows the number "
                    + number + " act for this session, although its application received a key");
        }
        world.count(REFUSED);
        if (state.session(number) != null && state.sessionWithKey(next.getValue()) != number) {
            throw new Violation(INVARIANT, "machine " + machine + " has session " + number
                    + ", but does not find it by the key that its application received");
        }
    }
}
