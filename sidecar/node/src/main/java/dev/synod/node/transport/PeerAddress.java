package dev.synod.node.transport;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Where to dial a peer: at the last address of its name, or at the one that a member has announced. Either
 * may be stale, so the newer one comes first, and a failure changes to the other. A failed lookup changes
 * nothing.
 */
final class PeerAddress {
    private @Nullable InetSocketAddress named;
    private @Nullable InetSocketAddress announced;
    private @Nullable InetSocketAddress next;

    /** Null until an address is known. */
    @Nullable
    InetSocketAddress next() {
        return next;
    }

    /**
     * A lookup has succeeded.
     *
     * @param isAnnounced whether the peer still has the link open over which it announced its address. DNS
     *     may answer from a cache, so it does not overrule that
     */
    void resolved(InetSocketAddress address, boolean isAnnounced) {
        if (!address.equals(named) && !(isAnnounced && announced != null)) {
            next = address;
        }
        named = address;
    }

    /** An address that has failed before stays second: there may be a proxy. */
    void announced(InetSocketAddress address) {
        if (!address.equals(announced)) {
            next = address;
        }
        announced = address;
    }

    /** No link could be opened at this address. */
    void failed(@Nullable InetSocketAddress address) {
        if (named != null && announced != null && address != null && address.equals(next)) {
            next = address.equals(named) ? announced : named;
        }
    }
}
