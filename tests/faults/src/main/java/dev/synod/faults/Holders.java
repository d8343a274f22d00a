package dev.synod.faults;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.Value;
import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The clients of a trial, with the default settings, and the locks that they must keep. Not thread-safe. */
final class Holders implements AutoCloseable {
    private final String namespace;
    private final List<Coordination> clients = new ArrayList<>();
    private final List<LockHandle> locks = new ArrayList<>();
    private final List<String> losses = new CopyOnWriteArrayList<>();

    Holders(String trial) {
        this.namespace = "trial-" + trial;
    }

    /** Returns a client with a session of its own. */
    Coordination connect(SidecarProcess sidecar) {
        clients.add(Coordination.builder().endpoint(sidecar.endpoint()).namespace(namespace)
                .connectTimeout(Await.TIMEOUT).connect());
        return clients.getLast();
    }

    /** Returns a client that holds a lock which it must keep. */
    Coordination holdAt(SidecarProcess sidecar) throws InterruptedException {
        Coordination client = connect(sidecar);
        locks.add(client.lock("kept/" + sidecar).acquire(Await.TIMEOUT)
                .onLost(loss -> losses.add("the holder at %s: %s".formatted(sidecar, loss))));
        return client;
    }

    /** The end of a session that was proposed during a fault takes effect only with the next write. */
    void awaitWrites(Cluster cluster) {
        for (Coordination client : clients) {
            cluster.await("a write in " + namespace, () -> !losses.isEmpty() || writes(client));
        }
    }

    private static boolean writes(Coordination client) {
        try {
            client.values().put("key", Value.of("after"));
            return true;
        } catch (CoordinationException e) {
            return false; // the member is still catching up
        }
    }

    void checkKept(Results results, String claim, String when) {
        results.check(claim, losses.isEmpty() && locks.stream().allMatch(LockHandle::isHeld),
                when + ": " + losses);
    }

    @Override
    public void close() {
        clients.forEach(Coordination::forceClose);
    }
}
