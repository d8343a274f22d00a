package dev.synod.state;

/** How a lock is held. */
public enum LockMode {
    /** Only one owner holds the lock. */
    EXCLUSIVE,
    /** By any number of owners that share it, but not together with an exclusive one. */
    SHARED,
    /** Each owner holds one permit of a semaphore. */
    PERMIT
}
