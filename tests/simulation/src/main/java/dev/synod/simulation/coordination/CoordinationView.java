package dev.synod.simulation.coordination;

import dev.synod.member.Member;
import dev.synod.simulation.driver.ReplicaView;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link CoordinationMember} for oracles: the replica, and the answers that applications
 * received.
 */
final class CoordinationView extends ReplicaView {
    private @Nullable Applications applications;
    private @Nullable CoordinationMember owner;

    void show(Applications beside, CoordinationMember process) {
        applications = beside;
        owner = process;
    }

    /** The member; null while none runs. */
    @Nullable
    Member running() {
        return owner == null ? null : owner.member();
    }

    /** The process; null before it starts. */
    @Nullable
    CoordinationMember process() {
        return owner;
    }

    /** The applications of the machine, from the point of view of its sidecar. */
    Applications applications() {
        Applications beside = applications;
        if (beside == null) {
            throw new IllegalStateException("no process");
        }
        return beside;
    }
}
