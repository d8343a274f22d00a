package dev.synod.node.core;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A host name or IP address, and a port.
 *
 * @param host the host, without brackets
 * @param port the port; 0 selects a free one
 */
public record HostPort(String host, int port) {
    private static final int PORT_MAX = 65_535;

    /** Parses {@code host:port} or {@code [address]:port}; returns null for any other text. */
    public static @Nullable HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1) {
            return null;
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            return null;
        }
        String digits = text.substring(colon + 1);
        if (host.isBlank() || !digits.matches("\\d{1,5}") || Integer.parseInt(digits) > PORT_MAX) {
            return null;
        }
        return new HostPort(host, Integer.parseInt(digits));
    }

    /** Parses an IP address with a port, without a name server; returns null for any other text. */
    public static @Nullable InetSocketAddress literal(String text) {
        HostPort parsed = parse(text);
        try {
            return parsed == null
                    ? null
                    : new InetSocketAddress(InetAddress.ofLiteral(parsed.host), parsed.port);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** The opposite of {@link #literal}, with one text for each address; empty if it has no IP address. */
    public static String text(@Nullable SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet) || inet.isUnresolved()) {
            return "";
        }
        String host = inet.getAddress().getHostAddress();
        boolean needsScope = inet.getAddress().isLinkLocalAddress();
        return new HostPort(needsScope ? host : host.split("%", 2)[0], inet.getPort()).toString();
    }

    /** Whether this is a loopback address, regardless of any name server. */
    public boolean isLoopback() {
        if (host.toLowerCase(Locale.ROOT).equals("localhost")) {
            return true;
        }
        try {
            return isLiteral() && InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Whether the host is an IP address, which needs no name server. */
    public boolean isLiteral() {
        return host.indexOf(':') >= 0 || host.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    }

    /** Looks up the address. May block unless {@link #isLiteral}. */
    public InetSocketAddress resolve() throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByName(host), port);
    }

    /** An address whose host name will be looked up later. */
    public InetSocketAddress unresolved() {
        return InetSocketAddress.createUnresolved(host, port);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
