package dev.synod.shedlock;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.Loss;
import dev.synod.client.SessionState;
import dev.synod.client.Value;
import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@SynodTest
final class SynodLockProviderTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Coordination a;
    private final Coordination b;
    private final SynodLockProvider first;
    private final SynodLockProvider second;

    SynodLockProviderTest(TestCluster cluster) {
        Coordination.Builder client = cluster.member(0).client().namespace(UUID.randomUUID().toString())
                .ttl(PATIENCE).callTimeout(PATIENCE);
        a = client.connect();
        b = client.connect();
        first = new SynodLockProvider(a);
        second = new SynodLockProvider(b);
    }

    @AfterEach
    void close() {
        a.forceClose();
        b.forceClose();
    }

    private static LockConfiguration job(String name, Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), name, atMost, atLeast);
    }

    @Test
    void theEndOfASessionFreesAJobButNotBeforeItsLockAtLeastFor(TestCluster cluster) {
        SimpleLock often = first.lock(job("often", HOUR, ZERO)).orElseThrow();
        SimpleLock hourly = first.lock(job("hourly", HOUR, HOUR)).orElseThrow();

        cluster.expireSession(a.session());

        second.lock(job("often", HOUR, ZERO)).orElseThrow().unlock();
        assertThat(second.lock(job("hourly", HOUR, HOUR))).isEmpty();
        often.unlock();
        hourly.unlock();
    }

    @Test
    void aNameOfAnotherNamespaceIsRefused() {
        assertThatThrownBy(() -> first.lock(job("@common/report", HOUR, ZERO)))
                .isInstanceOf(LockException.class).hasMessageContaining("@NAMESPACE/");
    }

    @Test
    void aJobThatRanElsewhereDuringASlowCallDoesNotRunAgain() throws Exception {
        NextRun read = NextRun.read(a.values(), "shedlock/job");
        second.lock(job("job", HOUR, Duration.ofNanos(1))).orElseThrow().unlock();
        LockHandle late = a.lock("shedlock/job").acquire();

        assertThat(JobRun.start(late, read, job("job", HOUR, ZERO), true)).isEmpty();
        assertThat(a.lock("shedlock/job").view().holders()).isEmpty();
    }

    @Test
    void aJobContinuesWithItsLockAfterLockAtMostFor() {
        Runnable slow = () -> {
            CompletableFuture<Loss> signal = new CompletableFuture<>();
            SynodLockProvider.currentLock().onLost(signal::complete);

            assertThat(signal).failsWithin(Duration.ofSeconds(1)).withThrowableThat()
                    .isInstanceOf(TimeoutException.class);
            assertThat(second.lock(job("job", HOUR, ZERO))).isEmpty();
        };

        new DefaultLockingTaskExecutor(first).executeWithLock(slow, job("job", Duration.ofMillis(1), ZERO));

        second.lock(job("job", HOUR, ZERO)).orElseThrow().unlock();
    }

    @Test
    void aLossInterruptsAJobButNotTheNextWorkOfItsThread() {
        Runnable work = () -> {
            var _ = CompletableFuture.runAsync(() -> b.lock("shedlock/job").breakLock("test"));
            awaitInterrupt();
        };

        new DefaultLockingTaskExecutor(first).executeWithLock(work, job("job", HOUR, ZERO));

        assertThat(Thread.interrupted()).isFalse();
    }

    /** Leaves the thread interrupted. */
    private static void awaitInterrupt() {
        assertThatThrownBy(() -> new CountDownLatch(1).await(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(InterruptedException.class);
        Thread.currentThread().interrupt();
    }

    @Test
    void aProgramThatCallsTheProviderItselfGetsASignalButNoInterrupt() {
        SimpleLock lock = first.lock(job("job", HOUR, ZERO)).orElseThrow();
        CompletableFuture<Loss> signal = new CompletableFuture<>();
        SynodLockProvider.currentLock().onLost(signal::complete);

        b.lock("shedlock/job").breakLock("test");
        assertThat(signal).succeedsWithin(PATIENCE);

        assertThat(Thread.interrupted()).isFalse();
        lock.unlock();
    }

    @Test
    void closingTheClientSignalsAJobAndWaitsForIt() {
        SimpleLock lock = first.lock(job("job", HOUR, ZERO)).orElseThrow();
        CompletableFuture<Loss> signal = new CompletableFuture<>();
        SynodLockProvider.currentLock().onLost(signal::complete);

        var closed = CompletableFuture.runAsync(a::close, Thread::startVirtualThread);

        assertThat(signal).succeedsWithin(PATIENCE);
        assertThat(second.lock(job("job", HOUR, ZERO))).isEmpty();
        lock.unlock();
        assertThat(closed).succeedsWithin(PATIENCE);
    }

    @Test
    void aJobSeesTheTokenOfItsInnermostLock() {
        SimpleLock outer = first.lock(job("outer: any name", HOUR, ZERO)).orElseThrow();
        var token = SynodLockProvider.currentToken();
        SimpleLock inner = first.lock(job("inner", HOUR, ZERO)).orElseThrow();
        assertThat(SynodLockProvider.currentToken()).isGreaterThan(token);

        inner.extend(HOUR, ZERO).orElseThrow().unlock();
        assertThat(SynodLockProvider.currentToken()).isEqualTo(token);
        var elsewhere = CompletableFuture.supplyAsync(SynodLockProvider::currentToken);
        assertThatThrownBy(elsewhere::join).hasMessageContaining("runs no job");
        outer.unlock();
    }

    @Test
    void anExtensionReplacesLockAtLeastFor() {
        first.lock(job("job", HOUR, HOUR)).orElseThrow().extend(HOUR, ZERO).orElseThrow().unlock();

        second.lock(job("job", HOUR, ZERO)).orElseThrow().unlock();
    }

    @Test
    void aBrokenLockIsNotExtended() {
        SimpleLock lock = first.lock(job("job", HOUR, ZERO)).orElseThrow();

        b.lock("shedlock/job").breakLock("test");

        assertThat(lock.extend(HOUR, HOUR)).isEmpty();
        assertThat(b.values().get("shedlock/job")).isEmpty();
        lock.unlock();
    }

    @Test
    void afterAFailedExtensionTheJobSeesItsLostLockUntilItEnds() {
        SimpleLock outer = first.lock(job("outer", HOUR, ZERO)).orElseThrow();
        LockHandle ofOuter = SynodLockProvider.currentLock();
        SimpleLock inner = first.lock(job("inner", HOUR, ZERO)).orElseThrow();
        b.lock("shedlock/inner").breakLock("test");

        assertThat(inner.extend(HOUR, HOUR)).isEmpty();

        assertThatThrownBy(SynodLockProvider.currentLock()::ensureHeld).hasMessageContaining("inner");
        inner.unlock();
        assertThat(SynodLockProvider.currentLock()).isSameAs(ofOuter);
        outer.unlock();
    }

    @Test
    void theNextJobRenewsAnExpiredSession(TestCluster cluster) {
        cluster.expireSession(a.session());
        await().atMost(PATIENCE).until(() -> a.session().state() == SessionState.EXPIRED);

        first.lock(job("job", HOUR, ZERO)).orElseThrow().unlock();
    }

    @Test
    void aForeignValueIsReported() {
        a.values().put("shedlock/job", Value.of("soon"));

        assertThatThrownBy(() -> first.lock(job("job", HOUR, ZERO))).isInstanceOf(LockException.class)
                .hasMessageContainingAll("shedlock/job", "soon", "delete the key");
    }

    @Test
    void withoutAQuorumAJobFailsAndSaysWhy() {
        try (TestCluster pair = TestCluster.start(2);
                Coordination client = pair.member(0).client().callTimeout(Duration.ofSeconds(1)).connect()) {
            pair.member(1).kill();

            assertThatThrownBy(() -> new SynodLockProvider(client).lock(job("report", HOUR, ZERO)))
                    .isInstanceOf(LockException.class)
                    .hasMessageContainingAll("the job report does not run", "no leader", "try again");
        }
    }
}
