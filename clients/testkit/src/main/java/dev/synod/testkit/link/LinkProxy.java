package dev.synod.testkit.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A proxy before the port of one member, to which its peers connect. A link that is cut transfers nothing in
 * either direction, but stays open, as in a network that loses packets. After {@link #heal}, the data that
 * waited is transferred.
 */
public final class LinkProxy implements AutoCloseable {
    /** Finds the member to which a connection belongs. */
    public interface Dialer {
        /** Returns the name of the member that opened the connection; null if it was none. */
        @Nullable
        String of(int dialedFrom, int dialedTo);
    }

    private static final int PIECE_BYTES = 64 << 10;

    private final ServerSocket listening;
    private final int targetPort;
    private final Dialer dialer;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Set<String> cut = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * Listens on loopback.
     *
     * @param port the port to listen on; 0 for any
     * @param targetPort the port of the member
     * @param dialer finds the member that opened a connection
     * @throws IOException if the port cannot be used
     */
    public LinkProxy(int port, int targetPort, Dialer dialer) throws IOException {
        this.listening = new ServerSocket(port, 64, InetAddress.getLoopbackAddress());
        this.targetPort = targetPort;
        this.dialer = dialer;
        Thread.ofVirtual().name("proxy-" + port).start(this::accept);
    }

    /** Returns the port to connect to. */
    public int port() {
        return listening.getLocalPort();
    }

    /** Cuts the links that {@code member} has opened or will open to this proxy. */
    public void cut(String member) {
        cut.add(member);
    }

    /** Restores all links. */
    public void heal() {
        cut.clear();
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void accept() {
        while (!closed) {
            try {
                Socket from = listening.accept();
                open.add(from);
                Thread.ofVirtual().start(() -> link(from));
            } catch (IOException e) {
                return; // closed
            }
        }
    }

    private void link(Socket from) {
        String member = dialer.of(from.getPort(), port());
        String name = member == null ? "" : member;
        Socket to = new Socket();
        open.add(to);
        try {
            awaitPassage(name);
            to.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort), 1_000);
            from.setTcpNoDelay(true);
            to.setTcpNoDelay(true);
            Thread back = Thread.ofVirtual().start(() -> pump(name, to, from));
            pump(name, from, to);
            back.join();
        } catch (IOException e) {
            close(from); // nobody listens there, so the peer sees what it would see without a proxy
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            close(from);
            close(to);
            open.remove(from);
            open.remove(to);
        }
    }

    private void pump(String name, Socket from, Socket to) {
        byte[] piece = new byte[PIECE_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
                awaitPassage(name);
                out.write(piece, 0, read);
                out.flush();
            }
            awaitPassage(name);
        } catch (IOException e) {
            // One end has closed; the other one is closed below.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        close(from);
        close(to);
    }

    private void awaitPassage(String name) throws InterruptedException {
        if (!cut.contains(name)) {
            return;
        }
        lock.lock();
        try {
            while (cut.contains(name) && !closed) {
                changed.await();
            }
        } finally {
            lock.unlock();
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // Nobody uses the socket any more.
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        listening.close();
        heal();
        open.forEach(LinkProxy::close);
    }
}
