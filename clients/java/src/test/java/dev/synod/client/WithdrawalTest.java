package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.CancelAcquireResponse;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A claim that the client gives up must not remain in the cluster, and must not be granted later. */
class WithdrawalTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final Coordination coordination = sidecar.client().connect();

    @AfterEach
    void stop() {
        coordination.forceClose();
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
        assertThat(sidecar.acquire.requests().get(2).getRequest().getRequestId())
                .isGreaterThan(onlyCancel().getRequestId());
    }

    @Test
    void comesAfterTheReleaseIfAnotherAcquireOfTheOwnerGotNoAnswer() throws Exception {
        NamedLock lock = coordination.lock("a").owner("me");
        LockHandle handle = lock.acquire();
        abandonAnAcquire(lock);

        handle.close();

        assertCancelAcknowledges(1);
        assertThat(onlyCancel().getRequestId())
                .isGreaterThan(sidecar.release.requests().get(0).getRequest().getRequestId());
    }

    @ParameterizedTest
    @CsvSource({"RESOURCE_EXHAUSTED, DISK_FULL", "FAILED_PRECONDITION, STATE_DIVERGED"})
    void isRepeatedUntilTheClusterIsRepaired(Status.Code code, String reason) throws Exception {
        RuntimeException refusal = ScriptedSidecar.error(code, reason, false, 0);
        sidecar.release.nextFailure(refusal);
        sidecar.cancel.nextFailure(refusal)
                .nextAnswer(CancelAcquireResponse.newBuilder().setFencingToken(101).build());
        sidecar.resign.nextFailure(refusal);

        coordination.lock("a").acquire().close();
        stand().resign().get();

        await().until(() -> sidecar.release.requests().size() == 2);
        assertThat(sidecar.resign.requests()).hasSize(2);
    }

    @Test
    void acknowledgesACampaignBehindAnOlderWait() throws Exception {
        sidecar.acquire.nextSilence();
        coordination.lock("b").acquireAsync();
        await().until(() -> sidecar.acquire.requests().size() == 1);

        stand().resign().get();

        assertThat(sidecar.resign.requests().get(0).getRequest().getAckedBelow())
                .isGreaterThan(sidecar.campaign.requests().get(0).getRequest().getRequestId());
    }

    @Test
    void ofALeaderDoesNotWaitForOlderWrites() throws Exception {
        sidecar.put.nextSilence();
        sidecar.campaign.next((request, out) -> out.onNext(CampaignResponse.newBuilder()
                .setElected(CampaignResponse.Elected.newBuilder().setFencingToken(41)).build()));
        CompletableFuture<Long> write = coordination.values().putAsync("k", Value.of("v"));
        Candidacy candidacy = stand();
        assertThat(candidacy.await(Duration.ofMinutes(1))).isPresent();

        candidacy.resign().get();

        assertThat(write).isNotDone();
    }

    /** Sidecars of 0.2.0 give this error for a repeated campaign that was acknowledged meanwhile. */
    @Test
    void followsACampaignThatReportsTheEndOfASessionThatStillExists() {
        sidecar.campaign.nextFailure(
                ScriptedSidecar.error(Status.Code.FAILED_PRECONDITION, "SESSION_EXPIRED", true, 0));

        assertThatThrownBy(stand().ended()::get).hasCauseInstanceOf(SessionExpiredException.class);

        assertThat(sidecar.resign.requests()).hasSize(1);
    }

    private Candidacy stand() {
        Candidacy candidacy = coordination.election("e").candidate("me").start(new LeadershipListener() {
            @Override
            public void onElected(Leadership leadership) {}

            @Override
            public void onDeposed(Leadership leadership, Loss why) {}
        });
        await().until(() -> sidecar.campaign.requests().size() == 1);
        return candidacy;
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
        assertThat(onlyCancel().getAckedBelow()).isGreaterThan(acquire.getRequestId());
    }

    private Request onlyCancel() {
        assertThat(sidecar.cancel.requests()).hasSize(1);
        return sidecar.cancel.requests().get(0).getRequest();
    }
}
