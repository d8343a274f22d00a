package dev.synod.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Passes connections on to a port on loopback, as a port forward or a proxy does, and breaks them on request.
 * Thread-safe.
 */
final class Forwarder implements AutoCloseable {
    /** The ends of a connection that see it close. The other end hears nothing any more. */
    enum Closed {
        BOTH_ENDS, SIDECAR_END, CLIENT_END
    }

    private record Connection(Socket client, Socket sidecar) {}

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final int target;
    private final Set<Connection> open = new HashSet<>();
    private final Set<Connection> hanging = new HashSet<>();
    private boolean broken;

    Forwarder(int target) throws IOException {
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Connection connection = new Connection(listener.accept(), new Socket());
                Thread.startVirtualThread(() -> forward(connection));
            }
        } catch (IOException closed) {
            repair();
        }
    }

    private void forward(Connection connection) {
        try {
            if (admit(connection)) {
                connection.sidecar().connect(new InetSocketAddress(listener.getInetAddress(), target));
                connection.sidecar().setTcpNoDelay(true);
                connection.client().setTcpNoDelay(true);
                Thread.startVirtualThread(() -> copy(connection, connection.sidecar(), connection.client()));
                copy(connection, connection.client(), connection.sidecar());
            }
        } catch (IOException refused) {
            end(connection);
        }
    }

    private synchronized boolean admit(Connection connection) {
        if (broken) {
            end(connection);
            return false;
        }
        return open.add(connection);
    }

    private void copy(Connection connection, Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // The same as the end of the stream.
        }
        end(connection);
    }

    private synchronized void end(Connection connection) {
        open.remove(connection);
        if (!hanging.contains(connection)) {
            shut(connection.client());
            shut(connection.sidecar());
        }
    }

    /** Breaks all connections, and closes new ones until {@link #repair}. */
    synchronized void breakAll(Closed closed) {
        broken = true;
        hanging.addAll(open);
        for (Connection connection : open) {
            if (closed != Closed.SIDECAR_END) {
                shut(connection.client());
            }
            if (closed != Closed.CLIENT_END) {
                shut(connection.sidecar());
            }
        }
    }

    /** Closes the other ends of broken connections, and forwards new ones. */
    synchronized void repair() {
        broken = false;
        List<Connection> ended = List.copyOf(hanging);
        hanging.clear();
        ended.forEach(this::end);
    }

    private static void shut(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return "the forwarder to port " + target;
    }

    @Override
    public void close() throws IOException {
        breakAll(Closed.BOTH_ENDS);
        listener.close();
    }
}
