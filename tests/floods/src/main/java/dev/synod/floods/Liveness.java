package dev.synod.floods;

import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SidecarProcess.Port;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Calls the liveness probe of one member, like a kubelet but more often, until this is closed. */
final class Liveness implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final byte[] REQUEST =
            "GET /healthz/live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII);

    /**
     * One probe.
     *
     * @param answer the first line, or the error
     */
    record Probe(long tookNanos, String answer) {
        boolean isLive() {
            return answer.startsWith("HTTP/1.1 200 ");
        }
    }

    private final int port;
    private final List<Probe> probes = new ArrayList<>();
    private volatile boolean closed;

    Liveness(SidecarProcess member) {
        port = member.port(Port.PROBES);
        Thread.ofPlatform().name("liveness-" + port).daemon().start(this::run);
    }

    private void run() {
        while (!closed) {
            Probe probe = ask();
            synchronized (probes) {
                probes.add(probe);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private Probe ask() {
        long began = System.nanoTime();
        String answer;
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(REQUEST);
            InputStream in = socket.getInputStream();
            answer = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            answer = e.toString();
        }
        return new Probe(System.nanoTime() - began, answer.isEmpty() ? "no answer" : answer);
    }

    private List<Probe> probes() {
        synchronized (probes) {
            return List.copyOf(probes);
        }
    }

    /** The slowest answer. */
    Duration slowest() {
        return Duration.ofNanos(probes().stream().mapToLong(Probe::tookNanos).max().orElse(0));
    }

    /** The first answer that was not "live"; empty if there was none. */
    List<String> failures() {
        return probes().stream().filter(probe -> !probe.isLive())
                .map(probe -> probe.answer.lines().findFirst().orElse("")).distinct().toList();
    }

    @Override
    public void close() {
        closed = true;
    }
}
