package dev.synod.node.core;

import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/**
 * Looks up an address of the configuration. It is called for each new connection, on a thread that may block
 * unless the address {@linkplain HostPort#isLiteral needs no look-up}.
 */
@FunctionalInterface
public interface Resolver {
    /** Uses the name service of this machine. */
    Resolver SYSTEM = HostPort::resolve;

    /**
     * Returns the address to connect to.
     *
     * @param address the address in the configuration
     * @throws UnknownHostException if the host is unknown; the member tries again later
     */
    InetSocketAddress resolve(HostPort address) throws UnknownHostException;

    /** Returns the address on which a member listens, if {@link #resolve} has returned that of a proxy. */
    default InetSocketAddress behind(InetSocketAddress resolved) {
        return resolved;
    }
}
