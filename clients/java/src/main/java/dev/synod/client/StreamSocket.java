package dev.synod.client;

import dev.synod.claim.Disconnect;
import dev.synod.coordination.v1.ClientSocket;
import io.grpc.Attributes;
import io.grpc.Grpc;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The socket of the stream of a session, as its {@link Disconnect} needs it. Used on the loop. */
final class StreamSocket implements Disconnect.Owner {
    /** The kernel answers at once on loopback, unless it drops the attempt. */
    private static final int CONNECT_MILLIS_MAX = 10;

    private final Client client;
    private final Consumer<Boolean> decision;
    private @Nullable SocketAddress sidecar;

    StreamSocket(Client client, Consumer<Boolean> decision) {
        this.client = client;
        this.decision = decision;
    }

    /** Returns the socket that the client names on this call, and reports it to {@code disconnect}. */
    @Nullable
    ClientSocket name(Attributes call, Disconnect disconnect) {
        ClientSocket named = client.link().socket(call);
        if (named != null) {
            sidecar = call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            disconnect.socketNamed();
        }
        return named;
    }

    @Override
    public long nowNanos() {
        return client.time().nanos();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        return client.loop().cancellable(task, delayNanos);
    }

    /** The state of a gRPC channel would not do: it is the same if a living sidecar closes the connection. */
    @Override
    public boolean isRefused() {
        try {
            if (sidecar instanceof InetSocketAddress port) {
                try (var socket = new Socket(Proxy.NO_PROXY)) {
                    socket.connect(port, CONNECT_MILLIS_MAX);
                }
                return false;
            }
            Path file = Path.of(String.valueOf(sidecar));
            if (Files.notExists(file)) {
                return true;
            }
            try (var socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
                socket.configureBlocking(false);
                socket.connect(UnixDomainSocketAddress.of(file));
            }
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }

    @Override
    public void decided(boolean keepsGuarantee) {
        decision.accept(keepsGuarantee);
    }
}
