package dev.synod.floods;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.Session;
import java.time.Duration;

/** An application that holds a lock with a short TTL through one member until it loses the lock. */
final class HeldLock implements AutoCloseable {
    static final Duration TTL = Duration.ofSeconds(3);

    private static final Duration WAIT = Duration.ofSeconds(60);

    private final Coordination application;
    private final Session session;
    private final LockHandle lock;
    private volatile Duration longest = Duration.ZERO;

    HeldLock(String endpoint, String name) throws InterruptedException {
        application = Coordination.builder().endpoint(endpoint).ttl(TTL).identity(name)
                .connectTimeout(WAIT).callTimeout(WAIT).connect();
        session = application.session();
        lock = application.lock("held/" + name).acquire(WAIT);
    }

    /** Checks the guarantee. One thread must call this often. */
    void look() {
        Duration since = TTL.minus(session.guaranteedFor());
        if (since.compareTo(longest) > 0) {
            longest = since;
        }
    }

    /** The longest time without a renewal that a check found; at most the TTL. */
    Duration unrenewed() {
        return longest;
    }

    boolean isLost() {
        return !lock.isHeld();
    }

    @Override
    public void close() {
        application.forceClose();
    }
}
