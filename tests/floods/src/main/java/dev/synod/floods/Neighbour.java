package dev.synod.floods;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.Value;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.launcher.SidecarProcess;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A small team in a namespace of its own, with the default TTL. It holds a lock, and measures how long it
 * waits for another lock, for a read, and until its watch shows a write. It must lose nothing.
 */
final class Neighbour implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String NAMESPACE = "neighbour";
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Tally tally;
    private final Coordination client;
    private final LockHandle held;
    private final Calls calls;
    private final Semaphore messages = new Semaphore(0);
    private final List<Waits> waits = new ArrayList<>();
    private final Thread thread;
    private volatile boolean isClosed;

    private record Waits(long lockNanos, long watchNanos, long readNanos) {}

    Neighbour(SidecarProcess sidecar, Tally tally) throws InterruptedException {
        this.tally = tally;
        client = connect(sidecar, NAMESPACE, "neighbour");
        held = client.lock("held").acquire(PATIENCE);
        calls = new Calls(sidecar, 1);
        // The Java client would hide the end of a watch.
        ValueServiceGrpc.newStub(calls.channel(0)).watchValues(WatchValuesRequest.newBuilder()
                .setNamespace(NAMESPACE).setRange(KeyRange.newBuilder().setKey("key")).build(),
                new Watching());
        awaitMessage();
        thread = Thread.ofPlatform().name("neighbour").daemon().start(this::work);
    }

    static Coordination connect(SidecarProcess sidecar, String namespace, String identity) {
        return Coordination.builder().endpoint(sidecar.endpoint()).namespace(namespace).identity(identity)
                .connectTimeout(PATIENCE).callTimeout(PATIENCE).connect();
    }

    private final class Watching implements StreamObserver<WatchValuesResponse> {
        @Override
        public void onNext(WatchValuesResponse message) {
            messages.release(message.hasBookmark() ? 0 : 1);
        }

        @Override
        public void onError(Throwable error) {
            if (!isClosed) {
                tally.wrong("the other team lost its watch: " + Tally.reason(error));
            }
        }

        @Override
        public void onCompleted() {}
    }

    private void awaitMessage() throws InterruptedException {
        if (!messages.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("its watch shows nothing");
        }
    }

    private void work() {
        try {
            while (!isClosed) {
                long began = System.nanoTime();
                LockHandle lock = client.lock("taken").acquire(PATIENCE);
                long locked = System.nanoTime();
                client.values().put("key", Value.of("value"));
                awaitMessage();
                long watched = System.nanoTime();
                var _ = client.values().get("key").orElseThrow();
                add(new Waits(locked - began, watched - locked, System.nanoTime() - watched));
                lock.close();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (InterruptedException | RuntimeException e) {
            tally.wrong("a call of the other team failed: " + e);
        }
    }

    private synchronized void add(Waits measured) {
        waits.add(measured);
    }

    /** Describes the median and the longest of the waits since the last call. */
    synchronized String sinceLast() {
        String text = "lock %s, write and watch %s, read %s".formatted(
                shown(waits.stream().map(Waits::lockNanos).sorted().toList()),
                shown(waits.stream().map(Waits::watchNanos).sorted().toList()),
                shown(waits.stream().map(Waits::readNanos).sorted().toList()));
        waits.clear();
        return text;
    }

    private static String shown(List<Long> nanos) {
        return nanos.isEmpty()
                ? "-"
                : String.format(Locale.ROOT, "%.0f/%.0f ms", nanos.get(nanos.size() / 2) / 1e6,
                        nanos.getLast() / 1e6);
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!held.isHeld()) {
            tally.wrong("the other team lost its lock");
        }
        calls.close();
        client.forceClose();
    }
}
