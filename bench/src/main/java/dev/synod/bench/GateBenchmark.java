package dev.synod.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.launcher.Await;
import dev.synod.launcher.Credentials;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Compares the latency and the rate of an agent's gate with those of HAProxy, and measures its memory when
 * all its buffers are full. {@code bench/run --gate} starts this in a separate network namespace, where all
 * ports are free.
 */
public final class GateBenchmark {
    private static final String HOST = "127.0.0.1";
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral(HOST);
    private static final int DIRECT = 8_080;
    private static final int HAPROXY = 8_081;
    private static final int GATE = 7_405;
    /**
     * The second port of the application sends or reads without an end. These follow the three ports above.
     */
    private static final int DOWNLOAD_OFFSET = 10;
    private static final Duration DOWNLOAD_TIME = Duration.ofSeconds(2);
    private static final Duration ROUND_TRIP = Duration.ofMillis(20);
    private static final int DOWNLOAD_ROUNDS = 3;
    private static final double RATE_RATIO_MIN = 0.5;
    private static final int GOALS = 8;
    private static final int ROUNDS = 9;
    private static final int EXCHANGES = 5_000;
    private static final int MESSAGE_BYTES = 256;
    private static final int CONNECTIONS = 1_000;
    private static final int IDLE_CLIENTS = 200;
    private static final int IDLE_CLIENT_BYTES = 300_000;
    private static final int SOCKET_BYTES = 8 << 10;
    private static final double RATIO_MAX = 2;
    /** The default memory limit of an injected agent with a gate. */
    private static final double MEMORY_MIB_MAX = 384;
    /** What {@code ss} reports for a socket: received, reserved and unsent bytes. */
    private static final Pattern SOCKET_MEMORY = Pattern.compile("skmem:\\(r(\\d+),.*,f(\\d+),w(\\d+),");

    private GateBenchmark() {}

    /**
     * Runs the benchmark.
     *
     * @param arguments an empty working folder, a folder distribution of Synod, and the program haproxy
     */
    public static void main(String[] arguments) {
        try {
            int failed = run(Path.of(arguments[0]), Distribution.in(arguments[1]), arguments[2]);
            System.out.printf(Locale.ROOT, "%n%d passed, %d failed%n", GOALS - failed, failed);
            System.exit(Integer.signum(failed));
        } catch (Exception e) {
            Main.brokeOff("bench/run --gate", e);
        }
    }

    /** Returns the number of goals that were missed. */
    private static int run(Path work, Distribution synod, String program) throws Exception {
        Process haproxy = startHaproxy(work, program);
        try (var application = new ServerSocket();
                var source = new ServerSocket(DIRECT + DOWNLOAD_OFFSET, CONNECTIONS);
                var member =
                        new SidecarProcess(synod, work.resolve("member"), new Credentials.None(), List.of());
                var agent = new SidecarProcess(synod, work.resolve("agent"), new Credentials.None(),
                        List.of("--form=agent", "--members=" + member.peerAddress(), "--election=bench",
                                "--pod-uid=bench", "--pod-address=" + HOST,
                                "--leader-port=" + DIRECT + "," + (DIRECT + DOWNLOAD_OFFSET)))) {
            application.setReceiveBufferSize(SOCKET_BYTES);
            application.bind(new InetSocketAddress(LOOPBACK, DIRECT), CONNECTIONS);
            Thread.ofPlatform().daemon().start(() -> serve(application, GateBenchmark::answer));
            Thread.ofPlatform().daemon().start(() -> serve(source, GateBenchmark::pour));
            member.start(new Distribution.Start.Shipped());
            SidecarProcess.formCluster(List.of(member));
            agent.start(new Distribution.Start.Shipped());
            Await.until("the gate and HAProxy to forward", Duration.ofMillis(100),
                    () -> answers(GATE) && answers(HAPROXY));
            DelayedLink.start(ROUND_TRIP);
            String far = "with a round trip of %s ms".formatted(ROUND_TRIP.toMillis());
            List<Boolean> met = List.of(latency(),
                    transfer(LOOPBACK, false, "on loopback"), transfer(LOOPBACK, true, "on loopback"),
                    transfer(DelayedLink.FAR, false, far), transfer(DelayedLink.FAR, true, far),
                    uploadBesideIdleClients(far),
                    transfer(DelayedLink.FAR, true, far + ", after these have left"), memory(agent));
            return Collections.frequency(met, false);
        } finally {
            haproxy.destroyForcibly();
        }
    }

