package dev.synod.simulation.coordination;

import dev.synod.paxos.MemberRef;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.state.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a level above the floor is proposed only if every member has recently run a release that
 * supports it, and that no member applies entries of a level that its release does not support.
 */
final class LevelOracle implements Oracle {
    /** Counts proposals of a higher level. */
    static final String RAISED = "level raised";
    /** Counts members that exit because their release does not support the level of the cluster. */
    static final String OUTDATED = "release too old for the level";

    private static final String INVARIANT = "level";
    /**
     * A leader trusts the report of a member for 5 s by a clock that may be slow. The report may have waited
     * for 5 s on a slow link, and for the same time while the leader was paused.
     */
    private static final long LATELY_NANOS = 30_000_000_000L;

    /** When a member last ran a release that supports every level. */
    private final Map<UUID, Long> ableAt = new HashMap<>();
    private int proposed = Level.FLOOR;
    private @Nullable WorldFacts facts;

    @Override
    public void begin(WorldFacts world) {
        facts = world;
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        WorldFacts world = facts;
        CoordinationMember process = view instanceof CoordinationView of ? of.process() : null;
        if (world == null || process == null || process.member() == null) {
            return;
        }
        int level = process.member().state().level();
        if (level > process.levelMax()) {
            throw new Violation(INVARIANT, "machine " + machine + " applied entries of level " + level
                    + ", and its release knows levels up to " + process.levelMax());
        }
        if (process.levelMax() == Release.NEXT.levelMax) {
            ableAt.put(process.self(), world.nowNanos());
        }
        if (process.levelProposed() > proposed) {
            proposed = process.levelProposed();
            world.count(RAISED);
            for (MemberRef each : view.configuration().everyone()) {
                Long at = ableAt.get(each.uuid());
                if (at == null || world.nowNanos() - at > LATELY_NANOS) {
                    throw new Violation(INVARIANT, "machine " + machine + " proposed level " + proposed
                            + ", and member " + each.uuid() + (at == null
                                    ? " never ran a release that knows it"
                                    : " last ran a release that knows it at " + at + " ns"));
                }
            }
        }
    }
}
