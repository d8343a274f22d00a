package dev.synod.member;

import dev.synod.state.Applied;
import dev.synod.state.Cause;
import dev.synod.state.Claimant;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.TreeMap;

/**
 * For each session, the last entry that granted it something or took something away. Every member keeps this
 * record, because it may become the leader, whose {@link Leases} need it.
 */
final class ClaimChanges extends Part {
    private final MemberContext context;
    private final TreeMap<Long, Long> indexBySession = new TreeMap<>();
    /** The events up to this entry are unknown, so it counts as a change of every session. */
    private long snapshotIndex;

    ClaimChanges(MemberContext context) {
        this.context = context;
        this.snapshotIndex = context.state().appliedIndex();
    }

    /** A member that has applied this entry knows all grants and losses of the session so far. */
    long lastIndex(long session) {
        return indexBySession.getOrDefault(session, snapshotIndex);
    }

    @Override
    public void applied(Applied applied) {
        for (StateEvent event : applied.events()) {
            switch (event) {
                case StateEvent.LockGranted e -> changed(e.holder().claimant(), applied);
                case StateEvent.LeaderElected e -> changed(e.leader().claimant(), applied);
                // A client learns of its own release from the reply.
                case StateEvent.LockLeft e when e.cause() != Cause.RELEASED -> changed(e.claimant(), applied);
                case StateEvent.ElectionLeft e -> changed(e.claimant(), applied);
                case StateEvent.SessionEnded e -> indexBySession.remove(e.session());
                default -> {}
            }
        }
    }

    private void changed(Claimant claimant, Applied applied) {
        if (context.state().session(claimant.session()) != null) {
            indexBySession.put(claimant.session(), applied.index());
        }
    }

    @Override
    public void restored(StateMachine before) {
        indexBySession.clear();
        snapshotIndex = context.state().appliedIndex();
    }
}
