package dev.synod.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A lock with at least one holder or waiting claimant. Other locks are not stored. */
final class Lock {
    private final String name;
    private final TreeMap<Claimant, Holder> holders = new TreeMap<>();
    private final WaitingQueue<Waiter> line = new WaitingQueue<>();

    Lock(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    /** The holders, by session and owner. */
    SortedMap<Claimant, Holder> holders() {
        return holders;
    }

    /** The queue of waiting claimants. */
    WaitingQueue<Waiter> line() {
        return line;
    }

    boolean isUnused() {
        return holders.isEmpty() && line.isEmpty();
    }

    /** Whether the lock has the kind that {@code claim} needs, or is not in use. */
    boolean isOfKindOf(Claim claim) {
        Claim other = anyClaim();
        return other == null || other.isOfOneKindWith(claim);
    }

    private @Nullable Claim anyClaim() {
        Map.Entry<Claimant, Holder> holder = holders.firstEntry();
        if (holder != null) {
            return holder.getValue().claim();
        }
        Waiter waiter = line.first();
        return waiter == null ? null : waiter.claim();
    }

    /** The existing claim of a claimant; null if there is none. */
    @Nullable
    Claim claimOf(Claimant claimant) {
        Holder holder = holders.get(claimant);
        if (holder != null) {
            return holder.claim();
        }
        Waiter waiter = line.find(claimant);
        return waiter == null ? null : waiter.claim();
    }

    /** Whether the current holders allow {@code claim}. */
    boolean hasSpaceFor(Claim claim) {
        Map.Entry<Claimant, Holder> holder = holders.firstEntry();
        if (holder == null) {
            return true;
        }
        return switch (claim.mode()) {
            case EXCLUSIVE -> false;
            case SHARED -> holder.getValue().claim().mode() == LockMode.SHARED;
            case PERMIT -> holders.size() < claim.holdersMax();
        };
    }

    /**
     * Whether {@code claim} can be granted at once. A claim never overtakes a waiting one, not even in shared
     * mode.
     */
    boolean admits(Claim claim) {
        return line.isEmpty() && hasSpaceFor(claim);
    }

    /** The first waiting claimant if it can get the lock now; otherwise null. */
    @Nullable
    Waiter next() {
        Waiter first = line.first();
        return first != null && hasSpaceFor(first.claim()) ? first : null;
    }

    /** The holder with this token; null if there is none. */
    @Nullable
    Holder holderOf(long token) {
        for (Holder holder : holders.values()) {
            if (holder.token() == token) {
                return holder;
            }
        }
        return null;
    }

    /** The newest valid token; 0 if the lock has no holder. */
    long newestToken() {
        long newest = 0;
        for (Holder holder : holders.values()) {
            newest = Math.max(newest, holder.token());
        }
        return newest;
    }

    /** The first holders, for the reply that the lock is busy. */
    List<Holder> someHolders() {
        List<Holder> some = new ArrayList<>();
        for (Holder holder : holders.values()) {
            if (some.size() == Limits.HOLDERS_TOLD_MAX) {
                break;
            }
            some.add(holder);
        }
        return some;
    }

    LockView view() {
        return new LockView(name, List.copyOf(holders.values()), List.copyOf(line.waiting()));
    }
}
