package dev.synod.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.synod.node.testing.PortBlock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A server that knows nothing of Synod. It answers each line and each request for /name with its name, one
 * for /healthz with its status, and the line {@code flood} with bytes without an end.
 */
final class GatedApplication implements AutoCloseable {
    static final int SOCKET_BYTES = 16 << 10;
    static final String HEAD = "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n";

    final List<String> lines = new CopyOnWriteArrayList<>();
    /** The connections that have sent a line and have not ended. */
    final AtomicInteger clients = new AtomicInteger();
    final AtomicLong flooded = new AtomicLong();
    volatile int status = 200;
    private final String name;
    private final PortBlock block = PortBlock.reserve();
    private ServerSocket server;
    private Thread accepting;

    GatedApplication(String name, String address) throws IOException {
        this.name = name;
        this.server = new ServerSocket(port(), 1_024, InetAddress.ofLiteral(address));
        start(server);
    }

    private void start(ServerSocket port) {
        accepting = Thread.startVirtualThread(() -> accept(port));
    }

    /** Listens on a new socket at once, as a new process would. */
    void restart() throws IOException, InterruptedException {
        server.close();
        accepting.join();
        server = new ServerSocket(port(), 1_024, server.getInetAddress());
        start(server);
    }

    int port() {
        return block.ports().getFirst();
    }

    private void accept(ServerSocket port) {
        try {
            while (true) {
                Socket socket = port.accept();
                Thread.startVirtualThread(() -> serve(socket));
            }
        } catch (IOException e) {
            // The test has closed the port.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setSendBufferSize(SOCKET_BYTES);
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            String first = in.readLine();
            if ("GET /healthz HTTP/1.1".equals(first)) {
                socket.getOutputStream().write(("HTTP/1.1 " + status + " Status\r\n\r\n").getBytes(US_ASCII));
            } else if ("GET /name HTTP/1.1".equals(first)) {
                for (String line = first; line != null; line = in.readLine()) {
                    if (line.isEmpty()) {
                        socket.getOutputStream().write((HEAD + name).getBytes(US_ASCII));
                    } else {
                        lines.add(line);
                    }
                }
            } else if (first != null) {
                converse(first, in, socket.getOutputStream());
            }
        } catch (IOException e) {
            // The gate has reset the connection.
        }
    }

    private void converse(String first, BufferedReader in, OutputStream out) throws IOException {
        clients.incrementAndGet();
        try {
            byte[] piece = new byte[4 << 10];
            while (first.equals("flood")) {
                out.write(piece);
                flooded.addAndGet(piece.length);
            }
            for (String line = first; line != null; line = in.readLine()) {
                lines.add(line);
                out.write((name + "\n").getBytes(US_ASCII));
            }
        } finally {
            clients.decrementAndGet();
        }
    }

    /** Accepts no more connections, and keeps the open ones. */
    @Override
    public void close() throws IOException {
        server.close();
        block.close();
    }
}
