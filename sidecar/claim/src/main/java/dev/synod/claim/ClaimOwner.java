package dev.synod.claim;

import org.jspecify.annotations.Nullable;

/** Makes the calls of one {@link Claim}, and receives its events. Each method may call the claim. */
public interface ClaimOwner {
    /**
     * Sends a call once, and returns an action that cancels it. The result goes to {@code call}. A call that
     * does not wait must end by itself, also if the sidecar is silent.
     */
    Runnable send(Claim.Call call);

    /** Whether the current request is for a permit of a semaphore. */
    default boolean asksForPermit() {
        return false;
    }

    /** Whether a request is repeated while the sidecar has no room for it. Otherwise it is refused. */
    default boolean waitsForRoom() {
        return true;
    }

    /**
     * The request was granted. The claim keeps the grant until {@link Claim#release}. A repeated campaign
     * reports the same token again.
     */
    void granted(long token);

    /**
     * The grant has ended, or the candidate was removed from its election.
     *
     * @param cause the name of a {@code Cause} of the API without its prefix; empty if it is unknown
     */
    void lost(String cause);

    /** A request with a limit has ended, because others had the grant for the whole wait. */
    default void busy() {}

    /**
     * A request with a limit has ended, because the cluster did not answer in time.
     *
     * @param last the error of the last call; null if that call had not ended
     */
    default void unanswered(@Nullable CallError last) {}

    /**
     * The request, or the check of a grant, has ended with an error. A grant stays until the owner releases
     * it, because its work may still run.
     */
    void refused(CallError error);

    /**
     * The pod of a leader may no longer lead. The owner should end its work, and then withdraw the claim.
     * This can be reported several times.
     */
    default void resignRequested() {}

    /** The campaign is not open, so a loss would be reported late. */
    default void interrupted() {}

    /** Nothing is requested, nothing is left in the cluster, and no earlier call can take effect. */
    void idle();
}
