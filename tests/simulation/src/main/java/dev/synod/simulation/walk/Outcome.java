package dev.synod.simulation.walk;

import org.jspecify.annotations.Nullable;

/**
 * The effect of an event on a member, which does not depend on the rest of the group.
 *
 * @param label what happened, for traces
 * @param delivered the frame that arrived; null if the event came from the member itself
 * @param next the new state of the member
 * @param emitted the frames that it sent, by receiver
 * @param violation the description of a violation, or null
 * @param beyond whether this exceeds the limits of the search
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Outcome(
        String label,
        @Nullable Frame delivered,
        MemberState next,
        Frame[][] emitted,
        @Nullable String violation,
        boolean beyond) {

    boolean emits() {
        for (Frame[] frames : emitted) {
            if (frames.length > 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether the event changes nothing and sends nothing. */
    boolean isNothingTo(MemberState member) {
        return next == member && violation == null && !beyond && !emits();
    }

    @Override
    public String toString() {
        Frame frame = delivered;
        String who = "member " + (next.slot + 1) + " ";
        return frame == null ? who + label : who + "receives from " + (frame.from + 1) + " " + frame + label;
    }
}
