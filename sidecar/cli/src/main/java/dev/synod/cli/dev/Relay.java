package dev.synod.cli.dev;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Passes TCP connections on to members. It changes no byte, so all checks of a member apply. Each direction
 * of a connection has one buffer, and reads only when that is written. Thread-safe.
 */
final class Relay implements AutoCloseable {
    private static final int BUFFER_BYTES = 8 << 10;

    private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
    private final int connectionsMax;
    private final Semaphore places;
    private final Consumer<String> warnings;
    private final AtomicBoolean warnedOfLimit = new AtomicBoolean();

    Relay(int connectionsMax, Consumer<String> warnings) {
        this.connectionsMax = connectionsMax;
        this.places = new Semaphore(connectionsMax);
        this.warnings = warnings;
    }

    /** Listens on an address, and returns its port. */
    int listen(InetSocketAddress address, InetSocketAddress member) throws IOException {
        var listener = new ServerSocket();
        listeners.add(listener);
        listener.bind(address, connectionsMax);
        Thread.ofVirtual().name("relay").start(() -> acceptAll(listener, member));
        return listener.getLocalPort();
    }

    private void acceptAll(ServerSocket listener, InetSocketAddress member) {
        while (!listener.isClosed()) {
            try {
                admit(listener.accept(), member);
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    warnings.accept("a published port cannot accept a connection: " + e.getMessage());
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                }
            }
        }
    }

    private void admit(Socket client, InetSocketAddress member) throws IOException {
        if (places.tryAcquire()) {
            Thread.ofVirtual().name("relay-answers").start(() -> serve(client, member));
            return;
        }
        if (!warnedOfLimit.getAndSet(true)) {
            warnings.accept("the published ports refuse more than %s connections; close unused clients"
                    .formatted(connectionsMax));
        }
        client.close();
    }

    private void serve(Socket client, InetSocketAddress address) {
        try (client; Socket member = new Socket(Proxy.NO_PROXY)) {
            client.setKeepAlive(true);
            client.setTcpNoDelay(true);
            member.setTcpNoDelay(true);
            member.connect(address);
            Thread.ofVirtual().name("relay-requests").start(() -> passRequests(client, member));
            copy(member, client);
        } catch (IOException e) {
            // one side is gone, and the other one sees its connection close
        } finally {
            places.release();
        }
    }

    /** The member must see the end at once, because it then cancels the calls of the client. */
    private static void passRequests(Socket client, Socket member) {
        try {
            try {
                copy(client, member);
            } finally {
                member.shutdownOutput(); // not closed, because its last answer may be on the way
            }
        } catch (IOException e) {
            // the other direction ends too, and closes both sockets
        }
    }

    private static void copy(Socket from, Socket to) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        InputStream in = from.getInputStream();
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            to.getOutputStream().write(buffer, 0, count);
        }
    }

    /** Stops listening. Open connections end with their members. */
    @Override
    public void close() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
    }
}
