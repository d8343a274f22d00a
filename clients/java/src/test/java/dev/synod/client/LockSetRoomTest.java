package dev.synod.client;

import static dev.synod.client.ScriptedSidecar.error;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.ReleaseLockRequest;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sets of locks at the limits of the sidecar and of the client. */
final class LockSetRoomTest {
    private static final AcquireLockResponse GRANT =
            AcquireLockResponse.newBuilder().setAcquired(true).setFencingToken(1).build();

    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final Coordination client = sidecar.client().connect();
    private final NamedLocks locks = client.lockAll(List.of("a", "b"));

    @AfterEach
    void stop() {
        client.forceClose();
        sidecar.close();
    }

    @Test
    void aSetWithoutRoomForItsNextLockReleasesAllAndStartsAgain() throws InterruptedException {
        sidecar.acquire.nextAnswer(GRANT)
                .nextFailure(error(Status.Code.RESOURCE_EXHAUSTED, "CONNECTION_LIMIT", false, 0));

        try (LockSet set = locks.acquire()) {
            assertThat(set.isHeld()).isTrue();
            assertThat(sidecar.acquire.requests()).extracting(AcquireLockRequest::getName)
                    .containsExactly("a", "b", "a", "b");
            await().untilAsserted(() -> assertThat(sidecar.release.requests())
                    .extracting(ReleaseLockRequest::getFencingToken).containsExactly(1L));
        }
    }

    @Test
    void aSetThatHoldsALockDoesNotQueueBehindRequestsThatMayWaitForRoom() throws InterruptedException {
        for (int i = 0; i < LockQueues.ADMITTED_MAX; i++) {
            sidecar.acquire.nextSilence();
            assertThat(client.lock("b").acquireAsync()).isNotDone();
        }
        await().until(() -> sidecar.acquire.requests().size() == LockQueues.ADMITTED_MAX);

        try (LockSet set = locks.acquire(ScriptedHolds.PATIENCE)) {
            assertThat(set.isHeld()).isTrue();
        }
    }

    @Test
    void anInterruptedSetHasReleasedItsLocksWhenItThrows() {
        sidecar.acquire.nextAnswer(GRANT).nextSilence();
        var waiting = new FutureTask<LockSet>(locks::acquire);
        var thread = new Thread(waiting);
        thread.start();
        await().until(() -> sidecar.acquire.requests().size() == 2);

        thread.interrupt();

        assertThatThrownBy(() -> waiting.get(1, MINUTES)).hasCauseInstanceOf(InterruptedException.class);
        assertThat(sidecar.release.requests()).extracting(ReleaseLockRequest::getName).containsExactly("a");
        await().until(() -> sidecar.cancel.requests().size() == 1);
    }
}
