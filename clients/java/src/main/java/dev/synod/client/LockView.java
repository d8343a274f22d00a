package dev.synod.client;

import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockEvent;
import dev.synod.coordination.v1.LockHolder;
import dev.synod.coordination.v1.LockWaiter;
import java.util.ArrayList;
import java.util.List;

/**
 * The holders and the queue of a lock.
 *
 * @param name the name of the lock
 * @param holders the holders; empty if nobody holds the lock
 * @param queue the owners that wait for the lock, in the order of the queue
 */
public record LockView(String name, List<Holder> holders, List<Waiter> queue) {
    /**
     * An owner that holds the lock.
     *
     * @param claimant the owner and its session
     * @param mode the way in which the owner holds the lock
     * @param permits the number of permits with which it asked; 1 for EXCLUSIVE, 0 for SHARED
     * @param fencingToken the fencing token of the grant
     */
    public record Holder(Claimant claimant, LockMode mode, int permits, FencingToken fencingToken) {
        static Holder of(LockHolder proto, OwnSessions own) {
            return new Holder(Claimant.of(proto.getClaimant(), own), LockMode.of(proto.getMode()),
                    proto.getMaxHolders(), new FencingToken(proto.getFencingToken()));
        }
    }

    /**
     * An owner that waits for the lock.
     *
     * @param claimant the owner and its session
     * @param mode the way in which the owner wants to hold the lock
     * @param permits the number of permits, as in {@link Holder}
     */
    public record Waiter(Claimant claimant, LockMode mode, int permits) {
        static Waiter of(LockWaiter proto, OwnSessions own) {
            return new Waiter(Claimant.of(proto.getClaimant(), own), LockMode.of(proto.getMode()),
                    proto.getMaxHolders());
        }
    }

    static LockView of(Lock proto, OwnSessions own) {
        return new LockView(proto.getName(),
                proto.getHoldersList().stream().map(each -> Holder.of(each, own)).toList(),
                proto.getQueueList().stream().map(each -> Waiter.of(each, own)).toList());
    }

    /** Returns this lock as it is after {@code events}. */
    LockView after(List<LockEvent> events, OwnSessions own) {
        List<Holder> holding = new ArrayList<>(holders);
        List<Waiter> waiting = new ArrayList<>(queue);
        for (LockEvent event : events) {
            switch (event.getEventCase()) {
                case QUEUED -> waiting.add(Waiter.of(event.getQueued(), own));
                case GRANTED -> {
                    Holder holder = Holder.of(event.getGranted(), own);
                    forget(holding, waiting, holder.claimant);
                    holding.add(holder);
                }
                case LEFT -> forget(holding, waiting, Claimant.of(event.getLeft().getClaimant(), own));
                case EVENT_NOT_SET -> {} // from a newer sidecar
            }
        }
        return new LockView(name, List.copyOf(holding), List.copyOf(waiting));
    }

    private static void forget(List<Holder> holding, List<Waiter> waiting, Claimant who) {
        holding.removeIf(each -> isSame(each.claimant, who));
        waiting.removeIf(each -> isSame(each.claimant, who));
    }

    private static boolean isSame(Claimant one, Claimant other) {
        return one.sessionId() == other.sessionId() && one.owner().equals(other.owner());
    }
}
