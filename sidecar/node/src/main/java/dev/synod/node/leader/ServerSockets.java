package dev.synod.node.leader;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the listening sockets of the application in the tables of the kernel, which all containers of a pod
 * share. This needs no connection, and shows a restart however quick it was, because a new socket has a new
 * inode. Thread-safe.
 */
final class ServerSockets {
    private static final Logger LOG = LoggerFactory.getLogger(ServerSockets.class);
    /** A busy gate reads the tables at most this often. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final String LISTEN = "0A";
    private static final int LOCAL_COLUMN = 1;
    private static final int STATE_COLUMN = 3;
    private static final int INODE_COLUMN = 9;
    private static final int HEX = 16;

    /**
     * The result of one look.
     *
     * @param generation grows whenever a port has lost all its sockets, or has got its first one
     * @param inodes for each port, the sockets that serve the address of the pod
     * @param elsewhere the ports that have sockets on other addresses, such as loopback
     */
    record Seen(long generation, List<Set<String>> inodes, Set<Integer> elsewhere) {}

    private final List<Path> tables;
    private final List<InetSocketAddress> application;
    private Seen seen;
    private long seenNanos = System.nanoTime() - FRESH_NANOS;

    /** @param folder {@code /proc/net} */
    ServerSockets(Path folder, List<InetSocketAddress> application) {
        this.tables = List.of(folder.resolve("tcp"), folder.resolve("tcp6"));
        this.application = application;
        this.seen = new Seen(0, Collections.nCopies(application.size(), Set.of()), Set.of());
    }

    synchronized Seen look() {
        if (System.nanoTime() - seenNanos < FRESH_NANOS) {
            return seen;
        }
        try {
            Seen next = read(false);
            // A row can be missed while other sockets come and go, and gVisor lists them in any order.
            seen = next.generation == seen.generation && !next.inodes.contains(Set.of()) ? next : read(true);
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.debug("the sockets of the application cannot be read: {}", e.toString());
        }
        seenNanos = System.nanoTime();
        return seen;
    }

    private Seen read(boolean toTheEnd) throws IOException {
        List<Set<String>> inodes = new ArrayList<>();
        application.forEach(port -> inodes.add(new HashSet<>()));
        Set<Integer> elsewhere = new HashSet<>();
        for (Path table : tables) {
            for (String[] row : listening(table, toTheEnd)) {
                String local = row[LOCAL_COLUMN];
                int port = Integer.parseInt(local.substring(local.indexOf(':') + 1), HEX);
                InetAddress address = address(local.substring(0, local.indexOf(':')));
                int index = application.indexOf(new InetSocketAddress(
                        address.isAnyLocalAddress() ? application.getFirst().getAddress() : address, port));
                if (index >= 0) {
                    inodes.get(index).add(row[INODE_COLUMN]);
                } else {
                    elsewhere.add(port);
                }
            }
        }
        boolean isSame = true;
        for (int i = 0; i < inodes.size(); i++) {
            // A server may add and close some of its sockets, as nginx does with reuseport.
            isSame &= inodes.get(i).equals(seen.inodes.get(i))
                    || !Collections.disjoint(inodes.get(i), seen.inodes.get(i));
        }
        return new Seen(seen.generation + (isSame ? 0 : 1), inodes, elsewhere);
    }

    /** Linux lists listening sockets first. The rest can have many thousand rows. */
    private static List<String[]> listening(Path table, boolean toTheEnd) throws IOException {
        List<String[]> rows = new ArrayList<>();
        try (InputStream in = Files.newInputStream(table);
                var lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.US_ASCII))) {
            lines.readLine(); // the names of the columns
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] row = line.strip().split(" +", INODE_COLUMN + 2);
                if (row[STATE_COLUMN].equals(LISTEN)) {
                    rows.add(row);
                } else if (!toTheEnd) {
                    break;
                }
            }
        } catch (NoSuchFileException e) {
            return List.of(); // there is no IPv6, or this is not Linux
        }
        return rows;
    }

    /** The kernel prints each four bytes as a number in the byte order of the processor. */
    private static InetAddress address(String hex) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < hex.length(); at += 2 * Integer.BYTES) {
            bytes.putInt(Integer.parseUnsignedInt(hex, at, at + 2 * Integer.BYTES, HEX));
        }
        return InetAddress.getByAddress(bytes.array());
    }
}
