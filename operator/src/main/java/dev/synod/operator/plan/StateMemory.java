package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.StateSize;
import dev.synod.operator.plan.Observed.Claim;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The memory of members for the replicated state. The size of the state is stored in the bootstrap record,
 * and the template of the pods depends on it. So each change is a rolling restart, and another operator that
 * takes over knows how much memory the members have.
 *
 * <ol>
 *   <li>If the spec requests more, the new size is stored at once, unless a volume is too small for it.
 *   <li>If the state uses more than the members have memory for, as after volumes were adopted, they get
 *   enough memory.
 *   <li>If the spec requests less, a first rolling restart gives members the new size, but they keep their
 *   memory. When the size is in force and the state is within it, the size is stored, and a second rolling
 *   restart reduces the memory.
 * </ol>
 *
 * <p>Reducing both in one rolling restart would be a race: the state may grow until the last member has the
 * new size.
 */
final class StateMemory implements Rule {
    /**
     * A state may exceed its size for a while by this part of it (a quarter), because commands that free
     * space are still accepted.
     */
    private static final int TOLERATED_PART = 4;

    private static final long STEP_BYTES = 16 << 20;

    @Override
    public @Nullable Decision next(Desired desired, Observed observed, MemberHealth health) {
        Decision more = more(desired, observed);
        if (more != null) {
            return more;
        }
        long there = observed.provisionedBytes();
        long used = health.confirmed().state().usedBytes();
        if (used > there + there / TOLERATED_PART) {
            long enough = (used + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
            return provide(enough, "the state uses %s, but the members have memory for only %s"
                    .formatted(Mebibytes.text(used), Mebibytes.text(there)));
        }
        return null;
    }

    /**
     * Provides memory that the spec requests and members lack; null if they lack none. This needs no quorum,
     * because members that run out of memory cannot form one. Without a quorum, no running member is
     * restarted for it.
     */
    static @Nullable Decision more(Desired desired, Observed observed) {
        long there = observed.provisionedBytes();
        long wanted = desired.stateBytes();
        return wanted > there && tooSmall(wanted, observed) == null
                ? provide(wanted,
                        "the members get memory for a state of %s instead of %s"
                                .formatted(Mebibytes.text(wanted), Mebibytes.text(there)))
                : null;
    }

    /** A volume that is too small for a state of this size; null if there is none. */
    private static Map.@Nullable Entry<Slot, Claim> tooSmall(long stateBytes, Observed observed) {
        long needed = Desired.volumeBytesFor(stateBytes);
        return observed.claims().entrySet().stream()
                .filter(entry -> !entry.getValue().terminating() && entry.getValue().bytes() < needed)
                .findFirst().orElse(null);
    }

    /** The last step for the state, or a report about it, when no pod is outdated; null if there is none. */
    static @Nullable Decision last(Desired desired, Observed observed, Confirmed confirmed) {
        long there = observed.provisionedBytes();
        long wanted = desired.stateBytes();
        Map.Entry<Slot, Claim> small = wanted > there ? tooSmall(wanted, observed) : null;
        if (small != null) {
            return new Decision.Blocked(Reason.ResizingState, """
                    the state stays at %s: the volume of %s has %s and cannot grow, but a state of %s needs \
                    %s. Use a storage class with allowVolumeExpansion, or lower spec.sidecar.stateSize"""
                    .formatted(Mebibytes.text(there), small.getKey(),
                            Mebibytes.text(small.getValue().bytes()),
                            Mebibytes.text(wanted), Mebibytes.text(Desired.volumeBytesFor(wanted))));
        }
        if (wanted < there) {
            return spare(wanted, there, confirmed.state());
        }
        return confirmed.state().sizeBytes() == wanted
                ? null
                : new Decision.Settled(Reason.AsDesired, """
                        the cluster is as the spec describes; a state of %s is allowed once all members have \
                        agreed on it"""
                        .formatted(Mebibytes.text(wanted)));
    }

    private static Decision spare(long wanted, long there, StateSize state) {
        String kept = "the members keep memory for a state of " + Mebibytes.text(there);
        if (state.sizeBytes() > wanted) {
            return new Decision.Await(Reason.ResizingState,
                    kept + " until they have agreed on " + Mebibytes.text(wanted));
        }
        return state.usedBytes() > wanted
                ? new Decision.Settled(Reason.AsDesired, """
                        the cluster is as the spec describes, but %s while more than %s is in use: delete \
                        values, or raise spec.sidecar.stateSize""".formatted(kept, Mebibytes.text(wanted)))
                : provide(wanted,
                        "the state is now limited to %s, so the members release their memory for %s"
                                .formatted(Mebibytes.text(wanted), Mebibytes.text(there)));
    }

    private static Decision provide(long stateBytes, String message) {
        return new Decision.Act(new Action.ProvideMemory(stateBytes), Reason.ResizingState, message);
    }
}
