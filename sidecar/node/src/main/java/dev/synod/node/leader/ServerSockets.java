package dev.synod.node.leader;

import java.io.IOException;
import java.net.InetSocketAddress;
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
    /** It pauses longer after a slow read, but not for as long as the restart of a container takes. */
    private static final int PAUSE_FACTOR = 20;
    private static final long FRESH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /** Lists all listening sockets of the pod. */
    interface Kernel {
        List<ListeningSockets.Listener> listeners() throws IOException;
    }

    /**
     * The result of one look.
     *
     * @param generation grows whenever a port has lost all its sockets, or has got its first one
     * @param inodes for each port, the sockets that serve the address of the pod
     * @param elsewhere the ports that have sockets on other addresses, such as loopback
     */
    record Seen(long generation, List<Set<String>> inodes, Set<Integer> elsewhere) {}

    private final Kernel kernel;
    private final List<InetSocketAddress> application;
    private Seen seen;
    private long freshUntilNanos = System.nanoTime();

    ServerSockets(Kernel kernel, List<InetSocketAddress> application) {
        this.kernel = kernel;
        this.application = application;
        this.seen = new Seen(0, Collections.nCopies(application.size(), Set.of()), Set.of());
    }

    synchronized Seen look() {
        long beganNanos = System.nanoTime();
        if (beganNanos - freshUntilNanos < 0) {
            return seen;
        }
        try {
            Seen next = read();
            // A row can be missed while other sockets come and go.
            seen = next.generation == seen.generation ? next : read();
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.debug("the sockets of the application cannot be read: {}", e.toString());
        }
        long endedNanos = System.nanoTime();
        freshUntilNanos = endedNanos
                + Math.clamp(PAUSE_FACTOR * (endedNanos - beganNanos), FRESH_NANOS, FRESH_NANOS_MAX);
        return seen;
    }

    private Seen read() throws IOException {
        List<Set<String>> inodes = new ArrayList<>();
        application.forEach(port -> inodes.add(new HashSet<>()));
        Set<Integer> elsewhere = new HashSet<>();
        for (ListeningSockets.Listener listener : kernel.listeners()) {
            InetSocketAddress local = listener.address();
            int index = application.indexOf(local.getAddress().isAnyLocalAddress()
                    ? new InetSocketAddress(application.getFirst().getAddress(), local.getPort())
                    : local);
            if (index >= 0) {
                inodes.get(index).add(listener.inode());
            } else {
                elsewhere.add(local.getPort());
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
}
