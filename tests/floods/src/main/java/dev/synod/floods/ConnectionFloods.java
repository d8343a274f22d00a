package dev.synod.floods;

import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SidecarProcess.Port;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Floods of connections: idle ones, slow ones, and ones with unread answers. */
final class ConnectionFloods {
    private static final int HTTP_READS = 90;
    private static final int IDLE = 6_000;
    private static final int FRAME_HEADER_BYTES = 9;
    /** The type of the frame in which a server sends the reason for closing a connection (GOAWAY). */
    private static final int GOAWAY = 7;
    /** The beginning of each HTTP/2 connection: the preface, and an empty SETTINGS frame. */
    private static final byte[] HELLO =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.ISO_8859_1);

    private ConnectionFloods() {}

    static List<Flood> all() {
        return List.of(
                new Flood("http-reads", HTTP_READS + " pipelined reads of 0.7 MB, read 5 s late",
                        ConnectionFloods::httpReads),
                new Flood("probes", "64 slow and 8 unread connections to each probe port",
                        ConnectionFloods::probes),
                new Flood("idle", "6,000 idle gRPC connections", ConnectionFloods::idle));
    }

    private static Socket connect(int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private static byte[] get(String path) {
        return ("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    private static void closeAll(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private static void httpReads(Members members, Tally tally) throws IOException, InterruptedException {
        SidecarProcess target = members.target();
        try (Calls calls = new Calls(target, 1)) {
            calls.write("flood/http", Calls.random(700_000));
        }
        try (Socket socket = connect(target.port(Port.HTTP))) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(20));
            for (int i = 0; i < HTTP_READS; i++) {
                socket.getOutputStream().write(get("/v1/values/flood/http"));
            }
            Calls.hold(5);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            for (int i = 0; i < HTTP_READS; i++) {
                String answer = answer(in);
                if (!answer.startsWith("{\"key\":\"flood/http\"") || !answer.endsWith("}\n")) {
                    tally.wrong("answer " + i + " of the HTTP API is incomplete");
                    return;
                }
                tally.took();
            }
        } catch (IOException e) {
            tally.wrong(
                    "the HTTP API answered %s of %s reads: %s"
                            .formatted(tally.taken(), HTTP_READS, e.getMessage()));
        }
    }

    /** Reads the body of the next answer. */
    private static String answer(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the connection ended");
            }
            head.append((char) next);
        }
        String length = head.toString().replaceFirst("(?is).*\r\ncontent-length: *(\\d+).*", "$1");
        return new String(in.readNBytes(Integer.parseInt(length)), StandardCharsets.ISO_8859_1);
    }

    private static void idle(Members members, Tally tally) throws IOException, InterruptedException {
        List<SocketChannel> connections = new ArrayList<>();
        String[] endpoint = members.target().endpoint().split(":", -1);
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(endpoint[1]));
        try {
            for (int i = 0; i < IDLE; i++) {
                try {
                    SocketChannel connection = SocketChannel.open(address);
                    connections.add(connection);
                    connection.write(ByteBuffer.wrap(HELLO));
                } catch (IOException e) {
                    tally.refused("closed at once");
                }
            }
            Calls.hold(4);
            for (SocketChannel connection : connections) {
                String end = end(connection);
                if (end == null) {
                    tally.took();
                } else {
                    tally.refused(end);
                }
            }
        } finally {
            for (SocketChannel connection : connections) {
                connection.close();
            }
        }
    }

    /** Why the member closed a connection; null if it is open. */
    private static @Nullable String end(SocketChannel connection) {
        ByteBuffer read = ByteBuffer.allocate(4_096);
        boolean closed = false;
        try {
            connection.configureBlocking(false);
            int bytes = 1;
            while (bytes > 0) {
                bytes = connection.read(read);
            }
            closed = bytes < 0;
        } catch (IOException e) {
            closed = true;
        }
        read.flip();
        while (read.remaining() >= FRAME_HEADER_BYTES) {
            int length = read.getInt(read.position()) >>> 8;
            int type = read.get(read.position() + 3);
            read.position(read.position() + FRAME_HEADER_BYTES);
            if (length > read.remaining()) {
                break;
            }
            if (type == GOAWAY) {
                // The last stream and the code, four bytes each, come before the text.
                return "closed: "
                        + StandardCharsets.UTF_8.decode(read.slice(read.position() + 8, length - 8));
            }
            read.position(read.position() + length);
        }
        return closed ? "closed" : null;
    }

    private static void probes(Members members, Tally tally) throws IOException, InterruptedException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (SidecarProcess member : members.flooded()) {
                for (int i = 0; i < 8; i++) {
                    Socket socket = connect(member.port(Port.PROBES));
                    sockets.add(socket);
                    Thread.ofVirtual().start(() -> askForever(socket));
                }
            }
            for (int second = 0; second < 6; second++) {
                for (SidecarProcess member : members.flooded()) {
                    for (int i = 0; i < 64; i++) {
                        Socket socket = connect(member.port(Port.PROBES));
                        sockets.add(socket);
                        socket.getOutputStream().write('G');
                        tally.took();
                    }
                }
                Calls.hold(1);
            }
        } finally {
            closeAll(sockets);
        }
    }

    /** Sends requests and reads no answers, until the connection ends. */
    private static void askForever(Socket socket) {
        byte[] request = get("/v1/elections/x/is-leader");
        try {
            while (true) {
                socket.getOutputStream().write(request);
            }
        } catch (IOException e) {
            return; // closed by the member, or at the end of the flood
        }
    }
}
