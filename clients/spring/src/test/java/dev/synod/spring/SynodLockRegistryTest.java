package dev.synod.spring;

import static dev.synod.spring.Applications.PATIENCE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Coordination;
import dev.synod.client.Loss;
import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.CannotAcquireLockException;

@SynodTest
@SuppressWarnings("LockNotBeforeTry") // the locks end with the client of each test
final class SynodLockRegistryTest {
    private final Coordination client;
    private final SessionRenewal renewal;
    private final SynodLockRegistry locks;
    private final Lock lock;

    SynodLockRegistryTest(TestCluster cluster) {
        client = cluster.member(0).client().namespace(UUID.randomUUID().toString()).ttl(PATIENCE)
                .callTimeout(PATIENCE).connect();
        renewal = new SessionRenewal(client);
        renewal.start();
        LockedWork work = new LockedWork(new GenericApplicationContext());
        locks = new SynodLockRegistry(client, renewal, work, new LockObservations(
                new StaticListableBeanFactory().getBeanProvider(ObservationRegistry.class), "registry"));
        lock = locks.obtain("a");
    }

    @AfterEach
    void close() {
        renewal.close();
        client.forceClose();
    }

    private static <T> T elsewhere(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().start(task);
        return task.get();
    }

    private Thread queued(FutureTask<?> task) {
        Thread thread = Thread.ofPlatform().start(task);
        await().atMost(PATIENCE).until(() -> client.lock("a").view().queue().size() == 1);
        return thread;
    }

    @Test
    void aLockIsReentrantForItsThreadAndExcludesOthers() throws Exception {
        lock.lock();
        assertThat(locks.obtain("a").tryLock()).isTrue();
        lock.unlock();

        assertThat(elsewhere(() -> lock.tryLock() || lock.tryLock(10, MILLISECONDS))).isFalse();
        assertThat(elsewhere(() -> assertThatThrownBy(lock::unlock).actual()))
                .isInstanceOf(IllegalMonitorStateException.class);
        lock.unlock();
        assertThat(elsewhere(() -> locks.executeLocked("a", PATIENCE, () -> "ran"))).isEqualTo("ran");
    }

    @Test
    void aLossInterruptsTheThreadOnlyUntilItUnlocks() {
        lock.lock();
        breakAndAwaitInterrupt();
        Thread.currentThread().interrupt();

        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);

        assertThat(Thread.interrupted()).isFalse();
    }

    private void breakAndAwaitInterrupt() {
        Thread.startVirtualThread(() -> client.lock("a").breakLock("maintenance"));
        Applications.awaitInterrupt();
    }

    @Test
    void aLostLockCannotBeEnteredAgainAndItsUnlockThrows() {
        lock.lock();
        breakAndAwaitInterrupt();

        assertThatThrownBy(lock::tryLock).isInstanceOf(CannotAcquireLockException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class)
                .hasMessageContaining("maintenance");
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
    }

    @Test
    void anInterruptEndsAnInterruptibleWaitAndLeavesTheQueue() {
        lock.lock();
        FutureTask<Boolean> waiting = new FutureTask<>(() -> lock.tryLock(Long.MAX_VALUE, MILLISECONDS));

        queued(waiting).interrupt();

        assertThatThrownBy(waiting::get).isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(InterruptedException.class);
        await().atMost(PATIENCE).until(() -> client.lock("a").view().queue().isEmpty());
        lock.unlock();
    }

    @Test
    void lockOutlastsAnInterruptAndKeepsIt() throws Exception {
        lock.lock();
        FutureTask<Boolean> waiting = new FutureTask<>(() -> {
            lock.lock();
            boolean interrupted = Thread.interrupted();
            lock.unlock();
            return interrupted;
        });

        queued(waiting).interrupt();
        lock.unlock();

        assertThat(waiting.get()).isTrue();
    }

    @Test
    void aWaitContinuesInTheNextSession(TestCluster cluster) throws Exception {
        client.lock("a").acquire();
        FutureTask<String> waiting = new FutureTask<>(() -> locks.executeLocked("a", () -> "ran"));
        queued(waiting);

        cluster.expireSession(client.session());

        assertThat(waiting).succeedsWithin(PATIENCE);
    }

    @Test
    void aBlockThatFailsSignalsItsWorkAndKeepsItsException() {
        CompletableFuture<Loss> signal = new CompletableFuture<>();

        assertThatThrownBy(() -> locks.executeLocked("a", () -> {
            SynodLocks.handle(lock).onLost(signal::complete);
            return Integer.parseInt("none");
        })).isInstanceOf(NumberFormatException.class);

        assertThat(signal).isDone();
    }

    @Test
    void anyTextIsAKeyButAnObjectWithoutAStableTextIsNot() throws Exception {
        String result = locks.executeLocked("order:42",
                () -> elsewhere(() -> locks.executeLocked("order 42", Duration.ZERO, () -> "ran")));
        assertThat(result).isEqualTo("ran");
        assertThatThrownBy(() -> locks.obtain(new Object())).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("allowed: a String");
        assertThatThrownBy(() -> locks.obtain("@common/stock")).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("use Coordination.lock");
    }
}
