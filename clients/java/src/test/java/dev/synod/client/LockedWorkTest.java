package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A lock lasts as long as its work, and no longer. */
class LockedWorkTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ScriptedSidecar sidecar = new ScriptedSidecar().ttl(Duration.ofMinutes(5));
    private final Coordination coordination = sidecar.client().connect();

    @AfterEach
    void stop() {
        coordination.close();
        sidecar.close();
    }

    @Test
    void aFailedTaskSignalsItsOtherWorkBeforeTheRelease() {
        CompletableFuture<Integer> releasesAtSignal = new CompletableFuture<>();

        assertThatThrownBy(() -> coordination.lock("a").call(LONG, handle -> {
            handle.onLost(loss -> {
                flush();
                releasesAtSignal.complete(sidecar.release.requests().size());
            });
            throw new IOException("no paper");
        })).isInstanceOf(IOException.class);

        assertThat(releasesAtSignal).isCompletedWithValue(0);
        assertThat(sidecar.release.requests()).hasSize(1);
    }

    @Test
    void closingTheClientSignalsABlockAndWaitsForIt() throws Exception {
        CountDownLatch signalled = new CountDownLatch(1);
        LockHandle handle = coordination.lock("a").acquire().asBlock().onLost(loss -> signalled.countDown());
        Thread closing = new Thread(coordination::close);

        closing.start();

        signalled.await();
        flush();
        assertThatThrownBy(coordination::renew).isInstanceOf(IllegalStateException.class);
        assertThat(sidecar.closed).isEmpty();
        handle.close();
        closing.join();
        assertThat(sidecar.closed).hasSize(1);
    }

    @Test
    void aClientThatIsClosedInsideABlockEndsItsSessionAfterTheBlock() throws Exception {
        LockHandle handle = coordination.lock("a").acquire().asBlock();

        coordination.close();

        flush();
        assertThat(handle.isHeld()).isFalse();
        assertThat(sidecar.closed).isEmpty();
        handle.close();
        await().until(() -> sidecar.closed.size() == 1);
    }

    @Test
    void aDeniedReleaseEndsTheSessionWhenOtherWorkHasStopped() throws Exception {
        CompletableFuture<Loss> lost = new CompletableFuture<>();
        LockHandle other = coordination.lock("other").acquire().onLost(lost::complete);
        sidecar.release.nextFailure(
                ScriptedSidecar.error(Status.Code.PERMISSION_DENIED, "PERMISSION_DENIED", false, 0));

        coordination.lock("a").acquire().close();

        assertThat(lost.get().text()).contains("PERMISSION_DENIED");
        flush();
        assertThat(sidecar.closed).isEmpty();
        other.close();
        await().until(() -> sidecar.closed.size() == 1);
    }

    @Test
    void aLostLockThatIsNeverClosedIsReleased() throws Exception {
        try (Coordination brief = sidecar.ttl(Duration.ofSeconds(2)).client().connect()) {
            brief.lock("a").acquire();

            sidecar.fallSilent();

            await().until(() -> sidecar.release.requests().size() == 1);
        }
    }

    @Test
    void aCrowdAtOneLockWaitsInTheClient() throws Exception {
        List<CompletableFuture<LockHandle>> crowd = new ArrayList<>();
        for (int i = 0; i < LockQueues.ADMITTED_MAX; i++) {
            sidecar.acquire.nextSilence();
            crowd.add(coordination.lock("busy").acquireAsync());
        }
        await().until(() -> sidecar.acquire.requests().size() == crowd.size());

        CompletableFuture<LockHandle> last = coordination.lock("busy").acquireAsync();

        assertThatThrownBy(() -> coordination.lock("busy").acquire(Duration.ofMillis(1)))
                .isInstanceOf(LockTimeoutException.class);
        assertThat(coordination.lock("free").acquire().isHeld()).isTrue();
        assertThat(last).isNotDone();
        crowd.get(0).cancel(true);
        assertThat(last.get().isHeld()).isTrue();
    }

    /** Waits until the sidecar has everything that the client was asked to send before. */
    private void flush() {
        CompletableFuture.runAsync(() -> {}, coordination.client().loop()).join();
        coordination.values().get("k");
    }
}
