package dev.synod.client;

/** The way in which a lock is held. */
public enum LockMode {
    /** One owner holds the lock alone. */
    EXCLUSIVE(dev.synod.coordination.v1.LockMode.LOCK_MODE_EXCLUSIVE),
    /** Several owners can hold the lock at the same time, but no exclusive owner beside them. */
    SHARED(dev.synod.coordination.v1.LockMode.LOCK_MODE_SHARED),
    /** Each owner holds one permit of a semaphore; see {@link NamedLock#permits}. */
    PERMIT(dev.synod.coordination.v1.LockMode.LOCK_MODE_PERMIT);

    private final dev.synod.coordination.v1.LockMode proto;

    LockMode(dev.synod.coordination.v1.LockMode proto) {
        this.proto = proto;
    }

    dev.synod.coordination.v1.LockMode proto() {
        return proto;
    }

    static LockMode of(dev.synod.coordination.v1.LockMode proto) {
        return switch (proto) {
            case LOCK_MODE_SHARED -> SHARED;
            case LOCK_MODE_PERMIT -> PERMIT;
            default -> EXCLUSIVE;
        };
    }
}
