package dev.synod.node.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A limit that clients share, and that none of them can use up for the others. Below the limit, every client
 * gets what it asks for. At the limit:
 *
 * <ol>
 *   <li>A client is refused, unless another one uses at least twice as much. So clients with similar loads do
 *   not disturb each other.
 *   <li>Otherwise, it may use as much as remains free of a reserve, which is an eighth of the limit.
 *   <li>If that is not enough, the newest uses of the client that uses the most are ended.
 * </ol>
 *
 * <p>A client is a list of keys from coarse to fine, such as its name and its connection. Names are compared
 * first, so more connections do not give a team a larger share. All lists must have the same length.
 *
 * <p>Within one client, the first two rules also apply to its kinds of uses, so that its watches cannot keep
 * its writes out. No use ends for another one of the same client.
 *
 * <p>Call it on the event loop.
 */
public final class SharedLimit {
    private static final int RESERVE_PART = 8;

    private final Group all = new Group(null, "");
    private long max;

    /** The clients whose keys begin in the same way. Only a group without parts has uses. */
    private static final class Group {
        private final @Nullable Group parent;
        private final Object key;
        private Map<Object, Group> parts = Map.of();
        private long amount;
        private @Nullable Use newest;

        Group(@Nullable Group parent, Object key) {
            this.parent = parent;
            this.key = key;
        }

        Group part(Object of) {
            Group part = parts.get(of);
            if (part == null) {
                parts = parts.isEmpty() ? new LinkedHashMap<>(2) : parts;
                part = new Group(this, of);
                parts.put(of, part);
            }
            return part;
        }

        void add(long more) {
            amount += more;
            if (parent != null) {
                if (amount == 0) {
                    parent.parts.remove(key);
                }
                parent.add(more);
            }
        }

        @Nullable
        Group largestPart() {
            Group largest = null;
            for (Group part : parts.values()) {
                largest = largest == null || part.amount > largest.amount ? part : largest;
            }
            return largest;
        }

        /** The newest use of its largest client that can be ended. */
        @Nullable
        Use nextToEnd() {
            Group largest = largestPart();
            if (largest != null) {
                return largest.nextToEnd();
            }
            Use use = newest;
            while (use != null && use.end == null) {
                use = use.older;
            }
            return use;
        }
    }

    /** A limit for a number of things, or of bytes. */
    public SharedLimit(long max) {
        this.max = max;
    }

    /** What all clients can use together under a limit of {@code max}. */
    public static int withReserve(int max) {
        return max + (int) reserve(max);
    }

    private static long reserve(long max) {
        return max / RESERVE_PART;
    }

    /** Whether a client that uses {@code amount} must make way for one that would use {@code other}. */
    static boolean isMuchMore(long amount, long other) {
        return amount >= 2 * other;
    }

    /** The limit without the reserve. */
    public long max() {
        return max;
    }

    /** Changes the limit. Clients keep what they have taken. */
    public void resize(long newMax) {
        max = newMax;
    }

    /** What all clients use. */
    public long used() {
        return all.amount;
    }

    /** Whether another client uses more than all others together, and twice as much as this one. */
    public boolean isCrowdedOut(Object name) {
        Group own = all.parts.get(name);
        Group rival = Use.rival(all, own == null ? 0 : own.amount);
        return rival != null && 2 * rival.amount > all.amount;
    }

    /**
     * Returns a use that has taken nothing yet.
     *
     * @param end runs if the use must make way, after it has lost its amount; null if it never has to
     */
    public Use use(List<?> client, @Nullable Runnable end) {
        return use(client, "", end);
    }

    /** Like {@link #use(List, Runnable)}, for a client with several kinds of uses. */
    public Use use(List<?> client, Object kind, @Nullable Runnable end) {
        return new Use(client, kind, end);
    }

    /** What one call, stream or connection of a client has taken. */
    public final class Use {
        private final List<?> client;
        private final Object kind;
        private final @Nullable Runnable end;
        private long amount;
        /** Null while the amount is 0. */
        private @Nullable Group group;
        private @Nullable Use older;
        private @Nullable Use newer;

        private Use(List<?> client, Object kind, @Nullable Runnable end) {
            this.client = client;
            this.kind = kind;
            this.end = end;
        }

        /** What it has taken. */
        public long amount() {
            return amount;
        }

        /** Takes more, or returns false. Uses of other clients may end before it returns. */
        public boolean take(long more) {
            if (all.amount + more <= max) {
                add(more);
                return true;
            }
            List<Runnable> ends = new ArrayList<>();
            boolean fits = makeRoom(more, ends);
            if (fits) {
                add(more);
            }
            ends.forEach(Runnable::run); // last, so that their clients cannot take the room again
            return fits;
        }

        private boolean makeRoom(long more, List<Runnable> ends) {
            Group level = all;
            for (int i = 0; level != null && i < client.size(); i++) {
                Group own = level.parts.get(client.get(i));
                long wanted = more + (own == null ? 0 : own.amount);
                for (Group rival = rival(level, wanted); rival != null; rival = rival(level, wanted)) {
                    if (all.amount + wanted <= max + reserve(max)) {
                        return true;
                    }
                    Use last = rival.nextToEnd();
                    if (last == null || last.end == null) {
                        break;
                    }
                    last.release();
                    ends.add(last.end);
                    if (all.amount + more <= max) {
                        return true;
                    }
                }
                level = own;
            }
            if (level == null) {
                return false;
            }
            Group ofKind = level.parts.get(kind);
            long wanted = more + (ofKind == null ? 0 : ofKind.amount);
            return rival(level, wanted) != null && all.amount + wanted <= max + reserve(max);
        }

        /**
         * Ends one use of a client that uses much more, for memory that is counted elsewhere. Returns false
         * if there is none.
         */
        public boolean endLarger(long more) {
            Group level = all;
            for (int i = 0; level != null && i < client.size(); i++) {
                Group own = level.parts.get(client.get(i));
                Group rival = rival(level, more + (own == null ? 0 : own.amount));
                Use last = rival == null ? null : rival.nextToEnd();
                if (last != null && last.end != null) {
                    last.release();
                    last.end.run();
                    return true;
                }
                level = own;
            }
            return false;
        }

        private static @Nullable Group rival(Group level, long wanted) {
            Group largest = level.largestPart();
            return largest != null && isMuchMore(largest.amount, wanted) ? largest : null;
        }

        private void add(long more) {
            if (more == 0) {
                return;
            }
            if (group == null) {
                group = all;
                for (Object key : client) {
                    group = group.part(key);
                }
                group = group.part(kind);
                older = group.newest;
                if (older != null) {
                    older.newer = this;
                }
                group.newest = this;
            }
            amount += more;
            group.add(more);
        }

        /** Returns a part of what it has taken. It has nothing to return after it was ended. */
        public void giveBack(long less) {
            if (group == null) {
                return;
            }
            amount -= less;
            group.add(-less);
            if (amount == 0) {
                if (older != null) {
                    older.newer = newer;
                }
                if (newer != null) {
                    newer.older = older;
                } else {
                    group.newest = older;
                }
                group = null;
                older = null;
                newer = null;
            }
        }

        /** Returns all that it has taken. */
        public void release() {
            giveBack(amount);
        }
    }
}
