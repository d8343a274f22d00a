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
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.ResourceLockTarget;

/** The tests that ShedLock publishes for providers, unchanged. Some allow two seconds for a few calls. */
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
        client.close();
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

    /** Waits, because one test sleeps only 50 ms longer than lockAtMostFor, and a release is a write. */
    @Override
    protected void assertUnlocked(String job) {
        await().atMost(Duration.ofMinutes(1)).until(() -> !isLocked(job));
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
