package dev.synod.testkit;

import dev.synod.client.Coordination;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The clients of one cluster. Without force, they would keep the locks that a test has forgotten. */
final class TestClients {
    /** A client whose member is down gets no answer, and continues to close in the background. */
    private static final Duration CLOSE_TIME_MAX = Duration.ofSeconds(5);

    private final Set<Coordination> all = ConcurrentHashMap.newKeySet();
    /** The clients of the test that runs on this thread. Other tests may run at the same time. */
    @SuppressWarnings("ThreadLocalUsage") // each cluster has its own clients, and endTest removes the value
    private final ThreadLocal<@Nullable Set<Coordination>> ofTest = new ThreadLocal<>();

    Coordination.Builder builder() {
        Set<Coordination> own = ofTest.get();
        Coordination.Builder builder = Coordination.builder().onCreated(all::add);
        return own == null ? builder : builder.onCreated(own::add);
    }

    void beginTest() {
        ofTest.set(ConcurrentHashMap.newKeySet());
    }

    void endTest() {
        Set<Coordination> own = ofTest.get();
        ofTest.remove();
        if (own != null) {
            forceClose(List.copyOf(own));
        }
    }

    void close() {
        forceClose(List.copyOf(all));
    }

    private void forceClose(List<Coordination> clients) {
        clients.forEach(all::remove);
        List<Thread> closing =
                clients.stream().map(client -> Thread.startVirtualThread(client::forceClose)).toList();
        long endNanos = System.nanoTime() + CLOSE_TIME_MAX.toNanos();
        try {
            for (Thread thread : closing) {
                thread.join(Duration.ofNanos(endNanos - System.nanoTime()));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
