package dev.synod.simulation.world;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Notes that are stored outside the cluster. They survive crashes of operators, and all operators use them.
 */
final class OperatorNotes {
    /** Whether all initial voters have been formatted. */
    boolean latch;
    /** Until then, the latch appears to be missing. */
    long latchLostUntilNanos;
    int wantedVoters;
    int wantedObservers;
    @Nullable UUID wantedReplaced;
    @Nullable UUID wantedLeader;
}
