package dev.synod.bench;

import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long clients of a route wait in planned handovers between two agents, with three members and
 * TLS. Two clients send 20 requests a second each and never retry; one of them keeps its connection.
 */
final class HandoverBenchmark {
    private static final int HANDOVERS = 10;
    private static final int PODS = 2;
    private static final int MEMBERS = 3;
    /** Each pod has the next four ports: for its server, its gate, its route and its links. */
    private static final int FIRST_PORT = 9_000;
    private static final int PORTS = 4;
    private static final Duration PAUSE = Duration.ofMillis(50);
    /** Between two handovers, so that the previous leader has joined the election again. */
    private static final int ANSWERS = 100;
    private static final double WAIT_SECONDS_MAX = 0.3;

    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicInteger answers = new AtomicInteger();
    private final AtomicLong longestNanos = new AtomicLong();
    private volatile int leader = -1;
    private volatile boolean isOver;

    /** Returns whether the goal is met. It needs the address of a {@link DelayedLink}. */
    boolean run(Path work, Distribution synod) throws Exception {
        Certificate certificate = Certificate.make(Files.createDirectories(work));
        List<SidecarProcess> members = new ArrayList<>();
        List<AutoCloseable> started = new ArrayList<>();
        try {
            for (int i = 0; i < MEMBERS; i++) {
                members.add(new SidecarProcess(synod, work.resolve("member-" + i), certificate, List.of()));
                started.add(members.getLast());
                members.getLast().start(new Distribution.Start.Shipped());
            }
            SidecarProcess.formCluster(members);
            for (int pod = 0; pod < PODS; pod++) {
                started.add(startServer(pod));
                var agent = new SidecarProcess(synod, work.resolve("agent-" + pod), certificate,
                        flags(pod, members, Files.createDirectories(work.resolve("pod-" + pod))));
                started.add(agent);
                agent.start(new Distribution.Start.Shipped());
                agent.awaitReady();
            }
            return measure(work);
        } finally {
            isOver = true;
            for (AutoCloseable each : started.reversed()) {
                each.close();
            }
        }
    }

    private static List<String> flags(int pod, List<SidecarProcess> members, Path files) throws IOException {
        Files.writeString(files.resolve("candidate"), "true");
        Files.writeString(files.resolve("handover"), "");
        int port = FIRST_PORT + PORTS * pod;
        List<String> flags = new ArrayList<>(SidecarProcess.agentFlags(members));
        flags.addAll(List.of("--election=handover", "--pod-uid=" + pod, "--pod-files=" + files,
                "--pod-address=" + DelayedLink.NEAR.getHostAddress(), "--leader-route=true",
                "--leader-port=" + port, "--listen-gate=0.0.0.0:" + (port + 1),
                "--listen-route=0.0.0.0:" + (port + 2), "--listen-link=0.0.0.0:" + (port + 3)));
        return flags;
    }

    /** It answers each byte with the number of its pod. */
    private static ServerSocket startServer(int pod) throws IOException {
        var server = new ServerSocket(FIRST_PORT + PORTS * pod);
        Thread.ofPlatform().daemon().start(() -> GateBenchmark.serve(server, socket -> {
            while (socket.getInputStream().read() >= 0) {
                socket.getOutputStream().write(pod);
            }
        }));
        return server;
    }

    private boolean measure(Path work) throws IOException {
        for (boolean keeps : List.of(true, false)) {
            Thread.ofPlatform().daemon().start(() -> call(keeps));
        }
        awaitAnswers();
        List<Double> seconds = new ArrayList<>();
        while (seconds.size() < HANDOVERS) {
            int previous = leader;
            longestNanos.set(0);
            Files.writeString(work.resolve("pod-" + previous).resolve("handover"), "" + seconds.size());
            Await.until("a handover", () -> leader != previous);
            awaitAnswers();
            seconds.add(longestNanos.get() / 1e9);
        }
        System.out.printf(Locale.ROOT,
                """
                        The longest wait in a handover is %.2f s (median of %d; \
                        the first: %.2f s; the worst: %.2f s); goal: %.1f. %d requests failed.%n""",
                Ratio.median(seconds), HANDOVERS, seconds.getFirst(),
                seconds.stream().max(Double::compare).orElseThrow(), WAIT_SECONDS_MAX, failures.get());
        return failures.get() == 0 && Ratio.median(seconds) <= WAIT_SECONDS_MAX;
    }

    private void awaitAnswers() {
        int before = answers.get();
        Await.until("answers through the route", PAUSE, () -> answers.get() > before + ANSWERS);
    }

    /** The route is that of the first pod, which leads after every second handover. */
    private void call(boolean keeps) {
        while (!isOver) {
            long sentNanos = System.nanoTime();
            try (var channel = SocketChannel.open(new InetSocketAddress(DelayedLink.NEAR, FIRST_PORT + 2))) {
                do {
                    channel.socket().getOutputStream().write(1);
                    int pod = channel.socket().getInputStream().read();
                    if (pod < 0) {
                        throw new IOException("the connection was closed before the answer");
                    }
                    longestNanos.accumulateAndGet(System.nanoTime() - sentNanos, Math::max);
                    leader = pod;
                    answers.incrementAndGet();
                    LockSupport.parkNanos(PAUSE.toNanos());
                    sentNanos = System.nanoTime();
                } while (keeps && isOpen(channel));
            } catch (IOException e) {
                failures.incrementAndGet();
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** What a pool checks before it uses a connection. */
    private static boolean isOpen(SocketChannel channel) throws IOException {
        channel.configureBlocking(false);
        boolean isOpen = channel.read(ByteBuffer.allocate(1)) == 0;
        channel.configureBlocking(true);
        return isOpen;
    }
}
