package dev.synod.group;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * What one view means for one replica. It keeps nothing about the other replicas, because a sidecar with many
 * replicas of a large group would have no memory for all their views.
 */
final class Outlook {
    final long revision;
    /** The number of shards that is in force, and whether it is that of this replica. */
    final int countInForce;
    final boolean isInForce;
    final boolean usesOtherCount;
    final boolean hasGroupStarted;
    final boolean hasOwnRecord;
    /** Whether another replica that stays has the same identity and the same value. */
    final boolean hasTwin;
    /** Whether it would get a shard on trial, now or in its turn. */
    final boolean canGetTrial;
    final boolean lacksPlan;

    /** Its locks in the view. */
    final BitSet held;
    final BitSet assigned;
    final BitSet paused;
    /** The shards that are not assigned to it, and whose next owner is queued, or that have none. */
    final BitSet readyToMove = new BitSet();
    /** The shards that must work here for the probe of its pod; null until the plan has chosen them. */
    final @Nullable BitSet probed;

    Outlook(GroupView view, String id, int shardCount) {
        Assignment plan = view.assignment();
        Replica own = view.replica(id);
        revision = view.revision();
        countInForce = plan.shardCount();
        isInForce = countInForce == shardCount;
        usesOtherCount = GroupView.usesOtherCount(view.replicas(), shardCount);
        hasGroupStarted = view.hasStartedWithout(id);
        hasOwnRecord = own != null;
        hasTwin = own != null && view.replicas().stream().anyMatch(own::hasSameAddress);
        held = own == null ? new BitSet() : own.held();
        assigned = plan.assigned().getOrDefault(id, new BitSet());
        paused = plan.paused();
        probed = plan.probed().get(id);
        canGetTrial = shardCount != 0 && (!plan.hasPlan() || isInForce && paused.cardinality() < shardCount);
        lacksPlan = shardCount != 0 && own != null && !plan.hasPlan();
        view.replicas().stream().filter(other -> other.shardCount() == shardCount)
                .forEach(other -> readyToMove.or(other.awaited()));
        if (isInForce) {
            readyToMove.or(plan.stopped());
        }
        readyToMove.andNot(assigned);
    }
}
