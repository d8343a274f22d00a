package dev.synod.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Coordination;
import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.ResourceLockTarget;

/**
 * The tests that ShedLock publishes for providers. Some allow two seconds for a few calls. Two expect that
 * {@code lockAtMostFor} frees the lock of a job that still runs, and are replaced by the opposite.
 */
@Tag("whole")
@SynodTest
@ResourceLock(value = "processor", mode = ResourceAccessMode.READ, target = ResourceLockTarget.CHILDREN)
final class PublishedTest extends AbstractExtensibleLockProviderIntegrationTest {
    private final Coordination client;

    PublishedTest(TestCluster cluster) {
        client = cluster.member(0).client().namespace(UUID.randomUUID().toString())
                .ttl(Duration.ofMinutes(1)).callTimeout(Duration.ofMinutes(1)).connect();
        // Loads the classes before the clock of a test starts.
        new SynodLockProvider(client).lock(lockConfig("first", LOCK_AT_LEAST_FOR, LOCK_AT_LEAST_FOR))
                .orElseThrow().unlock();
    }

    @AfterEach
    void close() {
        client.forceClose();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return new SynodLockProvider(client);
    }

    /** Runs alone, because its eight threads never pause. */
    @Test
    @Override
    @ResourceLock("processor")
    @SuppressWarnings("JUnitMethodInvoked") // the override only adds an annotation
    public void fuzzTestShouldPass() throws ExecutionException, InterruptedException {
        super.fuzzTestShouldPass();
    }

    @Test
    @Override
    public void shouldTimeout() {
        assertLockedUntilUnlock(overdueJob());
    }

    @Test
    @Override
    public void shouldNotBeAbleToExtendExpiredLock() {
        assertLockedUntilUnlock(overdueJob().extend(Duration.ofSeconds(10), Duration.ZERO).orElseThrow());
    }

    private SimpleLock overdueJob() {
        LockConfiguration job = lockConfig(LOCK_NAME1, Duration.ofMillis(2), Duration.ZERO);
        SimpleLock lock = getLockProvider().lock(job).orElseThrow();
        await().atMost(Duration.ofMinutes(1)).until(() -> Instant.now().isAfter(job.getLockAtMostUntil()));
        return lock;
    }

    private void assertLockedUntilUnlock(SimpleLock lock) {
        assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1))).isEmpty();
        lock.unlock();
        assertUnlocked(LOCK_NAME1);
    }

    @Override
    protected void assertUnlocked(String job) {
        assertThat(isLocked(job)).isFalse();
    }

    @Override
    protected void assertLocked(String job) {
        assertThat(isLocked(job)).isTrue();
    }

    private boolean isLocked(String job) {
        String name = "shedlock/" + job;
        return !client.lock(name).view().holders().isEmpty()
                || NextRun.read(client.values(), name).isAfter(Instant.now());
    }
}
