package dev.synod.testkit.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A proxy before one port of a member, to which peers or clients connect. A link that is cut transfers
 * nothing in either direction, but stays open, as in a network that loses packets. After {@link #heal}, the
 * data that waited is transferred. Thread-safe.
 */
public final class LinkProxy implements AutoCloseable {
    /** Finds the member to which a connection belongs. */
    public interface Dialer {
        /** Returns the name of the member that opened the connection; null if it was none. */
        @Nullable
        String of(int dialedFrom, int dialedTo);
    }

    /** The ends of a connection that see it close. */
    public enum Ends {
        BOTH, DIALER, TARGET, NONE
    }

    private record Link(Socket from, Socket to) {
        void close(Ends ends) {
            if (ends == Ends.BOTH || ends == Ends.DIALER) {
                close(from);
            }
            if (ends == Ends.BOTH || ends == Ends.TARGET) {
                close(to);
            }
        }

        private static void close(Socket socket) {
            try {
                socket.close();
            } catch (IOException e) {
                // Nobody uses the socket any more.
            }
        }
    }

    private static final int PIECE_BYTES = 64 << 10;

    private final ServerSocket listening;
    private final int targetPort;
    private final Dialer dialer;
    private final Set<Link> open = new HashSet<>();
    private final Set<Link> dropped = new HashSet<>();
    private final Set<String> cut = new HashSet<>();
    private boolean refusing;
    private volatile boolean closed;

    /**
     * Listens on any port of loopback.
     *
     * @param targetPort the port of the member
     * @param dialer finds the member that opened a connection
     * @throws IOException if no port is free
     */
    public LinkProxy(int targetPort, Dialer dialer) throws IOException {
        this.listening = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
        this.targetPort = targetPort;
        this.dialer = dialer;
        Thread.ofVirtual().name("proxy-" + targetPort).start(this::accept);
    }

    /** Listens on any port of loopback. All connections belong to the member with the empty name. */
    public LinkProxy(int targetPort) throws IOException {
        this(targetPort, (_, _) -> null);
    }

    /** Returns the port to connect to. */
    public int port() {
        return listening.getLocalPort();
    }

    /** Cuts the links that {@code member} has opened or will open to this proxy. */
    public synchronized void cut(String member) {
        cut.add(member);
    }

    /**
     * Breaks all open connections, and closes new ones until {@link #heal}.
     *
     * @param ends the ends that see their connection close; the others receive nothing any more
     */
    public synchronized void drop(Ends ends) {
        refusing = true;
        dropped.addAll(open);
        open.forEach(link -> link.close(ends));
    }

    /** Restores all links that are cut, and closes the remaining ends of those that were dropped. */
    public synchronized void heal() {
        refusing = false;
        cut.clear();
        dropped.forEach(link -> link.close(Ends.BOTH));
        dropped.clear();
        notifyAll();
    }

    private void accept() {
        while (!closed) {
            try {
                Link link = new Link(listening.accept(), new Socket());
                if (admit(link)) {
                    Thread.ofVirtual().start(() -> forward(link));
                }
            } catch (IOException e) {
                return; // closed
            }
        }
    }

    private synchronized boolean admit(Link link) {
        if (refusing || closed) {
            link.close(Ends.BOTH);
            return false;
        }
        return open.add(link);
    }

    private void forward(Link link) {
        String name = Objects.requireNonNullElse(dialer.of(link.from.getPort(), port()), "");
        try {
            awaitPassage(name, link);
            link.to.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort), 1_000);
            link.from.setTcpNoDelay(true);
            link.to.setTcpNoDelay(true);
            Thread.ofVirtual().start(() -> pump(name, link, link.to, link.from));
            pump(name, link, link.from, link.to);
        } catch (IOException e) {
            end(link); // nobody listens there, so the peer sees what it would see without a proxy
        }
    }

    private void pump(String name, Link link, Socket from, Socket to) {
        byte[] piece = new byte[PIECE_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
                awaitPassage(name, link);
                out.write(piece, 0, read);
            }
            awaitPassage(name, link);
        } catch (IOException e) {
            // One end has closed; the other one is closed below.
        }
        end(link);
    }

    private synchronized void awaitPassage(String name, Link link) throws InterruptedIOException {
        try {
            while (cut.contains(name) || dropped.contains(link)) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private synchronized void end(Link link) {
        open.remove(link);
        if (!dropped.contains(link)) {
            link.close(Ends.BOTH);
        }
    }

    @Override
    public String toString() {
        return "the proxy to port " + targetPort;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        drop(Ends.BOTH);
        heal();
        listening.close();
    }
}
