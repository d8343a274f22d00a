package dev.synod.node.job;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.synod.node.rpc.Uncaught;
import dev.synod.spec.inject.FinishHook;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the {@link FinishHook}s of the containers. Everybody can connect, so a request changes nothing.
 *
 * <p>A kubelet also runs the hook before it restarts a single container, whose server may hang. That hook
 * must not wait for a run. The difference is that the agent's own hook runs only if the whole pod stops.
 */
final class HookPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HookPort.class);
    /** The hooks of a pod start together, but that of the agent is a process, which a busy node delays. */
    private static final long OWN_HOOK_SECONDS = 10;
    private static final int HOOKS_MAX = 64;
    private static final int REQUEST_MILLIS = 1_000;
    private static final int REQUEST_BYTES_MAX = 4_096;

    private final ServerSocket listener;
    private final Semaphore places = new Semaphore(HOOKS_MAX);
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final CountDownLatch finished = new CountDownLatch(1);

    HookPort(InetSocketAddress address) throws IOException {
        listener = new ServerSocket(address.getPort(), 0, address.getAddress());
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    /** The pod stops, and its containers may get TERM when this future has completed. */
    void holdUntil(CompletableFuture<?> done) {
        stopping.countDown();
        Uncaught.then(done, result -> finished.countDown());
    }

    /** Accepts hooks until the port is closed. */
    void run() {
        while (!listener.isClosed()) {
            try {
                Socket hook = listener.accept();
                places.acquireUninterruptibly();
                Thread.ofVirtual().name("synod-hook").start(() -> answer(hook));
            } catch (IOException e) {
                LOG.debug("a hook was not accepted", e);
                // The process may have no file descriptor left.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(REQUEST_MILLIS));
            }
        }
    }

    private void answer(Socket hook) {
        try (hook) {
            hook.setSoTimeout(REQUEST_MILLIS);
            byte[] request = new byte[REQUEST_BYTES_MAX];
            if (hook.getInputStream().read(request) < 0) {
                return;
            }
            int sleepSeconds = FinishHook.sleepSeconds(new String(request, US_ASCII));
            sleep(hook, sleepSeconds);
            if (stopping.await(OWN_HOOK_SECONDS - sleepSeconds, TimeUnit.SECONDS)) {
                finished.await();
            }
            hook.getOutputStream()
                    .write("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n".getBytes(US_ASCII));
        } catch (IOException | InterruptedException e) {
            LOG.debug("a hook was not answered", e);
        } finally {
            places.release();
        }
    }

    /** Ends early if the client leaves, which frees its place. */
    private static void sleep(Socket hook, int seconds) throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - endNanos < 0) {
            try {
                hook.getInputStream().skipNBytes(REQUEST_BYTES_MAX);
                throw new IOException("the request is too long");
            } catch (SocketTimeoutException e) {
                // The client still waits.
            }
        }
    }

    @Override
    public void close() {
        finished.countDown();
        try {
            listener.close();
        } catch (IOException e) {
            LOG.debug("the port for hooks could not be closed", e);
        }
    }
}
