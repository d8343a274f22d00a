package dev.synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.LockLostException;
import dev.synod.client.LockSet;
import dev.synod.client.Loss;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

@SynodTest
final class LockSetTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void theLossOfOneLockInterruptsTheTaskWhichKeepsTheOthers(TestCluster cluster) throws Exception {
        try (Coordination application = cluster.connect(0)) {
            for (List<String> brokenAndKept : List.of(List.of("a", "b"), List.of("b", "a"))) {
                var wasKept = new AtomicBoolean();
                assertThatThrownBy(() -> application.lockAll(brokenAndKept).call(PATIENCE, locks -> {
                    var breaking =
                            new Thread(() -> application.lock(brokenAndKept.get(0)).breakLock("a test"));
                    try {
                        breaking.start();
                        return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                    } catch (InterruptedException signal) {
                        wasKept.set(application.lock(brokenAndKept.get(1)).tryAcquire().isEmpty());
                        throw signal;
                    }
                })).isInstanceOfSatisfying(LockLostException.class,
                        lost -> assertThat(lost.loss().kind()).isEqualTo(Loss.Kind.BROKEN));
                assertThat(wasKept).isTrue();
            }
        }
    }

    @Test
    void aSetThatLosesALockWhileItWaitsStartsAgain(TestCluster cluster) throws Exception {
        try (Coordination application = cluster.connect(0)) {
            LockHandle rival = application.lock("y").acquire();
            var set = new FutureTask<>(() -> application.lockAll(List.of("y", "x")).acquire());
            new Thread(set).start();
            await().atMost(PATIENCE).until(() -> !application.lock("y").view().queue().isEmpty());
            application.lock("x").breakLock("a test");
            rival.close();

            try (LockSet locks = set.get(1, TimeUnit.MINUTES)) {
                assertThat(locks.isHeld()).isTrue();
                assertThat(locks.fencingToken("x")).isGreaterThan(rival.fencingToken());
            }
        }
    }
}
