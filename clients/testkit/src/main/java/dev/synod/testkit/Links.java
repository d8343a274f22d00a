package dev.synod.testkit;

import dev.synod.node.core.HostPort;
import dev.synod.node.core.Resolver;
import dev.synod.testkit.link.LinkProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The network between members. Each member reaches each other one through a separate proxy, so that a link
 * can be cut whichever side opened it.
 */
final class Links implements AutoCloseable {
    /** The names of the members at both ends of a link. */
    private record Ends(String dialing, String dialed) {}

    private static final int PORT = 7_401; // only a part of the address; nobody listens there

    private final Map<Ends, LinkProxy> proxies = new HashMap<>();

    /** The port of a member for the port of each proxy that leads to it. */
    private final Map<Integer, Integer> targets = new ConcurrentHashMap<>();

    /** Returns the address of a member in the configuration. */
    static String address(String name) {
        return name + ":" + PORT;
    }

    /** Returns how the member {@code dialing} finds its peers, after {@link #open}. */
    Resolver from(String dialing) {
        return new Resolver() {
            @Override
            public InetSocketAddress resolve(HostPort address) throws UnknownHostException {
                LinkProxy proxy = proxy(new Ends(dialing, address.host()));
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), proxy.port());
            }

            @Override
            public InetSocketAddress behind(InetSocketAddress resolved) {
                return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"),
                        targets.getOrDefault(resolved.getPort(), resolved.getPort()));
            }
        };
    }

    private synchronized LinkProxy proxy(Ends ends) throws UnknownHostException {
        LinkProxy proxy = proxies.get(ends);
        if (proxy == null) {
            throw new UnknownHostException(ends.dialed());
        }
        return proxy;
    }

    /** Opens the links from all other members to one that listens on {@code port}. */
    synchronized void open(String dialed, int port, List<String> others) throws IOException {
        for (String dialing : others) {
            if (!dialing.equals(dialed)) {
                LinkProxy proxy = new LinkProxy(port, (from, to) -> dialing);
                proxies.put(new Ends(dialing, dialed), proxy);
                targets.put(proxy.port(), port);
            }
        }
    }

    /** Cuts all links of a member, in both directions. */
    synchronized void cut(String name) {
        proxies.forEach((ends, proxy) -> {
            if (ends.dialing().equals(name) || ends.dialed().equals(name)) {
                proxy.cut(ends.dialing());
            }
        });
    }

    /** Heals all links. */
    synchronized void heal() {
        proxies.values().forEach(LinkProxy::heal);
    }

    @Override
    public synchronized void close() throws IOException {
        for (LinkProxy proxy : proxies.values()) {
            proxy.close();
        }
    }
}
