package dev.synod.node.leader;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.synod.node.core.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the application every second, as a kubelet does: by a TCP connection, or by an HTTP request. */
final class ApplicationCheck {
    /** The time between two checks, and the limit for each. */
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** This much of an answer is read, because many servers log an error if a client leaves early. */
    private static final int ANSWER_BYTES_MAX = 16 << 10;
    private static final int STATUS_BYTES = "HTTP/1.1 200".length();

    private final InetSocketAddress application;
    private final String path;
    private final byte[] answer = new byte[ANSWER_BYTES_MAX];

    /** Creates the check of this path; an empty one means that a connection is enough. */
    ApplicationCheck(InetSocketAddress application, String path) {
        this.application = application;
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
        var host = new HostPort(application.getAddress().getHostAddress(), application.getPort());
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(application, millisUntil(endNanos));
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
