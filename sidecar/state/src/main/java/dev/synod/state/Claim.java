package dev.synod.state;

/**
 * A claim on a lock.
 *
 * @param claimant the claimant
 * @param mode how the lock will be held
 * @param holdersMax the most holders that the lock may have while this claim holds it: its number of permits,
 *     1 for {@link LockMode#EXCLUSIVE}, and 0 (unlimited) for {@link LockMode#SHARED}
 */
public record Claim(Claimant claimant, LockMode mode, int holdersMax) {
    /** From this level on, claims with different numbers of permits share a semaphore. */
    public static final int MIXED_PERMITS_LEVEL = 6;

    /**
     * Whether both claims need the same kind of lock: a mutex or a semaphore. Below
     * {@link #MIXED_PERMITS_LEVEL}, each number of permits is a kind of its own.
     */
    boolean isOfOneKindWith(Claim other, int level) {
        boolean permit = mode == LockMode.PERMIT;
        return permit == (other.mode == LockMode.PERMIT)
                && (!permit || level >= MIXED_PERMITS_LEVEL || holdersMax == other.holdersMax);
    }
}