    private static Process startHaproxy(Path work, String program) throws IOException {
        Path folder = Files.createDirectories(work.resolve("haproxy"));
        Path configuration = Files.writeString(folder.resolve("haproxy.cfg"), """
                global
                    maxconn 300
                defaults
                    mode tcp
                    timeout connect 5s
                    timeout client 1m
                    timeout server 1m
                listen application
                    bind %1$s:%2$s
                    server application %1$s:%3$s
                listen download
                    bind :%4$s
                    server application %1$s:%5$s
                """.formatted(HOST, HAPROXY, DIRECT, HAPROXY + DOWNLOAD_OFFSET, DIRECT + DOWNLOAD_OFFSET));
        return new ProcessBuilder(program, "-db", "-f", configuration.toString()).redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile()).start();
    }

    private interface Conversation {
        void hold(Socket socket) throws IOException;
    }

    private static void answer(Socket socket) throws IOException {
        socket.setSendBufferSize(SOCKET_BYTES);
        byte[] request = new byte[MESSAGE_BYTES];
        byte[] response = message("HTTP/1.1 204 No Content");
        while (socket.getInputStream().readNBytes(request, 0, MESSAGE_BYTES) == MESSAGE_BYTES) {
            socket.getOutputStream().write(response);
        }
    }

    /** A message of HTTP that has only headers, which cost the gate most. */
    private static byte[] message(String firstLine) {
        String head = firstLine + "\r\nCache-Control: no-store, private".repeat(6) + "\r\nRest: ";
        return (head + "x".repeat(MESSAGE_BYTES - head.length() - 4) + "\r\n\r\n").getBytes(UTF_8);
    }

    private static void pour(Socket socket) throws IOException {
        byte[] bytes = new byte[128 << 10];
        if (socket.getInputStream().read() != 0) {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            return;
        }
        while (true) {
            socket.getOutputStream().write(bytes);
        }
    }

    private static void serve(ServerSocket application, Conversation conversation) {
        try {
            while (true) {
                Socket socket = application.accept();
                Thread.ofPlatform().daemon().start(() -> {
                    try (socket) {
                        socket.setTcpNoDelay(true);
                        conversation.hold(socket);
                    } catch (IOException e) {
                        // The client has reset its connection.
                    }
                });
            }
        } catch (IOException e) {
            // The benchmark has ended.
        }
    }

    private static boolean answers(int port) {
        try {
            return roundTripMicros(port, 1) > 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** The median of exchanges on one connection. */
    private static double roundTripMicros(int port, int exchanges) throws IOException {
        List<Double> micros = new ArrayList<>();
        byte[] request = message("GET / HTTP/1.1");
        byte[] message = new byte[MESSAGE_BYTES];
        try (var socket = new Socket(LOOPBACK, port)) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(Math.toIntExact(Await.TIMEOUT.toMillis()));
            while (micros.size() < exchanges) {
                long began = System.nanoTime();
                socket.getOutputStream().write(request);
                if (socket.getInputStream().readNBytes(message, 0, MESSAGE_BYTES) < MESSAGE_BYTES) {
                    throw new IOException("port " + port + " has closed the connection");
                }
                micros.add((System.nanoTime() - began) / 1e3);
            }
        }
        return Ratio.median(micros);
    }

    private static boolean latency() throws IOException {
        Map<Integer, Double> direct = new TreeMap<>();
        Map<Integer, Double> haproxy = new TreeMap<>();
        Map<Integer, Double> gate = new TreeMap<>();
        for (int round = -1; round < ROUNDS; round++) {
            double alone = roundTripMicros(DIRECT, EXCHANGES);
            double ofHaproxy = roundTripMicros(HAPROXY, EXCHANGES) - alone;
            double ofGate = roundTripMicros(GATE, EXCHANGES) - alone;
            if (round >= 0) { // after one round to warm up
                direct.put(round, alone);
                haproxy.put(round, ofHaproxy);
                gate.put(round, ofGate);
            }
        }
        Ratio ratio = Ratio.of(gate, haproxy, true);
        System.out.printf(Locale.ROOT, "A round trip of %d bytes takes %.1f us (median of %d rounds).%n",
                MESSAGE_BYTES, Ratio.median(direct.values()), ROUNDS);
        System.out.printf(Locale.ROOT, "HAProxy adds %.1f us, and the gate %.1f us: %s; goal: %.0f.%n",
                Ratio.median(haproxy.values()), Ratio.median(gate.values()), ratio, RATIO_MAX);
        return ratio.median() > 0 && ratio.median() <= RATIO_MAX;
    }

    private static boolean transfer(InetAddress host, boolean isUpload, String where) throws IOException {
        Map<Integer, Double> direct = new TreeMap<>();
        Map<Integer, Double> haproxy = new TreeMap<>();
        Map<Integer, Double> gate = new TreeMap<>();
        for (int round = 0; round < DOWNLOAD_ROUNDS; round++) {
            direct.put(round, megabytesPerSecond(host, DIRECT, isUpload));
            haproxy.put(round, megabytesPerSecond(host, HAPROXY, isUpload));
            gate.put(round, megabytesPerSecond(host, GATE, isUpload));
        }
        Ratio ratio = Ratio.of(gate, haproxy, true);
        System.out.printf(Locale.ROOT,
                "%s %s: directly %.0f MB/s, HAProxy %.0f, the gate %.0f: %s; goal: %.1f.%n",
                isUpload ? "An upload" : "A download", where, Ratio.median(direct.values()),
                Ratio.median(haproxy.values()),
                Ratio.median(gate.values()), ratio, RATE_RATIO_MIN);
        return ratio.median() >= RATE_RATIO_MIN;
    }

    /** Like the pool of an ingress, the idle clients have used their connections before. */
    private static boolean uploadBesideIdleClients(String where) throws IOException {
        byte[] upload = new byte[IDLE_CLIENT_BYTES];
        upload[0] = 1;
        List<Socket> clients = new ArrayList<>();
        try {
            for (int i = 0; i < IDLE_CLIENTS; i++) {
                for (int port : List.of(HAPROXY, GATE)) {
                    clients.add(new Socket(LOOPBACK, port + DOWNLOAD_OFFSET));
                    clients.getLast().getOutputStream().write(upload);
                }
            }
            return transfer(DelayedLink.FAR, true,
                    where + ", beside %s idle clients".formatted(IDLE_CLIENTS));
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static double megabytesPerSecond(InetAddress host, int port, boolean isUpload)
            throws IOException {
        byte[] bytes = new byte[128 << 10];
        long total = 0;
        long began = System.nanoTime();
        try (var socket = new Socket(host, port + DOWNLOAD_OFFSET)) {
            socket.setSoTimeout(Math.toIntExact(Await.TIMEOUT.toMillis()));
            socket.getOutputStream().write(isUpload ? 1 : 0);
            for (; System.nanoTime() - began < DOWNLOAD_TIME.toNanos(); total += bytes.length) {
                if (isUpload) {
                    socket.getOutputStream().write(bytes);
                } else {
                    new DataInputStream(socket.getInputStream()).readFully(bytes);
                }
            }
            if (isUpload) {
                socket.shutdownOutput();
                var _ = socket.getInputStream().read(); // the server ends when it has read everything
            }
        }
        return total * 1e3 / (System.nanoTime() - began);
    }

    /** Clients write and never read, until the buffers of both directions are full. */
    private static boolean memory(SidecarProcess agent) throws Exception {
        double before = agent.residentMib();
        List<SocketChannel> clients = new ArrayList<>();
        try {
            while (clients.size() < CONNECTIONS) {
                SocketChannel client = SocketChannel.open();
                clients.add(client);
                client.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BYTES)
                        .setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BYTES)
                        .connect(new InetSocketAddress(LOOPBACK, GATE));
                client.configureBlocking(false);
            }
            while (fill(clients) > 0) {
                Thread.sleep(Duration.ofSeconds(1));
            }
            double process = agent.peakMib();
            double kernel = socketMib(agent.handle());
            System.out.printf(Locale.ROOT,
                    "An agent with %d full connections has %.0f MiB; goal: %.0f.%n",
                    CONNECTIONS, process + kernel, MEMORY_MIB_MAX);
            System.out.printf(Locale.ROOT, "Resident: %.0f MiB (%.0f before); sockets: %.0f MiB.%n",
                    process, before, kernel);
            return process + kernel <= MEMORY_MIB_MAX && answers(GATE);
        } finally {
            for (SocketChannel client : clients) {
                client.close();
            }
        }
    }

    /** Returns the bytes that were taken, and fails if the gate has dropped a connection. */
    private static long fill(List<SocketChannel> clients) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocateDirect(SOCKET_BYTES);
        long taken = 0;
        for (SocketChannel client : clients) {
            do {
                taken += client.write(bytes.clear());
            } while (!bytes.hasRemaining());
        }
        return taken;
    }

    private static double socketMib(ProcessHandle process) throws IOException {
        Process ss = new ProcessBuilder("ss", "--tcp", "--numeric", "--memory", "--processes", "--oneline")
                .redirectErrorStream(true).start();
        List<Long> sockets = new String(ss.getInputStream().readAllBytes(), UTF_8).lines()
                .filter(line -> line.contains("pid=" + process.pid() + ","))
                .flatMap(line -> SOCKET_MEMORY.matcher(line).results())
                .map(found -> Long.parseLong(found.group(1)) + Long.parseLong(found.group(2))
                        + Long.parseLong(found.group(3)))
                .toList();
        if (sockets.size() < 2 * CONNECTIONS) {
            throw new IOException("ss shows only " + sockets.size() + " sockets of the agent");
        }
        return sockets.stream().mapToLong(Long::longValue).sum() / (double) (1 << 20);
    }
}
