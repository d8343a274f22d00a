package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Opens ports of 127.0.0.1 on the other addresses of this machine, where a container gets the connections
 * from its host. It listens on each address, because 0.0.0.0 would conflict with the ports of the members.
 */
final class PublishedPorts implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 1_024;

    private final Console console;
    private final Relay relay;

    PublishedPorts(Console console) {
        this.console = console;
        this.relay = new Relay(CONNECTIONS_MAX, console::warn);
    }

    /** The IPv4 addresses of this machine, except loopback. */
    static List<InetAddress> addresses() throws SocketException {
        return NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .distinct().toList();
    }

    void open(List<InetAddress> addresses, List<Integer> ports) {
        if (addresses.isEmpty()) {
            console.warn("--publish has no effect, because this machine has no IPv4 address except loopback");
            return;
        }
        addresses.forEach(address -> ports.forEach(port -> listen(address, port)));
        console.warn("""
                the ports %s are published on %s without TLS. Without access rules, everybody who reaches \
                them has full access. Pass them only to the loopback of the host, as with docker run -p \
                127.0.0.1:7400:7400""".formatted(
                ports.stream().map(port -> Integer.toString(port)).collect(Collectors.joining(", ")),
                addresses.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(", "))));
    }

    private void listen(InetAddress address, int port) {
        try {
            relay.listen(new InetSocketAddress(address, port),
                    new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
        } catch (IOException e) {
            throw new CommandException(ExitStatus.UNAVAILABLE,
                    "port %s cannot be published on %s: %s; stop the program that uses it"
                            .formatted(port, address.getHostAddress(), e.getMessage()),
                    e);
        }
    }

    @Override
    public void close() throws IOException {
        relay.close();
    }
}
