package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.Request;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A claim that got no answer must not be granted after the client has withdrawn it. */
class WithdrawalTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final Coordination coordination = sidecar.client().connect();

    @AfterEach
    void stop() {
        coordination.close();
        sidecar.close();
    }

    @Test
    void acknowledgesAnAcquireThatTimedOutWithoutAnAnswer() {
        sidecar.acquire.nextFailure(
                ScriptedSidecar.error(Status.Code.DEADLINE_EXCEEDED, "LOCK_WAIT_TIMEOUT", true, 0));

        coordination.lock("a").acquireAsync(Duration.ofMinutes(1));

        assertCancelAcknowledges(0);
    }

    @Test
    void acknowledgesAnAcquireBehindAnOlderWrite() throws Exception {
        BlockingQueue<StreamObserver<PutValueResponse>> puts = new LinkedBlockingQueue<>();
        sidecar.put.next((request, out) -> puts.add(out));
        coordination.values().putAsync("k", Value.of("v"));
        StreamObserver<PutValueResponse> put = puts.take();

        abandonAnAcquire(coordination.lock("a"));
        ScriptedSidecar.answer(put, PutValueResponse.getDefaultInstance());

        assertCancelAcknowledges(0);
    }

    @Test
    void acknowledgesAnAcquireBehindAnOlderWaitWhichGoesOn() throws Exception {
        BlockingQueue<StreamObserver<AcquireLockResponse>> waits = new LinkedBlockingQueue<>();
        sidecar.acquire.next((request, out) -> waits.add(out));
        CompletableFuture<LockHandle> older = coordination.lock("b").acquireAsync();
        StreamObserver<AcquireLockResponse> wait = waits.take();

        abandonAnAcquire(coordination.lock("a"));

        assertCancelAcknowledges(1);
        wait.onError(
                ScriptedSidecar.error(Status.Code.FAILED_PRECONDITION, "REQUEST_ACKNOWLEDGED", false, 0));
        assertThat(older.get().isHeld()).isTrue();
    }

    @Test
    void followsTheReleaseIfAnotherAcquireOfTheOwnerGotNoAnswer() throws Exception {
        NamedLock lock = coordination.lock("a").owner("me");
        LockHandle handle = lock.acquire();
        abandonAnAcquire(lock);

        handle.close();

        assertCancelAcknowledges(1);
    }

    @Test
    void acknowledgesACampaignBehindAnOlderWait() throws Exception {
        sidecar.acquire.nextSilence();
        coordination.lock("b").acquireAsync();
        await().until(() -> sidecar.acquire.requests().size() == 1);
        Candidacy candidacy = coordination.election("e").candidate("me").start(new LeadershipListener() {
            @Override
            public void onElected(Leadership leadership) {}

            @Override
            public void onDeposed(Leadership leadership, Loss why) {}
        });
        await().until(() -> sidecar.campaign.requests().size() == 1);

        candidacy.resign().get();

        assertThat(sidecar.resign.requests().get(0).getRequest().getAckedBelow())
                .isGreaterThan(sidecar.campaign.requests().get(0).getRequest().getRequestId());
    }

    private void abandonAnAcquire(NamedLock lock) {
        int earlier = sidecar.acquire.requests().size();
        sidecar.acquire.nextSilence();
        CompletableFuture<LockHandle> pending = lock.acquireAsync();
        await().until(() -> sidecar.acquire.requests().size() > earlier);
        pending.cancel(true);
        await().until(() -> sidecar.acquire.cancelled().size() == 1);
    }

    private void assertCancelAcknowledges(int indexOfAcquire) {
        await().until(() -> sidecar.cancel.requests().size() == 1);
        Request acquire = sidecar.acquire.requests().get(indexOfAcquire).getRequest();
        assertThat(sidecar.cancel.requests().get(0).getRequest().getAckedBelow())
                .isGreaterThan(acquire.getRequestId());
    }
}
