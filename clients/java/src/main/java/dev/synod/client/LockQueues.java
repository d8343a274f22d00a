package dev.synod.client;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets only some acquires of each lock wait at the sidecar, and queues the others in the client. A connection
 * can have 4,096 waiting calls, so a crowd at one lock would otherwise block all other locks. Used on the
 * loop.
 */
final class LockQueues {
    static final int ADMITTED_MAX = 256;

    private final Client client;
    private final Map<String, Queue> byName = new HashMap<>();

    private static final class Queue {
        final Map<LockClaim.Wanted, Runnable> waiting = new LinkedHashMap<>();
        int admitted;
    }

    LockQueues(Client client) {
        this.client = client;
    }

    /** Runs {@code acquire} when it is the turn of {@code wanted}, unless that has ended before. */
    void admit(String name, LockClaim.Wanted wanted, Runnable acquire) {
        Queue queue = byName.computeIfAbsent(name, absent -> new Queue());
        if (queue.admitted < ADMITTED_MAX) {
            queue.admitted++;
            acquire.run();
        } else {
            queue.waiting.put(wanted, acquire);
            wanted.timeOutUnlessAsked(client, name);
        }
        Futures.whenDone(wanted.result,
                (handle, failure) -> client.loop().executeWithin(() -> ended(name, queue, wanted)));
    }

    private void ended(String name, Queue queue, LockClaim.Wanted wanted) {
        if (queue.waiting.remove(wanted) != null) {
            return;
        }
        var next = queue.waiting.values().iterator();
        if (next.hasNext()) {
            client.loop().execute(next.next());
            next.remove();
        } else if (--queue.admitted == 0) {
            byName.remove(name);
        }
    }
}
