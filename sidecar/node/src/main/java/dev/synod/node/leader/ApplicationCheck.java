package dev.synod.node.leader;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.synod.node.core.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the application every second: it must listen on all its ports, and answer an HTTP request if there
 * is a path. A connection that closes without sending data disturbs servers; MariaDB blocks its address
 * after 100. So the check connects only once to each server, which shows that it serves the address of the
 * pod, and to a port without a visible socket, which may be redirected.
 */
final class ApplicationCheck {
    /** The time between two checks, and the limit for each. */
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** This much of an answer is read, because many servers log an error if a client leaves early. */
    private static final int ANSWER_BYTES_MAX = 16 << 10;
    private static final int STATUS_BYTES = "HTTP/1.1 200".length();

    private final List<InetSocketAddress> application;
    private final ServerSockets sockets;
    private final String path;
    private final byte[] answer = new byte[ANSWER_BYTES_MAX];
    /** The generation of the sockets that have accepted a connection. */
    private long reached = -1;

    /** @param path empty for no request */
    ApplicationCheck(List<InetSocketAddress> application, ServerSockets sockets, String path) {
        this.application = application;
        this.sockets = sockets;
        this.path = path;
    }

    /** Reports why each check failed, or null, until the thread is interrupted. */
    void repeat(Consumer<@Nullable String> results) {
        try {
            while (true) {
                long endNanos = System.nanoTime() + PERIOD_NANOS;
                String problem = problem(endNanos);
                if (Thread.interrupted()) {
                    return;
                }
                results.accept(problem);
                TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Why the application fails a check that must end at this time; null if it passes. */
    @Nullable
    String problem(long endNanos) {
        ServerSockets.Seen seen = sockets.look();
        for (int i = 0; i < application.size(); i++) {
            InetSocketAddress address = application.get(i);
            boolean listens = !seen.inodes().get(i).isEmpty();
            String asked = i == 0 ? path : "";
            boolean isKnown = listens && asked.isEmpty() && reached == seen.generation();
            String problem = isKnown ? null : problem(address, asked, endNanos);
            if (problem != null) {
                return !listens && seen.elsewhere().contains(address.getPort())
                        ? problem + "; it listens only on another address, so let it listen on all"
                        : problem;
            }
        }
        reached = seen.generation();
        return null;
    }

    private @Nullable String problem(InetSocketAddress address, String path, long endNanos) {
        var host = new HostPort(address.getAddress().getHostAddress(), address.getPort());
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, millisUntil(endNanos));
            if (path.isEmpty()) {
                return null;
            }
            socket.getOutputStream().write(
                    "GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: synod-check\r\nConnection: close\r\n\r\n"
                            .formatted(path, host).getBytes(US_ASCII));
            String status = status(socket, endNanos);
            if (!status.matches("HTTP/1\\.[01] \\d{3}")) {
                return "the answer of %s to GET %s is not plain HTTP/1".formatted(host, path);
            }
            return status.matches(".* [23]..")
                    ? null
                    : "%s answers GET %s with %s".formatted(host, path, status);
        } catch (IOException e) {
            return "%s does not answer: %s".formatted(host, e.getMessage());
        }
    }

    private String status(Socket socket, long endNanos) throws IOException {
        int length = 0;
        try {
            for (int read = 0; read >= 0 && length < answer.length; length += Math.max(0, read)) {
                socket.setSoTimeout(millisUntil(endNanos));
                read = socket.getInputStream().read(answer, length, answer.length - length);
            }
        } catch (IOException e) {
            if (length < STATUS_BYTES) { // only the status counts
                throw e;
            }
        }
        return new String(answer, 0, Math.min(length, STATUS_BYTES), US_ASCII);
    }

    private static int millisUntil(long endNanos) throws SocketTimeoutException {
        long millis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
        if (millis <= 0) {
            throw new SocketTimeoutException("the check has timed out");
        }
        return Math.toIntExact(millis);
    }
}
