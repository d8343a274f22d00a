package dev.synod.spring;

import dev.synod.client.LockHandle;
import java.util.concurrent.locks.Lock;

/** What a lock of the starter's {@code LockRegistry} offers beyond the interface {@link Lock}. */
public final class SynodLocks {
    private SynodLocks() {}

    /**
     * Returns the handle of a lock that this thread holds, for its fencing token and for the signal of its
     * loss. Do not close it.
     *
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     * @throws IllegalArgumentException if the lock comes from another kind of registry
     */
    public static LockHandle handle(Lock lock) {
        if (lock instanceof SynodLockRegistry.View view) {
            return view.handle();
        }
        throw new IllegalArgumentException(
                "%s is not a lock of Synod; obtain it from the LockRegistry of the starter".formatted(lock));
    }
}
