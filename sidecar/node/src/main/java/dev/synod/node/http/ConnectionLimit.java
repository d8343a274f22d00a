package dev.synod.node.http;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the connections to one port. When all places are taken, a new connection replaces another one: <ol>
 * <li>one from the address with the most connections, so that a client with many connections does not affect
 * others;
 * <li>of these, the one whose client has been inactive the longest, which means that it has not sent a whole
 * request or not read its answer;
 * <li>if there is none, the port determines whether a connection that is being served is replaced, or the new
 * one is refused.
 * </ol>
 */
public final class ConnectionLimit {
    /** What happens to a new connection when all others are being served. */
    public enum WhenAllAreServed {
        /** It is refused. */
        REFUSE,
        /** It replaces the one that has been served the longest. */
        REPLACE
    }

    private final int most;
    private final int mostOfOneAddress;
    private final WhenAllAreServed whenAllAreServed;
    /** Sorted by the time since their last change of state, the longest first. */
    private final Set<Place> taken = new LinkedHashSet<>();

    /** Sets the number of places, in total and for each address. */
    public ConnectionLimit(int most, int mostOfOneAddress, WhenAllAreServed whenAllAreServed) {
        this.most = most;
        this.mostOfOneAddress = mostOfOneAddress;
        this.whenAllAreServed = whenAllAreServed;
    }

    /** The place of one connection, until its channel closes. */
    public final class Place {
        private final Channel channel;
        private final @Nullable InetAddress address;
        private boolean served;

        private Place(Channel channel) {
            this.channel = channel;
            this.address =
                    channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getAddress() : null;
        }

        /** Sets whether this port must act next ({@code true}), or the client. */
        public void served(boolean now) {
            served = now;
            if (taken.remove(this)) {
                taken.add(this);
            }
        }

        /** Frees the place of a connection that another limit counts from now on. */
        public void leave() {
            taken.remove(this);
        }

        /** Takes a place after {@link #leave}, as a new connection does. Returns false if there is none. */
        public boolean takeAgain() {
            served = false;
            return taken.contains(this) || enter(this);
        }
    }

    /**
     * Returns a place for a new connection, which waits for its client; null if the connection is refused.
     */
    public @Nullable Place take(Channel channel) {
        Place place = new Place(channel);
        if (!enter(place)) {
            return null;
        }
        channel.closeFuture().addListener(closed -> taken.remove(place));
        return place;
    }

    private boolean enter(Place place) {
        if (count(place.address) >= mostOfOneAddress && !free(place.address)
                || taken.size() >= most && !free(heaviest())) {
            return false;
        }
        return taken.add(place);
    }

    private int count(@Nullable InetAddress address) {
        int count = 0;
        for (Place place : taken) {
            count += same(place.address, address) ? 1 : 0;
        }
        return count;
    }

    private static boolean same(@Nullable InetAddress one, @Nullable InetAddress other) {
        return one == null ? other == null : one.equals(other);
    }

    private @Nullable InetAddress heaviest() {
        Map<@Nullable InetAddress, Integer> counts = new HashMap<>();
        @Nullable
        InetAddress heaviest = null;
        int most = 0;
        for (Place place : taken) {
            int count = counts.merge(place.address, 1, Integer::sum);
            if (count > most) {
                most = count;
                heaviest = place.address;
            }
        }
        return heaviest;
    }

    /** Closes a connection from that address to free its place; returns false if that is not allowed. */
    private boolean free(@Nullable InetAddress address) {
        Place freed = first(place -> same(place.address, address) && !place.served);
        if (freed == null && whenAllAreServed == WhenAllAreServed.REPLACE) {
            freed = first(place -> same(place.address, address));
        }
        if (freed == null) {
            return false;
        }
        taken.remove(freed);
        freed.channel.close();
        return true;
    }

    private @Nullable Place first(Predicate<Place> wanted) {
        for (Place place : taken) {
            if (wanted.test(place)) {
                return place;
            }
        }
        return null;
    }
}
