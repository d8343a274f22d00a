package dev.synod.node.leader;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A gate and a route in front of two ports. The test is the campaign, the application and the clients. */
final class TestPod implements TcpGate.Leadership, AutoCloseable {
    static final Duration LONG = Duration.ofHours(1);
    static final String REQUEST = "POST / HTTP/1.1\r\nContent-Length: 2\r\n\r\nhi";
    static final String ANSWER = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    static final String LAST_ANSWER = ANSWER.replace("OK\r\n", "OK\r\nConnection: close\r\n");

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
        loop = new GateLoop(connectionsMax, true);
        gate = new TcpGate(loop,
                application.stream().map(port -> (InetSocketAddress) port.getLocalSocketAddress()).toList(),
                sweep, this);
        route = new Route(loop, gate, link, 2 * connectionsMax, wait, sweep, LONG);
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

    Socket connectToApplication() throws IOException {
        return connect((InetSocketAddress) application.getFirst().getLocalSocketAddress());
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

    /** As the campaign does it. Returns when the gate has begun to drain. */
    CompletableFuture<Void> drain(Duration within) {
        token = 0;
        CompletableFuture<Void> drained = gate.drain(within);
        run(() -> {});
        return drained;
    }

    /** Waits for a task on the thread of the gate. */
    void run(Runnable task) {
        CompletableFuture.runAsync(task, loop).join();
    }

    static void send(Socket from, String text) throws IOException {
        from.getOutputStream().write(text.getBytes(US_ASCII));
    }

    static void expect(Socket at, String text) throws IOException {
        assertThat(at.getInputStream().readNBytes(text.length())).asString(US_ASCII).isEqualTo(text);
    }

    static void pass(Socket from, String text, Socket to) throws IOException {
        send(from, text);
        expect(to, text);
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
