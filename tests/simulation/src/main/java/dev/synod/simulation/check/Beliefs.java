package dev.synod.simulation.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks P2: of the clients that hold a lock according to their answers, only the allowed number may consider
 * themselves the holder at the same true time. A client does so from the answer until its guarantee ends by
 * the clock of its own machine, or until it releases the lock.
 *
 * <p>Two intervals overlap only if one begins within the other. So it is sufficient to check whenever an
 * interval begins or is extended.
 */
public final class Beliefs {
    /** The current time of a machine's clock. */
    public interface Clocks {
        /** The current time of the clock of {@code machine}. */
        long localNanos(int machine);
    }

    /** How many clients may hold it at the same time. */
    public sealed interface Sharing {
        /** The most holders that this one accepts: 1 for an exclusive lock or an election. */
        record UpTo(int holders) implements Sharing {}

        /** Any number of shared holders, but no exclusive one. */
        record Shared() implements Sharing {}
    }

    /**
     * A client that considers itself the holder.
     *
     * @param lock the lock that it holds, or the election that it leads
     * @param claimant the client, the same on every machine
     * @param machine the machine whose clock it uses
     */
    public record Holder(String lock, String claimant, int machine) {}

    private static final class Belief {
        final Holder holder;
        final Sharing sharing;
        final long token;
        long untilLocalNanos;

        Belief(Holder holder, Sharing sharing, long token, long untilLocalNanos) {
            this.holder = holder;
            this.sharing = sharing;
            this.token = token;
            this.untilLocalNanos = untilLocalNanos;
        }

        @Override
        public String toString() {
            return holder.claimant() + " by token " + token + " on machine " + holder.machine();
        }
    }

    private final Clocks clocks;
    private final Consumer<String> overlap;
    private final Map<String, List<Belief>> byLock = new HashMap<>();

    /**
     * @param overlap receives a description of two clients that are holders at the same time
     */
    public Beliefs(Clocks clocks, Consumer<String> overlap) {
        this.clocks = clocks;
        this.overlap = overlap;
    }

    /**
     * A client was notified that it holds a lock, or that its guarantee is extended.
     *
     * @param untilLocalNanos the end of the guarantee by the clock of its machine
     */
    public void believe(Holder holder, Sharing sharing, long token, long untilLocalNanos) {
        List<Belief> all = byLock.computeIfAbsent(holder.lock(), lock -> new ArrayList<>());
        Belief mine = find(all, holder);
        if (mine != null && mine.token != token) {
            all.remove(mine);
            mine = null;
        }
        boolean goesOn = mine != null && isLive(mine);
        if (mine == null) {
            mine = new Belief(holder, sharing, token, untilLocalNanos);
            all.add(mine);
        } else {
            mine.untilLocalNanos = Math.max(mine.untilLocalNanos, untilLocalNanos);
        }
        if (!goesOn && isLive(mine)) {
            all.removeIf(belief -> !isLive(belief));
            check(mine, all);
        }
    }

    /**
     * A client starts again: it no longer considers itself the holder of any earlier grant.
     */
    public void endOf(String claimant) {
        for (List<Belief> all : byLock.values()) {
            all.removeIf(belief -> belief.holder.claimant().equals(claimant));
        }
    }

    /** A client releases a lock, whichever machine reported the grant. */
    public void end(String lock, String claimant) {
        List<Belief> all = byLock.get(lock);
        if (all != null) {
            all.removeIf(belief -> belief.holder.claimant().equals(claimant));
        }
    }

    /** A client releases a lock, or learns that it has lost the lock. */
    public void end(Holder holder) {
        List<Belief> all = byLock.get(holder.lock());
        if (all != null) {
            all.removeIf(belief -> belief.holder.equals(holder));
        }
    }

    private static @Nullable Belief find(List<Belief> all, Holder holder) {
        for (Belief belief : all) {
            // The first two tests avoid most calls of equals(), which is slow for a record without C2.
            if (belief.holder == holder
                    || belief.holder.machine() == holder.machine() && belief.holder.equals(holder)) {
                return belief;
            }
        }
        return null;
    }

    private boolean isLive(Belief belief) {
        return clocks.localNanos(belief.holder.machine()) < belief.untilLocalNanos;
    }

    private void check(Belief mine, List<Belief> live) {
        Set<String> beside = new TreeSet<>();
        Belief other = null;
        int allowed = allowedBy(mine);
        for (Belief belief : live) {
            boolean someoneElse = !belief.holder.claimant().equals(mine.holder.claimant());
            boolean both = belief.sharing instanceof Sharing.Shared
                    && mine.sharing instanceof Sharing.Shared;
            if (someoneElse && !both && beside.add(belief.holder.claimant())) {
                other = belief;
                allowed = Math.min(allowed, allowedBy(belief));
            }
        }
        if (other != null && beside.size() >= allowed) {
            overlap.accept(mine + " believes to hold " + mine.holder.lock() + " while " + other
                    + " does: " + (beside.size() + 1) + " at once; allowed: " + allowed);
        }
    }

    private static int allowedBy(Belief belief) {
        return belief.sharing instanceof Sharing.UpTo upTo ? upTo.holders() : 1;
    }
}
