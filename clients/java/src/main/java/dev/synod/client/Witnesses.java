package dev.synod.client;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The UDP sockets by which a sidecar tells a broken connection from the death of this process: the kernel
 * closes them with the process. They carry no data. Any thread may use this class.
 */
final class Witnesses implements AutoCloseable {
    private final Map<InetAddress, DatagramChannel> byAddress = new HashMap<>();
    private boolean closed;

    /** Returns the port of the witness at this address; empty if none can be bound. */
    synchronized OptionalInt port(InetAddress address) {
        if (closed) {
            return OptionalInt.empty();
        }
        try {
            DatagramChannel witness = byAddress.get(address);
            if (witness == null) {
                witness = DatagramChannel.open(address instanceof Inet4Address
                        ? StandardProtocolFamily.INET
                        : StandardProtocolFamily.INET6);
                byAddress.put(address, witness);
            }
            if (witness.getLocalAddress() == null) {
                witness.bind(new InetSocketAddress(address, 0));
            }
            return OptionalInt.of(((InetSocketAddress) witness.getLocalAddress()).getPort());
        } catch (IOException | UnsupportedOperationException refused) {
            return OptionalInt.empty(); // the session then outlasts this process by its TTL
        }
    }

    /** Call when no work runs any more. */
    @Override
    public synchronized void close() {
        closed = true;
        for (DatagramChannel witness : byAddress.values()) {
            try {
                witness.close();
            } catch (IOException failure) {
                Callbacks.report(failure);
            }
        }
    }
}
