package dev.synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.Loss;
import dev.synod.client.Run;
import dev.synod.client.TokenState;
import dev.synod.client.Value;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Work keeps its lock in a real cluster, and everything else is freed. */
@SynodTest
final class LiveWorkTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void aClosedClientKeepsOnlyTheLocksThatAreNotReleased(TestCluster cluster) throws Exception {
        Coordination closed = cluster.connect(0);
        Coordination other = cluster.connect(0);
        LockHandle released = closed.lock("released").acquire();
        LockHandle kept = closed.lock("kept").acquire();
        closed.values().putBound("bound", Value.EMPTY);

        closed.close();

        await().atMost(PATIENCE).until(() -> other.values().get("bound").isEmpty());
        released.close();
        other.lock("released").acquire(PATIENCE).close();
        assertThat(other.lock("kept").tryAcquire()).isEmpty();
        kept.close();
        other.lock("kept").acquire(PATIENCE).close();
    }

    @Test
    void aRunKeepsItsLockAfterARestartOfItsSidecarUntilItEnds(TestCluster cluster) throws Exception {
        Run run = cluster.connect(0).job("report", "@every 2s").awaitRun();
        var signal = new CompletableFuture<Loss>();
        run.onLost(signal::complete);

        cluster.member(0).kill();
        Loss loss = signal.get(1, TimeUnit.MINUTES);
        assertThat(run.stoppingFor()).as("the time to stop after %s", loss).isPositive();
        cluster.member(0).restart();

        var last = new AtomicReference<>(run.stoppingFor());
        await().atMost(PATIENCE).until(() -> { // only a renewal adds time
            Duration left = run.stoppingFor();
            return left.compareTo(last.getAndSet(left)) > 0;
        });
        Coordination other = cluster.connect(0);
        assertThat(other.lock("report").check(run.fencingToken())).isEqualTo(TokenState.VALID);
        run.end(Run.Outcome.LOST);
        other.lock("report").acquire(PATIENCE).close();
    }
}
