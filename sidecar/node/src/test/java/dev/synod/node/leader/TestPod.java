package dev.synod.node.leader;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A gate and a route in front of two ports. The test is the campaign, the application and the clients. */
final class TestPod implements TcpGate.Leadership, AutoCloseable {
    static final Duration LONG = Duration.ofHours(1);

    private static final int PATIENCE_MILLIS = 60_000;
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    final GateLoop loop;
    final TcpGate gate;
    final Route route;
    final LinkHandshake link = new LinkHandshake();
    final InetSocketAddress linkAddress;
    volatile boolean hasGuarantee = true;
    volatile long token = 1;
    volatile boolean isSameServer = true;

    private final List<ServerSocket> application = new ArrayList<>();
    private final InetSocketAddress gateAddress;
    private final List<InetSocketAddress> routeAddresses = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final Thread thread;

    TestPod(int connectionsMax, Duration sweep, Duration wait) throws IOException {
        for (int i = 0; i < 2; i++) {
            application.add(new ServerSocket(0, 100, ANY.getAddress()));
            application.getLast().setSoTimeout(PATIENCE_MILLIS);
        }
        loop = new GateLoop(connectionsMax);
        gate = new TcpGate(loop,
                application.stream().map(port -> (InetSocketAddress) port.getLocalSocketAddress()).toList(),
                sweep, this);
        route = new Route(loop, gate, link, wait, sweep);
        loop.add(gate);
        loop.add(route);
        gateAddress = loop.listen(ANY, client -> gate.accept(client, 0));
        linkAddress = loop.listen(ANY, client -> gate.acceptLink(client, link));
        routeAddresses.add(loop.listen(ANY, client -> route.accept(client, 0)));
        routeAddresses.add(loop.listen(ANY, client -> route.accept(client, 1)));
        thread = Thread.ofPlatform().start(loop::run);
    }

    @Override
    public boolean mayForward() {
        return hasGuarantee;
    }

    @Override
    public long token() {
        return hasGuarantee ? token : 0;
    }

    @Override
    public boolean isSameServer() {
        return isSameServer;
    }

    Socket connectToGate() throws IOException {
        return connect(gateAddress);
    }

    Socket connectToRoute(int port) throws IOException {
        return connect(routeAddresses.get(port));
    }

    Socket connect(InetSocketAddress address) throws IOException {
        return own(new Socket(address.getAddress(), address.getPort()));
    }

    /** The application's side of the next connection. */
    Socket accept(int port) throws IOException {
        return own(application.get(port).accept());
    }

    private Socket own(Socket socket) throws IOException {
        sockets.add(socket);
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    void follow(Announcement leader) {
        loop.execute(() -> route.follow(leader));
    }

    Announcement announcement(long ofLeader) {
        return new Announcement(ofLeader, linkAddress, link.key());
    }

    @Override
    public void close() throws IOException {
        loop.stop();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (ServerSocket port : application) {
            port.close();
        }
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
