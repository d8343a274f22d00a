package dev.synod.node.leader;

import dev.synod.node.core.HostPort;
import dev.synod.node.http.Exchange;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.FullHttpRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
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

    private final EventLoopGroup loop;
    private final List<InetSocketAddress> application;
    private final ServerSockets sockets;
    private final String path;
    /** The generation of the sockets that have accepted a connection. */
    private long reached = -1;

    /** @param path empty for no request */
    ApplicationCheck(EventLoopGroup loop, List<InetSocketAddress> application, ServerSockets sockets,
            String path) {
        this.loop = loop;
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
        } catch (RejectedExecutionException e) {
            // The agent has stopped.
        }
    }

    /** Why the application fails a check that must end at this time; null if it passes. */
    @Nullable
    String problem(long endNanos) throws InterruptedException {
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

    private @Nullable String problem(InetSocketAddress address, String path, long endNanos)
            throws InterruptedException {
        var host = new HostPort(address.getAddress().getHostAddress(), address.getPort());
        FullHttpRequest request =
                path.isEmpty() ? null : Exchange.request("GET", host, path, "synod-check", List.of());
        var results = new ArrayBlockingQueue<Exchange.Result>(1);
        loop.execute(() -> Exchange
                .start(loop, List.of(address.getAddress()), address.getPort(), request, results::add)
                .limit(loop, endNanos - System.nanoTime()));
        Exchange.Result result = results.take();
        if (result.passes()) {
            return null;
        }
        return result.status() == 0
                ? "%s does not answer: %s".formatted(host, result.failure())
                : "%s answers GET %s with the status %s".formatted(host, path, result.status());
    }
}
