package dev.synod.client;

import dev.synod.claim.ClaimSession;
import dev.synod.claim.SetQueue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets only some acquires wait at the sidecar, and queues the others in the client. A connection can have
 * 4,096 waiting calls, so crowds at some locks would otherwise block all other locks. Used on the loop.
 */
final class LockQueues {
    /** The limit for one lock. */
    static final int ADMITTED_MAX = 256;
    /** The limit for all locks. It does not apply to the first acquire of a lock, which may be free. */
    static final int ALL_ADMITTED_MAX = 2_048;

    private final Client client;
    private final SetQueue sets;
    private final Map<Line, Queue> byLine = new HashMap<>();
    private int admitted;

    /**
     * Sets that hold other locks have a queue of their own. The admitted requests of the other queue may wait
     * for room at the sidecar, which such a set must never do.
     */
    private record Line(String name, boolean holdsOthers) {}

    private static final class Queue {
        final Map<LockClaim.Wanted, Runnable> waiting = new LinkedHashMap<>();
        int admitted;
    }

    LockQueues(Client client, ClaimSession session) {
        this.client = client;
        this.sets = new SetQueue(session);
    }

    SetQueue sets() {
        return sets;
    }

    /** Runs {@code acquire} when it is the turn of {@code wanted}, unless that has ended before. */
    void admit(String name, LockClaim.Wanted wanted, Runnable acquire) {
        var line = new Line(name, wanted.role == LockClaim.Role.LATER_IN_SET);
        Queue queue = byLine.computeIfAbsent(line, absent -> new Queue());
        if (queue.waiting.isEmpty() && takePlace(queue)) {
            acquire.run();
        } else {
            queue.waiting.put(wanted, acquire);
            wanted.timeOutUnlessAsked(client, name);
        }
        Futures.whenDone(wanted.result,
                (handle, failure) -> client.loop().executeWithin(() -> ended(line, queue, wanted)));
    }

    private void ended(Line line, Queue queue, LockClaim.Wanted wanted) {
        if (queue.waiting.remove(wanted) != null) {
            return;
        }
        queue.admitted--;
        admitted--;
        var next = queue.waiting.values().iterator();
        while (next.hasNext() && takePlace(queue)) {
            client.loop().execute(next.next());
            next.remove();
        }
        if (queue.admitted == 0) {
            byLine.remove(line);
        }
    }

    private boolean takePlace(Queue queue) {
        if (queue.admitted >= (admitted < ALL_ADMITTED_MAX ? ADMITTED_MAX : 1)) {
            return false;
        }
        queue.admitted++;
        admitted++;
        return true;
    }
}
