package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.ReleaseLockRequest;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A lock lasts as long as its work, and no longer. */
class LockedWorkTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    /** The sidecar still guarantees its own, long TTL. */
    private static final Duration SHORT_TTL = Duration.ofSeconds(1);

    private final ScriptedSidecar sidecar = new ScriptedSidecar().ttl(Duration.ofMinutes(5));
    private final Coordination coordination = sidecar.client().connect();

    @AfterEach
    void stop() {
        coordination.forceClose();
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
    void aClosedClientSignalsEachHandleAndKeepsItsLockUntilItIsClosed() throws Exception {
        CompletableFuture<Loss> signal = new CompletableFuture<>();
        LockHandle first = coordination.lock("a").acquire().onLost(signal::complete);
        LockHandle second = coordination.lock("b").acquire();

        coordination.close();

        assertThat(signal).isCompletedWithValue(Loss.CLIENT_CLOSED);
        assertThat(second.isHeld()).isFalse();
        first.close();
        assertThat(sidecar.release.requests()).map(ReleaseLockRequest::getName).containsExactly("a");
        assertThat(sidecar.closed).isEmpty();
        second.close();
        await().until(() -> sidecar.closed.size() == 1);
    }

    @Test
    void aClosedClientThatKeepsALockEndsItsWaitsKeysAndWatches() throws Exception {
        LockHandle handle = coordination.lock("a").acquire();
        sidecar.acquire.nextSilence();
        CompletableFuture<LockHandle> waiting = coordination.lock("busy").acquireAsync();
        Watch watch = coordination.election("e").observe(view -> {});
        await().until(() -> sidecar.acquire.requests().size() == 2 && sidecar.observe.requests().size() == 1);

        coordination.close();

        assertThat(waiting).failsWithin(LONG);
        assertThat(watch.ended()).failsWithin(LONG);
        await().until(() -> sidecar.cancel.requests().size() == 1 && sidecar.observe.cancelled().size() == 1);
        await().untilAsserted(() -> assertThat(sidecar.trimmed).singleElement().satisfies(trim -> {
            assertThat(trim.getKeys()).isTrue();
            assertThat(trim.getKeptTokensList()).containsExactly(handle.fencingToken().value());
        }));
        assertThat(sidecar.closed).isEmpty();
    }

    @Test
    void aTaskThatOutlastsTheCloseIsReportedAndKeepsItsSession() throws Exception {
        Coordination brief = sidecar.client().ttl(SHORT_TTL).connect();
        var begun = new CountDownLatch(1);
        var mayEnd = new CompletableFuture<Void>();
        var calling = new FutureTask<>(() -> brief.lock("a").call(LONG, handle -> {
            begun.countDown();
            return mayEnd.join();
        }));
        new Thread(calling).start();
        begun.await();

        brief.close();

        assertStuck("a");
        mayEnd.complete(null);
        await().until(() -> sidecar.closed.size() == 1);
        assertThatThrownBy(calling::get).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aSignalledHandleIsReportedAndKeepsItsLock() throws Exception {
        try (Coordination brief = sidecar.client().ttl(SHORT_TTL).connect();
                LockHandle handle = brief.lock("a").acquire()) {
            handle.signal("a part has failed");

            assertStuck("a");
        }
    }

    @Test
    void theLocksOfALostSetAreReportedAndKept() throws Exception {
        var time = new SkippingTime();
        try (Coordination brief = sidecar.client().ttl(SHORT_TTL).time(time).connect();
                LockSet locks = brief.lockAll(List.of("a", "b")).acquire()) {
            time.pauseProcess(2 * sidecar.ttl().toNanos());

            assertStuck("a", "b");
            assertThat(locks.isHeld()).isFalse();
        }
    }

    @Test
    void forceFreesTheLocksOfAClosedClient() throws Exception {
        coordination.lock("a").acquire();
        coordination.close();

        coordination.forceClose();

        assertThat(sidecar.closed).hasSize(1);
    }

    @Test
    void forceSignalsTheWorkAndDoesNotWaitForIt() throws Exception {
        CompletableFuture<Loss> signal = new CompletableFuture<>();
        coordination.lock("a").acquireAsync().get().onLost(signal::complete);

        coordination.forceClose();

        assertThat(sidecar.closed).hasSize(1);
        assertThat(signal).succeedsWithin(LONG).isEqualTo(Loss.CLIENT_CLOSED);
    }

    private void assertStuck(String... names) {
        await().untilAsserted(() -> assertThat(sidecar.stuck).map(report -> report.getFences(0).getName())
                .containsExactlyInAnyOrder(names));
        long heartbeats = sidecar.heartbeats.get();
        await().until(() -> sidecar.heartbeats.get() > heartbeats + 5);
        assertThat(sidecar.release.requests()).isEmpty();
        assertThat(sidecar.closed).isEmpty();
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

    @Test
    void crowdsAtManyLocksLeaveRoomForAFreeOne() throws Exception {
        int locksWithCrowds = LockQueues.ALL_ADMITTED_MAX / LockQueues.ADMITTED_MAX;
        List<CompletableFuture<LockHandle>> waits = new ArrayList<>();
        for (int i = 0; i <= LockQueues.ALL_ADMITTED_MAX; i++) {
            sidecar.acquire.nextSilence();
            String name = i < LockQueues.ALL_ADMITTED_MAX ? "busy-" + i % locksWithCrowds : "last";
            waits.add(coordination.lock(name).acquireAsync());
        }
        await().until(() -> sidecar.acquire.requests().size() == waits.size());

        CompletableFuture<LockHandle> second = coordination.lock("last").acquireAsync();

        assertThat(coordination.lock("free").acquire().isHeld()).isTrue();
        assertThat(sidecar.acquire.requests()).hasSize(waits.size() + 1);
        waits.get(waits.size() - 1).cancel(true);
        assertThat(second.get().isHeld()).isTrue();
    }

    /** Waits until the sidecar has everything that the client was asked to send before. */
    private void flush() {
        CompletableFuture.runAsync(() -> {}, coordination.client().loop()).join();
        coordination.values().get("k");
    }
}
