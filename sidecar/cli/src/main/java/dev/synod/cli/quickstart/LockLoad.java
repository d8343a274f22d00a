package dev.synod.cli.quickstart;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.SessionExpiredException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An application at each sidecar that repeatedly acquires the same lock. The lock protects a resource in
 * memory. The resource remembers the last token, and counts a violation if a token is not greater than all
 * before, or if two applications are in it at the same time.
 */
final class LockLoad implements AutoCloseable {
    private final String name;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile boolean stopping;

    // The resource, guarded by this.
    private long lastToken;
    private int cycles;
    private int violations;
    private int inside;

    LockLoad(String name, List<Coordination> sidecars) {
        this.name = name;
        for (Coordination sidecar : sidecars) {
            threads.execute(() -> cycle(sidecar));
        }
    }

    private void cycle(Coordination sidecar) {
        while (!stopping) {
            try {
                take(sidecar);
            } catch (SessionExpiredException e) {
                Sessions.renew(sidecar, () -> stopping);
            } catch (CoordinationException e) {
                // the sidecar or the leader is not available: try again
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void take(Coordination sidecar) throws InterruptedException {
        try (LockHandle handle = sidecar.lock(name).acquire(Duration.ofSeconds(2))) {
            if (!handle.isHeld()) {
                return; // lost before it was used
            }
            long token = handle.fencingToken().value();
            enter(token);
            leave();
        }
    }

    private synchronized void enter(long token) {
        cycles++;
        inside++;
        if (token <= lastToken || inside > 1) {
            violations++;
        }
        lastToken = Math.max(lastToken, token);
    }

    private synchronized void leave() {
        inside--;
    }

    synchronized int cycles() {
        return cycles;
    }

    synchronized int violations() {
        return violations;
    }

    synchronized long lastToken() {
        return lastToken;
    }

    @Override
    public void close() {
        stopping = true;
        threads.close();
    }
}
