package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.node.core.HostPort;
import dev.synod.state.tree.Paths;
import java.util.ArrayList;
import java.util.List;

/**
 * A connection string of ZooKeeper's clients.
 *
 * @param hosts tried in this order
 * @param chroot node below which all paths are; empty for the root
 */
record ServerAddress(List<HostPort> hosts, String chroot) {
    private static final int PORT = 2_181;

    /** Reads a text such as {@code 127.0.0.1:2181,127.0.0.1:2182/chroot}. */
    static ServerAddress parse(String text) {
        int slash = text.indexOf('/');
        List<HostPort> hosts = new ArrayList<>();
        for (String part : (slash < 0 ? text : text.substring(0, slash)).split(",", -1)) {
            String host = part.strip();
            boolean hasPort = host.lastIndexOf(':') > host.lastIndexOf(']');
            HostPort parsed = HostPort.parse(hasPort ? host : host + ":" + PORT);
            if (parsed == null || parsed.port() == 0) {
                throw new CommandException(ExitStatus.USAGE, """
                        the address of a ZooKeeper server is '%s'; it must be HOST:PORT, several separated \
                        by commas, and may end with a node such as /app"""
                        .formatted(text));
            }
            hosts.add(parsed);
        }
        String node = slash < 0 ? "" : text.substring(slash);
        String chroot = node.endsWith("/") ? node.substring(0, node.length() - 1) : node;
        if (!chroot.isEmpty() && (chroot.equals(Paths.ROOT) || !Paths.isValid(chroot))) {
            throw new CommandException(ExitStatus.USAGE, """
                    the address of a ZooKeeper server ends with '%s'; it must be a node such as /app, or \
                    nothing"""
                    .formatted(node));
        }
        return new ServerAddress(List.copyOf(hosts), chroot);
    }

    /** The whole path of a node that a user named; without its slash, it would be beside the chroot. */
    String path(String path) {
        if (!path.startsWith(Paths.ROOT)) {
            throw new CommandException(ExitStatus.USAGE,
                    "'" + path + "' is not a valid path: it must begin with /");
        }
        return chroot.isEmpty() ? path : path.equals("/") ? chroot : chroot + path;
    }

    /** The path of a node as the user sees it. */
    String shown(String path) {
        return path.length() == chroot.length() ? "/" : path.substring(chroot.length());
    }
}
