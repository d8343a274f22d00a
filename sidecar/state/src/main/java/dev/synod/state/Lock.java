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
    /** The smallest {@link Claim#holdersMax} of the holders, if {@link #strictest} is not 0. */
    private int holdersMax;
    /** How many holders have that number. Without this count, each grant would visit all holders. */
    private int strictest;

    Lock(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    /** The holders, by session and owner. Only {@link #add} and {@link #remove} may change them. */
    SortedMap<Claimant, Holder> holders() {
        return holders;
    }

    void add(Holder holder) {
        countAgainIfNeeded();
        holders.put(holder.claimant(), holder);
        count(holder);
    }

    /** Removes and returns the grant of a claimant; null if it has none. */
    @Nullable
    Holder remove(Claimant claimant) {
        Holder holder = holders.remove(claimant);
        if (holder != null && strictest > 0 && holder.claim().holdersMax() == holdersMax) {
            strictest--;
        }
        return holder;
    }

    /** The number in force: the smallest {@link Claim#holdersMax} of the holders. The lock must have one. */
    int holdersMax() {
        countAgainIfNeeded();
        return holdersMax;
    }

    /** Not done at each removal, because the end of a session may remove thousands of holders. */
    private void countAgainIfNeeded() {
        if (strictest == 0 && !holders.isEmpty()) {
            holders.values().forEach(this::count);
        }
    }

    private void count(Holder holder) {
        int own = holder.claim().holdersMax();
        if (strictest == 0 || own < holdersMax) {
            holdersMax = own;
            strictest = 1;
        } else if (own == holdersMax) {
            strictest++;
        }
    }

    /** The queue of waiting claimants. */
    WaitingQueue<Waiter> line() {
        return line;
    }

    boolean isUnused() {
        return holders.isEmpty() && line.isEmpty();
    }

    /** Whether the lock has the kind that {@code claim} needs, or is not in use. */
    boolean isOfKindOf(Claim claim, int level) {
        Claim other = anyClaim();
        return other == null || other.isOfOneKindWith(claim, level);
    }

    boolean isSemaphore() {
        Claim claim = anyClaim();
        return claim != null && claim.mode() == LockMode.PERMIT;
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

    /**
     * Whether the current holders allow {@code claim}. A semaphore never has more holders than the number of
     * any of them allows.
     */
    boolean hasSpaceFor(Claim claim) {
        Map.Entry<Claimant, Holder> holder = holders.firstEntry();
        if (holder == null) {
            return true;
        }
        return switch (claim.mode()) {
            case EXCLUSIVE -> false;
            case SHARED -> holder.getValue().claim().mode() == LockMode.SHARED;
            case PERMIT -> holders.size() < Math.min(holdersMax(), claim.holdersMax());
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
